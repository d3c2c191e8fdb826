// A task that writes to people.

/// Messages through one channel, perhaps filled from the rows of a statement.
package struct MessageTask: Hashable, Sendable {
    package static let rowPrefix = "row."
    /// What its texts can name, besides what every template can.
    package static let names = ["rows", rowPrefix]
    /// The most bytes of all rows of its statement, as JSON.
    package static let rowBytes = 4 << 20

    package var channel: String
    /// The name of a template, or its spec.
    package var template: Value
    package var recipients: [String] = []
    /// The name of the file that the rows are attached as.
    package var attachment: String?
    /// A recipient gets one message for each text that this comes to, however often the job runs.
    package var key: String?
    /// Whether the log keeps only who was written to.
    package var isPrivate = false
    package var query: SQLTask?

    package init(channel: String, template: Value) {
        (self.channel, self.template) = (channel, template)
    }

    /// Its own texts with places for values.
    package var texts: [String] { recipients + [attachment, key].compactMap(\.self) }
}

extension String {
    /// Whether it is one address or local user, and no option, file or command to a mailer.
    package var isMailbox: Bool {
        (1...254).contains(utf8.count) && !hasPrefix("-") && count { $0 == "@" } <= 1
            && allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "@.+-_='".contains($0)) }
    }
}
