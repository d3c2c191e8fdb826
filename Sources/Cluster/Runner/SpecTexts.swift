// A cache of recently used job specs and their JSON encodings.

internal import Manifests
internal import Synchronization
internal import Vocabulary

/// Encodes and decodes specs, caching the last few because timers repeat one thousands of times.
final class SpecTexts: Sendable {
    static let shared = SpecTexts()

    private static let limit = 8
    private static let textBytes = 8 << 10

    private let known = Mutex<[(digest: Digest, spec: JobSpec, text: String)]>([])

    /// Encodes `spec`; `digest` tells apart specs that differ only in Unicode normalization.
    func text(of spec: JobSpec, _ digest: Digest) -> String {
        let found = known.withLock { $0.last { $0.digest == digest && $0.spec == spec } }
        if let found { return found.text }
        let text = String(decoding: JobDocument.encodeBody(Job(spec: spec)), as: UTF8.self)
        remember(spec, text, digest)
        return text
    }

    /// Decodes a spec; `nil` if this release cannot parse `text`.
    func spec(of text: String, _ digest: Digest) -> JobSpec? {
        let found = known.withLock { $0.last { $0.digest == digest && $0.text == text } }
        if let found { return found.spec }
        let spec = ifValid { try JobDocument.decodeBody(Array(text.utf8)).spec }
        if let spec { remember(spec, text, digest) }
        return spec
    }

    private func remember(_ spec: JobSpec, _ text: String, _ digest: Digest) {
        guard text.utf8.count <= Self.textBytes else { return }
        known.withLock { known in
            if known.count == Self.limit { known.removeFirst() }
            known.append((digest, spec, text))
        }
    }
}
