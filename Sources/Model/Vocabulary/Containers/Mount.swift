// A path of the host that a container sees.

/// As in `/srv/in:/in:ro`.
package struct Mount: Hashable, Sendable, CustomStringConvertible {
    /// On the host.
    package let source: String
    /// In the container.
    package let target: String
    package let isReadOnly: Bool

    /// Reads `SOURCE[:TARGET][:ro]`; without a target it is seen at its own path.
    ///
    /// `nil` unless both are absolute paths without `.` and `..`, and the target is not `/`.
    package init?(_ text: String) {
        var parts = text.parts(between: ":")
        isReadOnly = parts.last == "ro"
        if isReadOnly || parts.last == "rw" { parts.removeLast() }
        let paths = parts.compactMap(Self.path)
        guard paths.count == parts.count, paths.count <= 2, let source = paths.first,
            let target = paths.last, target != "/"
        else { return nil }
        self.source = source
        self.target = target
    }

    package var description: String { "\(source):\(target)\(isReadOnly ? ":ro" : "")" }

    /// `text` without slashes that say nothing.
    private static func path(_ text: String) -> String? {
        let steps = text.parts(between: "/").filter { !$0.isEmpty }
        guard text.utf8.first == UInt8(ascii: "/"), text.utf8.count <= 1_024, text == text.plain,
            !steps.contains("."), !steps.contains("..")
        else { return nil }
        return "/" + steps.joined(separator: "/")
    }
}

extension String {
    /// Splits by bytes, as podman does: an accent behind a separator does not hide it.
    func parts(between separator: Unicode.Scalar) -> [String] {
        utf8.split(separator: UInt8(ascii: separator), omittingEmptySubsequences: false)
            .map { String(decoding: $0, as: UTF8.self) }
    }
}
