// Manifests that are too much for one apply.

internal import Manifests
internal import Vocabulary

/// Measures manifests as they are sent, and divides those that are too much; pure.
enum ApplySize {
    /// The size of a part, which etcd takes too as it is set up by default.
    private static let partBytes = 512 << 10

    /// Why no master takes `items` in one apply; `nil` if their size is no reason.
    static func refusal(of items: [Value]) -> Failure? {
        let bytes = Wire.bytes(["items": .array(items)]).count
        guard bytes > Manifest.applyBytes else { return nil }
        let kinds = Manifest.Subject.allCases.map(\.word).joined(separator: ", ")
        return Failure(
            .failed,
            "The manifests come to \(bytes) bytes, and one apply takes at most "
                + "\(Manifest.applyBytes)",
            why: "Apply them in parts, each by its own rota apply -f and without --prune. Keep to "
                + "the order \(kinds), and put no job before those in its after.",
            next: "rota export --split FOLDER writes such parts of what a cluster has"
        )
    }

    /// An export in parts that can be applied in turn: none names what a later one brings.
    ///
    /// All that is no job stands in the first, since calendars and channels name their like.
    static func parts(of manifests: [Value]) -> [[Value]] {
        let isJob = { (manifest: Value) in Manifest.Subject(of: manifest) == .object(.job) }
        let jobs = Dictionary(manifests.filter(isJob).map { ($0.text("name"), $0) }) { first, _ in
            first
        }
        var parts = [manifests.filter { !isJob($0) }]
        var bytes = Wire.bytes(.array(parts[0])).count
        let followersFirst = DeletionOrder.of(jobs.keys.sorted(by: >), jobs)
        for job in followersFirst.reversed().compactMap({ jobs[$0] }) {
            let size = Wire.bytes(job).count
            if bytes + size > partBytes {
                parts.append([])
                bytes = 0
            }
            parts[parts.count - 1].append(job)
            bytes += size
        }
        return parts.filter { !$0.isEmpty }
    }
}
