/// Writes the daemon's own log to standard error in logfmt; the output of runs never goes here.
///
/// Event names are stable words such as `run.started`; fields are `key=value`. Logging never
/// waits: see ``LogQueue``.
package struct DaemonLog: Sendable {
    package enum Level: Int, Sendable, CaseIterable {
        case debug, info, warning, error

        /// The level called `word`, as in `--log-level warning`.
        package init?(word: String) {
            guard let level = Self.allCases.first(where: { "\($0)" == word }) else { return nil }
            self = level
        }
    }

    /// The level names, cached because reflection takes longer than formatting the rest of a line.
    private static let levelNames = Level.allCases.map { "\($0)" }

    package let minimumLevel: Level
    private let name: String

    /// Creates the log of the node or master `name`, which drops lines below `minimumLevel`.
    package init(name: String, minimumLevel: Level = .info) {
        self.name = name
        self.minimumLevel = minimumLevel
    }

    /// Evaluates `fields` only if the line is written.
    package func debug(
        _ event: String,
        _ fields: @autoclosure () -> KeyValuePairs<String, String> = [:]
    ) {
        if minimumLevel == .debug { write(.debug, event, fields()) }
    }

    package func info(_ event: String, _ fields: KeyValuePairs<String, String> = [:]) {
        write(.info, event, fields)
    }

    package func warning(_ event: String, _ fields: KeyValuePairs<String, String> = [:]) {
        write(.warning, event, fields)
    }

    package func error(_ event: String, _ fields: KeyValuePairs<String, String> = [:]) {
        write(.error, event, fields)
    }

    private func write(_ level: Level, _ event: String, _ fields: KeyValuePairs<String, String>) {
        guard level.rawValue >= minimumLevel.rawValue else { return }
        var line =
            """
            ts=\(SystemClock.wall) level=\(Self.levelNames[level.rawValue]) event=\(event) \
            node=\(name)
            """
        for (key, value) in fields { line += " \(key)=\(Self.quoted(value))" }
        let dropped = LogQueue.standardError.add(Array((line + "\n").utf8))
        if dropped > 0 { error("log.dropped", ["lines": "\(dropped)"]) }
    }

    private static func needsQuotes(_ byte: UInt8) -> Bool {
        byte <= 0x20 || byte == UInt8(ascii: "=") || byte == UInt8(ascii: "\"")
            || byte == UInt8(ascii: "\\")
    }

    private static func quoted(_ value: String) -> String {
        guard value.isEmpty || value.utf8.contains(where: needsQuotes) else {
            return value
        }
        var text = "\""
        for scalar in value.unicodeScalars {
            switch scalar {
            case "\"": text += "\\\""
            case "\\": text += "\\\\"
            case "\n": text += "\\n"
            case _ where scalar.value < 0x20: text += " "
            default: text.unicodeScalars.append(scalar)
            }
        }
        return text + "\""
    }
}
