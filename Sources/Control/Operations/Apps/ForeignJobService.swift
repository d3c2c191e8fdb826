internal import Documents
internal import Fields
internal import LockLease
internal import Manifests
package import Vocabulary

/// Manages the jobs that clients write through Rota's imitations of other schedulers' APIs.
package struct ForeignJobService: OperationService {
    package let editor: Editor

    /// The most bytes by which a job's original document may exceed the spec converted from it.
    package static let ignoredBytesLimit = 64 << 10
    private static let leftOutKey = "left_out"
    /// The most ignored fields that are remembered for a job's warning.
    private static let leftOutLimit = 20

    /// Creates or replaces a job, and pauses or resumes it in the same commit.
    ///
    /// Other schedulers have a disabled flag in a job's definition, which Rota stores as a pause.
    ///
    /// - Parameters:
    ///   - name: The job's name.
    ///   - value: The job's spec.
    ///   - fields: The fields of an existing spec that `value` replaces; the others stay. If `nil`,
    ///     the job must not exist.
    ///   - isPaused: Whether the client's own pause applies; `nil` leaves it unchanged.
    ///   - original: The document that the client sent, for ``originals(of:)``.
    ///   - leftOut: The fields that were sent and are ignored, for ``clientWarnings(of:)``.
    ///   - password: A new value for the job's ``URLSecret``, written in the same commit.
    ///   - caller: The author of the edit.
    /// - Returns: The job after the commit.
    /// - Throws: As ``JobService/add(_:_:as:_:)``.
    package func putForeignJob(
        _ name: String,
        _ value: Value,
        replacing fields: Set<String>? = nil,
        isPaused: Bool? = nil,
        original: Value? = nil,
        leftOut: [String] = [],
        password: String? = nil,
        as caller: Caller
    ) async throws -> StoredJob {
        try caller.require(.editJob)
        try ObjectName.check(name)
        if let original { try Self.checkSize(of: original, beside: value) }
        let key = caller.job(name)
        return try await Ledger.retrying {
            try await editor.retryingConflicts(fields == nil ? .absent : .anything) {
                let present = fields == nil ? nil : try await editor.current(key)
                let old = try present.map(Editor.decode)
                let former = old.flatMap { JobDocument.encodeSpec($0.spec).object }
                // Keep the fields that are not replaced, except the anchor (where intervals count
                // from), which the editor keeps if needed.
                let anchor = ScheduleRules.name(of: \.bounds.anchor)
                let dropped = (fields ?? []).union([anchor])
                let kept = (former ?? [:]).filter { !dropped.contains($0.key) }
                var merged = Value.object(kept).with(value.object ?? [:])
                let secret = try await applyPassword(password, of: name, in: &merged, as: caller)
                merged = try await editor.tenant(key.tenant).completing(merged, replacing: present)
                let spec = try await editor.spec(merged, replacing: present, tenant: key.tenant)
                let moment = await clock.timestamp()
                var job = Editor.job(present, replacedBy: spec, at: moment)
                if let isPaused { job = job.setting(.disabledByClient, to: isPaused, at: moment) }
                var origin: [String: Value] =
                    original.map { ["document": $0, "spec": JobDocument.encodeSpec(spec)] } ?? [:]
                let listed = leftOut.prefix(Self.leftOutLimit).map(\.forDisplay)
                if !listed.isEmpty { origin[Self.leftOutKey] = .of(listed) }
                let edits = secret + [Editor.put(job, as: key, expecting: .unchanged(present))]
                let document = origin.isEmpty ? nil : Value.object(origin)
                let write = LedgerWrite.setting(Editor.originKey(key), to: document)
                _ = try await editor.change(edits, as: caller, .once, posting: [write])
                return (try await editor.record(key), job)
            }
        }
    }

    /// The original document of each job, with the spec that was converted from it.
    package func originals(of jobs: [ObjectKey]) async throws -> [(document: Value, spec: Value)?] {
        let found = try await editor.originals(of: jobs)
        return jobs.map {
            found[Editor.originKey($0)].map { ($0["document"] ?? [:], $0["spec"] ?? [:]) }
        }
    }

    /// Warns of the ignored fields that another scheduler's client last sent for `job`.
    package func clientWarnings(of job: ObjectKey) async throws -> [Reason] {
        let fields = try await ledger.value(Editor.originKey(job))?.texts(Self.leftOutKey) ?? []
        return fields.isEmpty ? [] : [Reasons.warnings.clientFieldsLeftOut(fields)]
    }

    /// Deletes a job, with its original document and its ``URLSecret``.
    package func removeForeignJob(_ job: ObjectRecord, as caller: Caller) async throws {
        try caller.require(.editJob)
        _ = try await Ledger.retrying {
            let secret = try await removalOfPassword(of: job.key.name, as: caller)
            let deletion = Editor.delete(job, expecting: .any)
            return try await editor.change([deletion] + secret, as: caller, .once)
        }
    }

    /// Adds or removes the password secret's reference in `spec`, and returns the secret's edits.
    private func applyPassword(
        _ password: String?,
        of job: String,
        in spec: inout Value,
        as caller: Caller
    ) async throws -> [ObjectEdit] {
        let name = URLSecret.name(of: job)
        let reference = Value.string("secret:" + name)
        var secrets = spec["secrets"]?.object ?? [:]
        guard spec.text(at: "http.credentials.password") == URLSecret.template else {
            // The job uses no stored password now; delete the secret if the job referred to it.
            guard secrets.removeValue(forKey: URLSecret.variable) == reference else { return [] }
            spec = spec.with(["secrets": .object(secrets)])
            return try await removalOfPassword(of: job, as: caller)
        }
        secrets[URLSecret.variable] = reference
        spec = spec.with(["secrets": .object(secrets)])
        guard let password else { return [] }
        let manifest: Value = [
            "kind": "secret", "name": .string(name), "spec": ["value": .string(password)],
        ]
        // The dry run only builds the edits, which the caller commits together with the job.
        return try await manifests.apply([manifest], as: caller, .dryRun).steps.compactMap(\.edit)
    }

    private func removalOfPassword(of job: String, as caller: Caller) async throws -> [ObjectEdit] {
        let key = caller.key(.secret, URLSecret.name(of: job))
        return try await editor.current(key).map { [Editor.delete($0, expecting: .any)] } ?? []
    }

    private static func checkSize(of original: Value, beside spec: Value) throws {
        let excess = JSON.bytes(original).count - JSON.bytes(spec).count
        guard excess > ignoredBytesLimit else { return }
        let sizes = (original.object ?? [:]).mapValues { JSON.bytes($0).count }
        let largest = sizes.max { $0.value < $1.value }?.key ?? ""
        let shown = String(largest.prefix(60)).escapingInvisibles
        throw Problems.apps.unreadFieldsTooLarge(SizeText.format(ignoredBytesLimit), shown)
    }
}
