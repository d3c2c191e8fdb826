// A cache of recently used job specs and their JSON encodings.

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
        var entries: [Digest: (spec: JobSpec, text: String, templates: CompiledTemplates?)] = [:]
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
        remember(spec, text, nil, by: digest)
        return text
    }

    /// Decodes a spec and compiles its templates; `nil` if this release cannot parse `text`.
    func decode(_ text: String, _ digest: Digest) -> (spec: JobSpec, templates: CompiledTemplates)?
    {
        if let found = cache.withLock({ $0.entries[digest] }), found.text == text,
            let templates = found.templates
        {
            return (found.spec, templates)
        }
        guard let spec = ifValid({ try JobDocument.decodeBody(Array(text.utf8)).spec }) else {
            return nil
        }
        let templates = CompiledTemplates(spec)
        remember(spec, text, templates, by: digest)
        return (spec, templates)
    }

    private func remember(
        _ spec: JobSpec,
        _ text: String,
        _ templates: CompiledTemplates?,
        by digest: Digest
    ) {
        let size = text.utf8.count + Self.entryOverhead
        cache.withLock { cache in
            if cache.bytes + size > Self.byteLimit { cache = Cache() }
            cache.entries[digest] = (spec, text, templates)
            cache.bytes += size
        }
    }
}
