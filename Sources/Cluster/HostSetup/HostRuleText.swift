internal import Platform
internal import Vocabulary

/// Adds lines to the host rule, which restricts tasks; its comments and its other lines are kept.
package struct HostRuleText {
    private let path: String
    package private(set) var text: String

    /// Reads the file at `path`, which need not exist.
    package init(at path: String) throws {
        self.path = path
        text = FileStore.exists(path) ? try MemberProgram.text(at: path) : ""
    }

    package func adding(_ lines: [String]) -> Self {
        let start = text.last?.isNewline == false ? "\n" : ""
        return modified(self) { $0.text += start + lines.map { $0 + "\n" }.joined() }
    }

    private var lines: [[Substring]] {
        TextFileDecoder.lines(in: text).map { $0.split(whereSeparator: \.isWhitespace) }
    }

    var hasServeLine: Bool { lines.contains { $0.first == "serve" } }

    /// The rule with a `serve` line, unless it has one, for `default` and its own tenants.
    var servingOnlyItsTenants: Self {
        guard !hasServeLine else { return self }
        let named = lines.filter { $0.first == "tenant" }.flatMap { $0.dropFirst().prefix(1) }
        return adding(["serve " + Set(named + ["default"]).sorted().joined(separator: " ")])
    }

    /// Replaces the file atomically, with its owner and mode.
    package func write() throws {
        let target = FileStore.realPath(path) ?? path
        let owner = HostUser.owner(of: target) ?? .own
        let mode = FileStore.mode(of: target) ?? 0o644
        try FileStore.replace(target, with: Array(text.utf8), mode: mode)
        try FileStore.setOwner(target, to: owner.userID, group: owner.groupID, mode: mode)
    }
}
