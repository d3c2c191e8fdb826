internal import Vocabulary

/// A mail's sender or recipient: one address that is safe in a header, in SMTP and for sendmail.
package struct Mailbox: Equatable, Sendable {
    /// The display name, which may be empty.
    private(set) var name = ""
    /// The address in ASCII, with an internationalized domain converted to Punycode.
    package let address: String

    /// Parses `ada@example.com`, `ada@bücher.example`, or the name of a local user.
    package init?(address text: String) {
        var parts = text.split(separator: "@", omittingEmptySubsequences: false).map(String.init)
        if parts.count == 2 {
            let labels = parts[1].split(separator: ".", omittingEmptySubsequences: false)
            let encoded = labels.compactMap(Punycode.label)
            guard encoded.count == labels.count else { return nil }
            parts[1] = encoded.joined(separator: ".")
        }
        address = parts.joined(separator: "@")
        guard address.isMailbox else { return nil }
    }

    /// Parses an address, or `Name <address>` with or without quotes around the name.
    init?(sender text: String) {
        guard text.hasSuffix(">"), let bracket = text.lastIndex(of: "<") else {
            self.init(address: text)
            return
        }
        self.init(address: String(text[bracket...].dropFirst().dropLast()))
        guard text.unicodeScalars.allSatisfy({ $0.properties.generalCategory != .control })
        else { return nil }
        let written = String(text[..<bracket]).trimmed
        let isQuoted = written.count >= 2 && written.hasPrefix("\"") && written.hasSuffix("\"")
        name = String(isQuoted ? written.dropFirst().dropLast() : written)
    }

    /// The domain, or `nil` for a local user.
    var domain: Substring? { address.split(separator: "@").dropFirst().first }
}
