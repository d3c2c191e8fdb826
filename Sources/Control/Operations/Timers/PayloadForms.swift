// Decides which jobs get their timers' payloads in the compact form of release 0.3.0.

internal import Documents
internal import Gossip
internal import LockLease
internal import Manifests
internal import Vocabulary

/// How the JSON of a timer's payload reaches its task.
enum PayloadForm: String, Sendable {
    /// Byte for byte, as the caller sent it.
    case exact
    /// On one line, without blanks and with sorted members.
    case compact
}

/// Keeps the compact form for jobs that were last saved before release 0.4.0, whose tasks may read
/// only one line.
///
/// A job does not say which release saved it, and older members refuse one with an unknown field.
/// So the ledger has the cluster's default form, and, where that is `compact`, an entry for each
/// job that has been saved since. A cluster that has run 0.4.0 has passed exact payloads to all its
/// jobs, and keeps doing so.
package struct PayloadForms: OperationService {
    private static let defaultKey = LedgerKind.payloadDefault.prefix

    package let editor: Editor

    /// Records the cluster's default form, unless a member has done so.
    ///
    /// Call it before writing or pruning a ``NodeProfile``, which is the only trace of 0.4.0.
    package func recordDefault() async throws { _ = try await defaultForm() }

    /// The default form as an entry for a backup, if no member could record it yet.
    func unrecordedDefault() async throws -> [LedgerEntry] {
        guard try await ledger.bytes(Self.defaultKey) == nil else { return [] }
        let value = Self.value(of: try await inferredDefault())
        return [LedgerEntry(key: Self.defaultKey, value: JSON.bytes(value))]
    }

    /// Makes `compact` the default if the backup that is being restored is from before 0.4.0.
    ///
    /// Later backups bring their own default, or have none and keep this cluster's.
    func adoptDefault(ofBackupFrom release: String?) async throws {
        guard let release = release.flatMap(Release.init),
            release < ClusterFeature.exactPayloads.since
        else { return }
        try await ledger.post([.setting(Self.defaultKey, to: Self.value(of: .compact))])
    }

    /// The form in which `job` gets the payloads of the timers that are set now.
    func form(of job: UID) async throws -> PayloadForm {
        guard try await defaultForm() == .compact else { return .exact }
        return try await ledger.value(Self.key(of: job)) == nil ? .compact : .exact
    }

    /// The warning for whoever saves `spec` over `present`, if that changes the form.
    ///
    /// A deleted job that `isRestored` may have had either form.
    func warnings(
        forSaving spec: JobSpec,
        over present: ObjectRecord?,
        isRestored: Bool = false
    ) async throws -> [Reason] {
        guard spec.timers != nil else { return [] }
        let wasCompact: Bool
        if let present, let old = present.jobSpec {
            guard old.timers != nil, old.takesPayload, spec != old else { return [] }
            wasCompact = try await form(of: present.uid) == .compact
        } else {
            guard isRestored, spec.takesPayload else { return [] }
            wasCompact = try await defaultForm() == .compact
        }
        return wasCompact ? [Reasons.warnings.payloadNowExact()] : []
    }

    /// The writes, for the commit of `steps`, that give the jobs which they save the exact form.
    func writes(for steps: [Editor.Replacement], by caller: Caller) async throws -> [LedgerWrite] {
        let writes = steps.compactMap { edit, former -> LedgerWrite? in
            let key = Self.key(of: former?.uid ?? edit.uid)
            let old = former?.jobSpec
            let hadTimers = old?.timers != nil
            guard let new = edit.job?.spec, new.timers != nil else {
                return hadTimers ? .remove(key) : nil  // A job without timers needs no entry.
            }
            // Nobody would read the warning about a job that an application's code changes.
            if hadTimers, caller.role == .worker || new == old { return nil }
            return .setting(key, to: Self.value(of: .exact))
        }
        guard !writes.isEmpty, try await defaultForm() == .compact else { return [] }
        return writes
    }

    private func defaultForm() async throws -> PayloadForm {
        try await Ledger.retrying {
            if let stored = try await ledger.bytes(Self.defaultKey) {
                let form = editor.store.decoded(stored, at: Self.defaultKey) { bytes in
                    guard let form = try JSON.parse(bytes).string.flatMap(PayloadForm.init) else {
                        throw UnreadableValue()
                    }
                    return form
                }
                // The status lists the unreadable entry, and no payload is altered meanwhile.
                return form ?? .exact
            }
            let form = try await inferredDefault()
            try await ledger.replace(Self.defaultKey, nil, by: Self.value(of: form))
            return form
        }
    }

    /// Returns `compact` if the store has jobs, and only nodes before 0.4.0 have run on it.
    private func inferredDefault() async throws -> PayloadForm {
        let profiles = LedgerRange(under: LedgerKind.nodeProfile.prefix)
        // Nodes write a profile since 0.4.0. A notifier record shows that some node has run.
        guard try await ledger.entries(in: profiles, limit: 1).isEmpty,
            try await ledger.bytes(MessageKeys.notifier) != nil
        else { return .exact }
        return try await store.firstObject { $0.key.kind == .job } == nil ? .exact : .compact
    }

    private static func key(of job: UID) -> String { LedgerKind.payloadForm.key(job.text) }
    private static func value(of form: PayloadForm) -> Value { .string(form.rawValue) }
}
