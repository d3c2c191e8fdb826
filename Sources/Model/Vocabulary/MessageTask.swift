// A task that sends messages.

/// A task that sends messages through one channel, optionally filled from the rows of an SQL query.
package struct MessageTask: Hashable, Sendable {
    package static let rowPrefix = "row."
    /// The variables that message templates can use in addition to the standard ones.
    package static let names = ["rows", rowPrefix]
    /// The size limit in bytes for all rows of the statement, encoded as JSON.
    package static let rowBytes = 4 << 20

    package var channel: String
    /// The name of a stored message template, or an inline definition of one.
    package var template: Value
    package var recipients: [String] = []
    /// The name of the file that the rows are attached as.
    package var attachment: String?
    /// A deduplication key template: a recipient gets one message per value, across all runs.
    package var key: String?
    /// Whether the text is hidden from the message log, and deleted once sending has ended.
    package var isPrivate = false
    package var query: SQLTask?

    package init(channel: String, template: Value) {
        (self.channel, self.template) = (channel, template)
    }

    /// The task's own template strings: its recipients, attachment name and key.
    package var texts: [String] { recipients + [attachment, key].compactMap(\.self) }
}

extension String {
    /// Whether this is one address or local user that no mailer reads as option, file or command.
    package var isMailbox: Bool {
        (1...254).contains(utf8.count) && !hasPrefix("-") && count { $0 == "@" } <= 1
            && allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "@.+-_='".contains($0)) }
    }
}
