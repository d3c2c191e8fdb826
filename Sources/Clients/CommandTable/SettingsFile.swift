// Parses settings files, whose `name = value` lines use the names of command-line flags.

internal import Vocabulary

/// The settings in one file, validated against the options of a command.
///
/// A line is `name = value`, a `#` comment, or empty. A value ends at the end of the line, or at a
/// `#` that follows whitespace. A quoted value may contain such a `#`; the quotes are removed.
package struct SettingsFile: Equatable, Sendable {
    package struct Setting: Equatable, Sendable {
        package let name: String
        package let value: String
        /// The line number, starting at 1.
        package let line: Int
    }

    package static let byteLimit = 256 << 10

    package let path: String
    package fileprivate(set) var settings: [Setting] = []

    /// Parses `text`, the contents of the file at `path`.
    ///
    /// - Throws: ``SettingsError`` listing every invalid line.
    package init(_ text: String, path: String, options: [Option]) throws(SettingsError) {
        self.path = path
        var errors: [String] = []
        for (number, line) in zip(1..., TextFileDecoder.lines(in: text).map(\.trimmed))
        where !line.isEmpty && line.first != "#" {
            guard let (name, value) = Self.split(line) else {
                // Do not quote the line: it may contain a password.
                errors.append("\(path):\(number): this line is not a setting. Write NAME = VALUE")
                continue
            }
            let setting = Setting(name: name, value: value, line: number)
            if let errorMessage = errorMessage(of: setting, among: options) {
                errors.append("\(path):\(number): \(errorMessage)")
            }
            settings.append(setting)
        }
        guard errors.isEmpty else { throw SettingsError(errors: errors) }
    }

    /// Removes every setting that is not one of `options`.
    package mutating func keep(_ options: [Option]) {
        settings.removeAll { setting in !options.contains { $0.name == setting.name } }
    }

    /// Returns the location of the setting that an error message is about, as in `node.conf:3`.
    ///
    /// `message` must mention its option as `--name`, or begin with `name:`.
    package func location(of message: String) -> String? {
        let words = message.split { !$0.isLetter && $0 != "-" }
        let named =
            words.first { $0.hasPrefix("--") }?.dropFirst(2) ?? message.prefix { $0 != ":" }
        let lines = settings.filter { $0.name == named }
        // Of several lines with that name, prefer the one whose value the message quotes.
        let setting = lines.first { message.contains($0.value.quoted) } ?? lines.first
        return setting.map { "\(path):\($0.line)" }
    }

    /// Splits a line into name and value; returns `nil` if it is not `name = value`.
    static func split(_ line: Substring) -> (name: String, value: String)? {
        guard let equals = line.firstIndex(of: "=") else { return nil }
        let (name, rest) = (line[..<equals].trimmed, line[equals...].dropFirst())
        guard !name.isEmpty, !name.contains(where: \.isWhitespace) else { return nil }
        if let quote = rest.trimmed.first, "\"'".contains(quote) {
            let inside = rest.trimmed.dropFirst()
            guard let end = inside.firstIndex(of: quote) else { return nil }
            let after = inside[end...].dropFirst().trimmed
            guard after.isEmpty || after.first == "#" else { return nil }
            return (String(name), String(inside[..<end]))
        }
        let commentStart = rest.indices.dropFirst().first { index in
            rest[index] == "#" && rest[rest.index(before: index)].isWhitespace
        }
        return (String(name), String(rest[..<(commentStart ?? rest.endIndex)].trimmed))
    }

    private func errorMessage(of setting: Setting, among options: [Option]) -> String? {
        let (name, value) = (setting.name, setting.value)
        guard let option = options.first(where: { $0.name == name }) else {
            let near = name.lowercased().nearest(among: options.map(\.name))
            return "there is no setting \(name.quoted). "
                + (near.map { "Did you mean \($0)?" } ?? "See --help")
        }
        if option.count == .once, let first = settings.first(where: { $0.name == name }) {
            return "\(name) is already set on line \(first.line). Remove one of them"
        }
        guard !value.isEmpty else {
            return "\(name) has no value. Write \(name) = \(option.valueName), or leave it out"
        }
        return option.expectation(unmetBy: value).map {
            "\(name) cannot be \(value.quoted). Expected \($0)"
        }
    }
}

/// The errors in a settings file, one message per invalid line, as in `node.conf:3: …`.
package struct SettingsError: Error, Equatable, Sendable, CustomStringConvertible {
    package let errors: [String]

    package var description: String { errors.joined(separator: "\n") }
}

extension Invocation {
    /// Returns a copy that takes unset options from `file`, which loses its overridden settings.
    ///
    /// `--store` also overrides `store-file` and vice versa, as do all other such pairs.
    package func completed(by file: inout SettingsFile) -> Invocation {
        func stem(_ name: String) -> Substring { name.dropLast(name.hasSuffix("-file") ? 5 : 0) }
        let given = Set(options.keys.map(stem))
        var all = options
        file.settings.removeAll { given.contains(stem($0.name)) }
        for setting in file.settings {
            all[setting.name, default: []].append(setting.value)
        }
        return Invocation(path: path, arguments: arguments, options: all)
    }
}
