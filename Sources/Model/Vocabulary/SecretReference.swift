// Where a node finds a secret that a job needs.

/// A reference to a secret's value, which is never stored in a spec.
package enum SecretReference: Hashable, Sendable {
    /// The contents of a file on the node, without one trailing newline.
    case file(String)
    /// The value of the tenant's secret of this name.
    case stored(String)

    private static let fileMark = "file:"
    private static let storedMark = "secret:"
    /// The prefixes with which a reference can begin.
    package static let marks = [storedMark, fileMark]

    /// The manifest form, such as `secret:db` or `file:/etc/rota/secrets/db`.
    package var text: String {
        switch self {
        case .file(let path): Self.fileMark + path
        case .stored(let name): Self.storedMark + name
        }
    }

    /// The name of the tenant's secret; `nil` for a file.
    package var storedName: String? {
        guard case .stored(let name) = self else { return nil }
        return name
    }

    /// Whether `text` begins like a reference, valid or not.
    package static func isMeant(by text: String) -> Bool { marks.contains(where: text.hasPrefix) }

    /// Parses `secret:` with a name, or `file:` with an absolute path without `..`; otherwise
    /// `nil`.
    package init?(text: String) {
        if text.hasPrefix(Self.storedMark) {
            let name = String(text.dropFirst(Self.storedMark.count))
            guard ObjectKey.isValid(name: name) else { return nil }
            self = .stored(name)
            return
        }
        guard text.hasPrefix(Self.fileMark + "/") else { return nil }
        let path = text.dropFirst(Self.fileMark.count)
        let steps = path.dropFirst().split(separator: "/", omittingEmptySubsequences: false)
        guard !steps.contains(where: { $0.isEmpty || $0 == "." || $0 == ".." }),
            !path.utf8.contains(0)
        else { return nil }
        self = .file(String(path))
    }
}

extension [String: SecretReference] {
    /// The sorted, distinct names of the tenant secrets that these references use.
    package var storedNames: [String] { Set(values.compactMap(\.storedName)).sorted() }
}

/// One tenant's decrypted secrets by name, as passed from a node to its runner.
///
/// Printing this value, or one that contains it, never shows the secrets.
package struct OpenedSecrets: Equatable, Sendable, CustomReflectable {
    package var values: [String: String]

    package init(_ values: [String: String] = [:]) { self.values = values }

    package var customMirror: Mirror { Mirror(self, children: ["names": values.keys.sorted()]) }

    /// Returns the error message for a secret without a value, including the fix.
    package static func lack(of name: String) -> String {
        "the secret \(name) has no value here; rota secret set \(name)"
    }
}
