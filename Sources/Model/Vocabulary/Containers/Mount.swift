// A host path that is mounted into a container.

/// A bind mount, such as `/srv/in:/in:ro`.
package struct Mount: Hashable, Sendable, CustomStringConvertible {
    private static let pathBytes = 1_024

    /// The path on the host.
    package let source: String
    /// The path in the container.
    package let target: String
    package let isReadOnly: Bool

    /// Parses `SOURCE[:TARGET][:ro]`; the target defaults to the source.
    ///
    /// Returns `nil` unless both are absolute paths without `.` or `..`, and the target is not `/`.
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

    /// Returns `text` without redundant slashes, or `nil` if it is not a valid mount path.
    private static func path(_ text: String) -> String? {
        let segments = text.parts(between: "/").filter { !$0.isEmpty }
        guard text.utf8.first == UInt8(ascii: "/"), text.utf8.count <= Self.pathBytes,
            text == text.sanitized,
            !segments.contains("."), !segments.contains("..")
        else { return nil }
        return "/" + segments.joined(separator: "/")
    }
}

extension String {
    /// Splits by bytes, as podman does, so a combining accent after a separator does not hide it.
    func parts(between separator: Unicode.Scalar) -> [String] {
        utf8.split(separator: UInt8(ascii: separator), omittingEmptySubsequences: false)
            .map { String(decoding: $0, as: UTF8.self) }
    }
}
