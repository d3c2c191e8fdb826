// Manifests that are too much for one apply.

internal import API
internal import Manifests
internal import Vocabulary

/// Measures manifests as they are sent, and divides those that are too much; pure.
enum ApplySize {
    /// The size of a part, which etcd takes too as it is set up by default.
    private static let partBytes = 512 << 10
    /// About what a store writes of an object beside its manifest: keys, uid, author and times.
    private static let recordBytes = 256

    /// Why no master takes `items` in one apply; `nil` if their size is no reason.
    static func refusal(of items: [Value]) -> Failure? {
        let bytes = Wire.bytes(ApplyRequest(items).value).count
        let excess: String
        if bytes > Manifest.applyBytes {
            excess = "come to \(bytes) bytes, and one apply takes at most \(Manifest.applyBytes)"
        } else if items.count > Limits.manifestEntries {
            excess = "are \(items.count), and one apply takes at most \(Limits.manifestEntries)"
        } else {
            return nil
        }
        let kinds = Manifest.Subject.allCases.map(\.word).joined(separator: ", ")
        return Failure(
            .failed,
            "The manifests \(excess)",
            why: "Apply them in parts, each by its own rota apply -f and without --prune. Keep to "
                + "the order \(kinds), and put no job before those in its after.",
            next: "rota export --split FOLDER writes such parts of what a cluster has"
        )
    }

    /// An export in parts that can be applied in turn: none names what a later one brings.
    static func parts(of manifests: [Value]) -> [[Value]] {
        let isJob = { (manifest: Value) in Manifest.Subject(of: manifest) == .object(.job) }
        let named = manifests.filter(isJob).map { ($0[.name]?.string ?? "", $0) }
        let jobs = Dictionary(named) { first, _ in first }
        let after = jobs.mapValues { DeletionOrder.followed(by: SpecTree($0[.spec] ?? [:])) }
        let sizes = jobs.mapValues(size)
        let followersFirst = DeletionOrder.of(jobs.keys.sorted(by: >), after: after)
        var parts: [[Value]] = [[]]
        var bytes = 0
        // The jobs that the commit of the last part writes.
        var written: Set<String> = []
        func add(_ manifest: Value, costing cost: () -> Int) {
            if bytes + cost() > partBytes {
                parts.append([])
                bytes = 0
                written = []
            }
            bytes += cost()
            parts[parts.count - 1].append(manifest)
        }
        for manifest in manifests where !isJob(manifest) { add(manifest) { size(of: manifest) } }
        for name in followersFirst.reversed() {
            guard let job = jobs[name] else { continue }
            // A job learns of a new follower, and so is written again with it.
            let touched = [name] + after[name, default: []]
            add(job) { Set(touched).subtracting(written).reduce(0) { $0 + (sizes[$1] ?? 0) } }
            written.formUnion(touched)
        }
        return parts.filter { !$0.isEmpty }
    }

    private static func size(of manifest: Value) -> Int { Wire.bytes(manifest).count + recordBytes }
}
