// Parsing and normalization of container image names.

/// `[REGISTRY/]PATH[:TAG][@sha256:HEX]`; without a registry it is an image of `docker.io`.
///
/// It means the same on every host, whatever registries podman would search there.
///
/// - SeeAlso: The OCI Distribution Specification, "Pulling manifests".
package struct ImageName: Hashable, Sendable {
    /// Stands for any image where only the kind of a task matters.
    package static let placeholder = Self(text: "scratch", repository: "docker.io/library/scratch")

    /// The name as the user wrote it.
    package let text: String
    /// Registry and path, as in `docker.io/library/alpine`.
    package let repository: String
    package private(set) var tag: String?
    /// The digest, including its `sha256:` prefix.
    package private(set) var digest: String?

    /// The registry's host, with its port if it has one.
    package var registry: String { String(repository.prefix { $0 != "/" }) }

    /// The reference to pull from the registry; a digest takes precedence over a tag.
    package var reference: String {
        repository + (digest.map { "@" + $0 } ?? ":" + (tag ?? "latest"))
    }
}

extension ImageName {
    /// The longest name of an image, with its registry and digest.
    private static let nameBytes = 512
    private static let lowercase = "abcdefghijklmnopqrstuvwxyz0123456789"
    private static let letters = lowercase + lowercase.uppercased()

    /// Parses an image name; returns `nil` for other forms, such as podman's `dir:/path`.
    package init?(_ text: String) {
        let halves = text.parts(between: "@")
        guard text.utf8.count <= Self.nameBytes, halves.count <= 2 else { return nil }
        var path = halves[0].parts(between: "/")
        let last = path.removeLast().parts(between: ":")
        let hasRegistry = path.first.map(Self.namesRegistry) ?? false
        let registry = hasRegistry ? path.removeFirst() : "docker.io"
        if registry == "docker.io", path.isEmpty { path = ["library"] }
        path.append(last[0])
        guard Self.isRegistry(registry), path.allSatisfy(Self.isSegment), last.count <= 2,
            last.dropFirst().allSatisfy(Self.isTag), halves.dropFirst().allSatisfy(Self.isDigest)
        else { return nil }
        self.init(
            text: text,
            repository: ([registry] + path).joined(separator: "/"),
            tag: last.dropFirst().first,
            digest: halves.dropFirst().first
        )
    }

    private static func namesRegistry(_ segment: String) -> Bool {
        segment == "localhost" || segment.contains(".") || segment.contains(":")
    }

    private static func isRegistry(_ text: String) -> Bool {
        let parts = text.parts(between: ":")
        return parts.count <= 2 && isSegment(parts[0])
            && parts.dropFirst().allSatisfy { UInt16($0)?.description == $0 }
    }

    private static func isSegment(_ text: String) -> Bool {
        text.allSatisfy { (lowercase + "._-").contains($0) }
            && [text.first, text.last].allSatisfy { lowercase.contains($0 ?? " ") }
    }

    private static func isTag(_ text: String) -> Bool {
        text.count <= 128 && text.allSatisfy { (letters + "._-").contains($0) }
            && (letters + "_").contains(text.first ?? " ")
    }

    private static func isDigest(_ text: String) -> Bool {
        let parts = text.parts(between: ":")
        return parts.count == 2 && parts[0] == "sha256" && parts[1].count == 64
            && parts[1].allSatisfy { "0123456789abcdef".contains($0) }
    }
}
