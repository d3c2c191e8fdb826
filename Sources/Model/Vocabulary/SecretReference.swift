// Where a node finds a secret that a job needs.

/// A reference to a secret's value, which is never stored in a spec.
package enum SecretReference: Hashable, Sendable {
    /// The contents of a file on the node, without one trailing newline.
    case file(String)
    /// The value of the tenant's secret of this name.
    case stored(String)

    private static let filePrefix = "file:"
    private static let storedPrefix = "secret:"
    /// The prefixes with which a reference can begin.
    package static let prefixes = [storedPrefix, filePrefix]

    /// The manifest form, such as `secret:db` or `file:/etc/rota/secrets/db`.
    package var text: String {
        switch self {
        case .file(let path): Self.filePrefix + path
        case .stored(let name): Self.storedPrefix + name
        }
    }

    /// The name of the tenant's secret; `nil` for a file.
    package var storedName: String? { if case .stored(let name) = self { name } else { nil } }

    /// Whether `text` begins like a reference, valid or not.
    package static func isIndicated(by text: String) -> Bool {
        prefixes.contains(where: text.hasPrefix)
    }

    /// Parses `secret:` with a name, or `file:` with an absolute path without `..`; else `nil`.
    package init?(text: String) {
        if text.hasPrefix(Self.storedPrefix) {
            let name = String(text.dropFirst(Self.storedPrefix.count))
            guard ObjectKey.isValid(name: name) else { return nil }
            self = .stored(name)
            return
        }
        guard text.hasPrefix(Self.filePrefix + "/") else { return nil }
        let path = text.dropFirst(Self.filePrefix.count)
        let segments = path.dropFirst().split(separator: "/", omittingEmptySubsequences: false)
        guard !segments.contains(where: { $0.isEmpty || $0 == "." || $0 == ".." }),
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
package struct DecryptedSecrets: Equatable, Sendable, CustomReflectable {
    package var values: [String: String]

    package init(_ values: [String: String] = [:]) { self.values = values }

    package var customMirror: Mirror { Mirror(self, children: ["names": values.keys.sorted()]) }

    /// Returns the error message for a secret without a value, including the fix.
    package static func missingValueMessage(of name: String) -> String {
        "the secret \(name) has no value here; set one: rota secret set \(name)"
    }
}
