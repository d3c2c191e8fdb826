internal import Manifests
internal import Synchronization
internal import Vocabulary

/// Keeps the encoded and decoded specs of a few hundred jobs, by the digests of their definitions.
final class SpecCache: Sendable {
    static let shared = SpecCache()

    /// The size at which the cache is emptied; a spec counts as its text plus an overhead.
    private static let byteLimit = 2 << 20
    private static let entryOverhead = 4 << 10

    private struct Cache {
        var entries: [Digest: (spec: SharedSpec, text: String)] = [:]
        var bytes = 0
    }

    private let cache = Mutex(Cache())

    /// Encodes `spec`; `digest` tells apart specs that differ only in Unicode normalization.
    func text(of spec: SharedSpec, _ digest: Digest) -> String {
        // A node may adapt a spec for one run, so the digest alone does not identify it.
        if let found = cache.withLock({ $0.entries[digest] }), found.spec == spec {
            return found.text
        }
        let text = String(decoding: JobDocument.encodeBody(Job(spec: spec.spec)), as: UTF8.self)
        remember(spec, text, by: digest)
        return text
    }

    /// Decodes a spec and compiles its templates; `nil` if this release cannot parse `text`.
    func decode(_ text: String, _ digest: Digest) -> SharedSpec? {
        if let found = cache.withLock({ $0.entries[digest] }), found.text == text,
            found.spec.templates != nil
        {
            return found.spec
        }
        guard let spec = ifValid({ try JobDocument.decodeBody(Array(text.utf8)).spec }) else {
            return nil
        }
        let compiled = SharedSpec(compiling: spec, decodedFrom: text)
        remember(compiled, text, by: digest)
        return compiled
    }

    private func remember(_ spec: SharedSpec, _ text: String, by digest: Digest) {
        let size = text.utf8.count + Self.entryOverhead
        cache.withLock { cache in
            if cache.bytes + size > Self.byteLimit { cache = Cache() }
            cache.entries[digest] = (spec, text)
            cache.bytes += size
        }
    }
}
