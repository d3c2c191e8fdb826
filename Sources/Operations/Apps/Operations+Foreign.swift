// Jobs that come through another scheduler's API.

internal import Documents
internal import LockLease
internal import Manifests
internal import Sealing
package import Vocabulary

extension Operations {
    /// Makes or replaces a job together with its pause, and remembers the document that it came as.
    ///
    /// Fields of the spec that the client has never written stay as they are.
    package func adopt(
        _ name: String,
        _ value: Value,
        isPaused: Bool,
        original: Value,
        isNew: Bool = false,
        as caller: Caller
    ) async throws(Problem) -> ObjectRecord {
        try caller.demand(.editJob)
        try ObjectName.check(name)
        return try await rebased(isNew ? .absent : .anything) { () async throws(Problem) in
            let key = caller.job(name)
            let present = isNew ? nil : try await editor.current(key)
            var merged = try await editor.tenant(key.tenant).completing(value, replacing: present)
            if let present,
                let written = try await Ledger(store).value(Self.originKey(key))?.texts("fields")
            {
                let others = JobDocument.encodeSpec(try Editor.decode(present).spec).object?.filter
                { !written.contains($0.key) }
                merged = merged.with(others ?? [:]).with(value.object ?? [:])
            }
            let (spec, moment) = (
                try await editor.spec(merged, tenant: key.tenant), await clock.moment()
            )
            var job =
                present.map { Editor.job($0, replacedBy: spec, at: moment) }
                ?? Job(spec: spec, pause: isPaused ? Pause(reason: "disabled", since: moment) : nil)
            if isPaused != (job.pause(at: moment) != nil) {
                job =
                    isPaused ? job.paused(reason: "disabled", at: moment) : job.resumed(at: moment)
            }
            let origin: Value = [
                "document": original, "spec": JobDocument.encodeSpec(spec),
                "fields": .of((value.object ?? [:]).keys.sorted()),
            ]
            let edit = Editor.put(
                job,
                as: key,
                expecting: present.map { .version($0.version) } ?? .absent
            )
            _ = try await Ledger.retrying { () async throws(Problem) in
                try await editor.change(
                    [edit],
                    as: caller,
                    .once,
                    posting: [.put(Self.originKey(key), JSON.bytes(origin))]
                )
            }
            return try await editor.record(key)
        }
    }

    /// The documents that jobs came as, each with the spec that was made of it.
    package func originals(
        of jobs: [ObjectKey]
    ) async throws(Problem) -> [(document: Value, spec: Value)?] {
        var found: [String: Value] = [:]
        for start in stride(from: 0, to: jobs.count, by: 100) {
            found.merge(
                try await Ledger(store).values(jobs[start...].prefix(100).map(Self.originKey))
            ) { $1 }
        }
        return jobs.map {
            found[Self.originKey($0)].map { ($0["document"] ?? [:], $0["spec"] ?? [:]) }
        }
    }

    /// Deletes a job, and the document that it came as.
    package func removeAdopted(_ job: ObjectRecord, as caller: Caller) async throws(Problem) {
        try caller.demand(.editJob)
        _ = try await Ledger.retrying { () async throws(Problem) in
            try await editor.change(
                [Editor.delete(job, expecting: .any)],
                as: caller,
                .once,
                posting: [.remove(Self.originKey(job.key))]
            )
        }
    }

    private static func originKey(_ job: ObjectKey) -> String { "origin/\(job.tenant) \(job.name)" }
}
