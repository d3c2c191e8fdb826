internal import API
internal import Manifests
internal import Vocabulary

/// Measures the encoded size of manifests, and splits oversized sets into batches.
enum ApplySize {
    /// The size limit of a batch, in bytes, which fits etcd's default configuration.
    private static let batchBytes = 512 << 10
    /// The approximate bytes stored per object besides its manifest: keys, uid, author and times.
    private static let recordBytes = 256

    /// Returns an error if `items` exceed the size or count limit of one apply.
    static func refusal(of items: [Value]) -> Failure? {
        let bytes = Wire.bytes(ApplyRequest(items).value).count
        let excess: String
        if bytes > Manifest.applyBytes {
            excess = "total \(bytes) bytes, but one apply accepts at most \(Manifest.applyBytes)"
        } else if items.count > Limits.manifestEntries {
            let most = Limits.manifestEntries
            excess = "define \(items.count) objects, but one apply accepts at most \(most)"
        } else {
            return nil
        }
        let kinds = Manifest.Subject.allCases.map(\.kindName).joined(separator: ", ")
        return Failure(
            "The manifests \(excess)",
            why: "Apply them in batches, each with its own rota apply -f and without --prune. Use "
                + "the order \(kinds), and apply each job after the jobs it depends on.",
            next: "rota export --split FOLDER exports a cluster's objects in such batches"
        )
    }

    /// Splits an export into batches to apply in order; none refers to an object in a later batch.
    static func batches(of manifests: [Value]) -> [[Value]] {
        let isJob = { (manifest: Value) in Manifest.Subject(of: manifest) == .object(.job) }
        let named = manifests.filter(isJob).map { ($0[.name]?.string ?? "", $0) }
        let jobs = Dictionary(named) { first, _ in first }
        let after = jobs.mapValues { DeletionOrder.dependencies(by: SpecTree($0[.spec] ?? [:])) }
        let sizes = jobs.mapValues(size)
        let dependentsFirst = DeletionOrder.of(jobs.keys.sorted(by: >), after: after)
        var batches: [[Value]] = [[]]
        var bytes = 0
        // The jobs whose size is already counted in the current batch.
        var written: Set<String> = []
        func add(_ manifest: Value, costing cost: () -> Int) {
            if bytes + cost() > batchBytes {
                batches.append([])
                bytes = 0
                written = []
            }
            bytes += cost()  // Computed again, since a new batch has reset `written`.
            batches[batches.count - 1].append(manifest)
        }
        for manifest in manifests where !isJob(manifest) { add(manifest) { size(of: manifest) } }
        for name in dependentsFirst.reversed() {
            guard let job = jobs[name] else { continue }
            // A job records its dependents, so adding a dependent also rewrites that job.
            let touched = [name] + after[name, default: []]
            add(job) { Set(touched).subtracting(written).reduce(0) { $0 + (sizes[$1] ?? 0) } }
            written.formUnion(touched)
        }
        return batches.filter { !$0.isEmpty }
    }

    private static func size(of manifest: Value) -> Int { Wire.bytes(manifest).count + recordBytes }
}
