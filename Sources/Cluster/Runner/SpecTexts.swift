// A cache of recently used job specs and their JSON encodings.

internal import Manifests
internal import Synchronization
internal import Vocabulary

/// Encodes and decodes each job's spec once, and keeps the result by the digest of its definition.
final class SpecTexts: Sendable {
    static let shared = SpecTexts()

    /// The size at which the cache is emptied; a spec counts as its text plus an overhead.
    private static let byteLimit = 2 << 20
    private static let entryOverhead = 4 << 10

    private struct Cache {
        var entries: [Digest: (spec: JobSpec, text: String)] = [:]
        var bytes = 0
    }

    private let cache = Mutex(Cache())

    /// Encodes `spec`; `digest` tells apart specs that differ only in Unicode normalization.
    func text(of spec: JobSpec, _ digest: Digest) -> String {
        // A node may adapt a spec for one run, so the digest alone does not identify it.
        if let found = cache.withLock({ $0.entries[digest] }), found.spec == spec {
            return found.text
        }
        let text = String(decoding: JobDocument.encodeBody(Job(spec: spec)), as: UTF8.self)
        remember(spec, text, digest)
        return text
    }

    /// Decodes a spec; `nil` if this release cannot parse `text`.
    func spec(of text: String, _ digest: Digest) -> JobSpec? {
        if let found = cache.withLock({ $0.entries[digest] }), found.text == text {
            return found.spec
        }
        let spec = ifValid { try JobDocument.decodeBody(Array(text.utf8)).spec }
        if let spec { remember(spec, text, digest) }
        return spec
    }

    private func remember(_ spec: JobSpec, _ text: String, _ digest: Digest) {
        let size = text.utf8.count + Self.entryOverhead
        cache.withLock { cache in
            if cache.bytes + size > Self.byteLimit { cache = Cache() }
            cache.entries[digest] = (spec, text)
            cache.bytes += size
        }
    }
}
