// Operations that send messages and silence incidents.

package import API
internal import Documents
internal import Fields
internal import Gossip
internal import LockLease
package import Messages
package import Vocabulary

/// Sends messages, and manages incidents and silences.
package struct MessageService: OperationService {
    /// The most runs that a simulation reads.
    private static let simulatedRunLimit = 20_000
    private static let silenceSubjectBytes = 1_000
    private static let silenceReasonBytes = 500
    private static let silenceLengths = Duration.seconds(1) ... .seconds(90 * 86_400)

    package let editor: Editor

    /// Updates the local replica, and returns the tenant's channels, templates and policies.
    package func messageRules(_ caller: Caller) async throws -> MessageRules {
        // The rules contain the addresses of everybody in the tenant, not only those of one app.
        try caller.requireWholeTenant()
        try await editor.catchUp()
        return try await editor.replica.messageRules(of: caller.tenant)
    }

    /// Queues the messages of `request` and returns their ids; `key` deduplicates retries.
    package func send(
        _ request: MessageRequest,
        key: String?,
        isTest: Bool = false,
        as caller: Caller
    ) async throws -> [String] {
        try caller.require(.sendMessage)
        let rules = try await messageRules(caller)
        let mailing: Mailing
        var made: [Message]
        do throws(ValidationError) {
            mailing = try Mailing(request.task, in: caller.tenant, rules: rules)
            made = try mailing.messages(
                from: caller.name,
                on: key ?? RequestID.random.text,
                values: request.values.merging(["tenant": caller.tenant]) { $1 },
                table: [],
                limit: Mailing.requestBytes,
                at: clock.now
            )
        } catch { throw Problems.messages.nothingSent(error.detail) }
        for (index, recipient) in made.map(\.address.recipient).enumerated() {
            if let validationError = mailing.channel.validationError(ofRecipient: recipient) {
                throw Problem.field("to", .relaying(validationError))
            }
            made[index].isTest = isTest
        }
        try await messageLog.post(made, keep: mailing.channel.keep)
        await fleet.announceMessage()
        return made.map(\.id)
    }

    /// Queues a copy of the message `id` for its recipient, and returns the copy's id.
    ///
    /// - Throws: If the message is still being sent, its text or channel is gone, or it is an alert
    ///   to a tool that tracks incidents.
    package func resend(_ id: String, key: String?, as caller: Caller) async throws -> String {
        try caller.require(.sendMessage)
        guard id.allSatisfy(\.isHexDigit),
            let former = try await messageLog.messages([id], withDocuments: true).first,
            former.tenant == caller.tenant
        else { throw Problem.noSuch("message", id.shownAsID) }
        guard former.state.isFinal else { throw Problems.messages.messageStillSending(id) }
        let isAbridged = former.alert != nil && former.document == former.abridged.document
        guard !former.isPrivate, !isAbridged, former.document != MessageDocument() else {
            throw Problems.messages.messageTextNotKept(id)
        }
        let name = former.address.channel
        guard let channel = try await messageRules(caller).channel(name, in: caller.tenant) else {
            throw Problem.noSuch("channel", name)
        }
        if former.alert != nil, [.pagerduty, .alertmanager].contains(channel.type) {
            throw Problems.messages.alertNotRepeatable(name)
        }
        if let validationError = channel.validationError(ofRecipient: former.address.recipient) {
            throw Problems.messages.nothingSent(validationError)
        }
        let key = key ?? RequestID.random.text
        let copy = former.repeated(by: caller.name, key: key, at: clock.now)
        let entry = audit("message.resend", id, by: caller, diff: ["message: \(copy.id)"])
        try await messageLog.post([copy], keep: channel.keep, auditing: entry)
        await fleet.announceMessage()
        return copy.id
    }

    /// The incident that the run `id` would open if it were a failure.
    package func incident(about id: RunID, _ caller: Caller) async throws -> Incident {
        let run = try await runs.run(id, of: caller)
        return Incident(
            run.topic(run.state == .lost ? .lost : .failed),
            since: run.finishedAt ?? run.claimedAt,
            reason: run.reason,
            run: run,
            job: try await editor.replica.jobSpec(of: run.key.job)
        )
    }

    package func preview(
        _ name: String,
        of id: RunID,
        language: MessageLanguage?,
        as caller: Caller
    ) async throws -> MessageDocument {
        _ = try await editor.record(caller.key(.template, name))  // This throws if it is missing.
        let incident = try await incident(about: id, caller)
        let rules = try await messageRules(caller)
        let template = rules.template(.string(name), in: caller.tenant, language: language)
        return AlertRenderer(language: language).document(of: incident, by: template)
    }

    /// Stops the reminders and the escalation of one incident for `time`.
    ///
    /// If the incident is about refused requests or dropped work, their stored counts are cleared
    /// too. It is looked up among the stored incidents and in `seen`: the tenant's open incidents
    /// as the caller has computed them, including any that the notifier has not stored.
    package func acknowledge(
        _ id: String,
        among seen: [Incident] = [],
        for time: Duration,
        reason: String,
        as caller: Caller
    ) async throws -> Silence {
        try caller.require(.silenceIncidents)
        try await editor.tenancy.requireTenant(of: caller)
        let open = try await seen + messageLog.incidents(in: caller.tenant)
        guard let topic = open.first(where: { $0.id == id })?.topic else {
            throw Problems.messages.noOpenIncident(id.shownAsID)
        }
        let removals = topic.refusalRemovals + DroppedWork.removals(for: topic)
        let writes = audit("incident.ack", id, by: caller) + removals
        return try await addSilence(Silence(incident: id), time, reason, writes, caller)
    }

    /// Suppresses new alerts about the jobs or members that match `subject` for `time`.
    ///
    /// The silence begins at `start`, or now if that is `nil` or in the past.
    package func silence(
        _ subject: String,
        from start: Instant? = nil,
        for time: Duration,
        reason: String,
        as caller: Caller
    ) async throws -> Silence {
        try caller.require(.silenceIncidents)
        try await editor.tenancy.requireTenant(of: caller)
        var silence = Silence(subject: subject)
        guard subject.utf8.count <= Self.silenceSubjectBytes, !silence.selector.included.isEmpty
        else {
            throw Problem.field("subject", Problems.messages.silenceSubjectWrong())
        }
        if subject.contains(",") || !silence.selector.hasOnlyPrefixes {
            try editor.requireSupport(for: .jobSelectors)
        }
        if let start, start > clock.now {
            try editor.requirePlannable(start, for: subject)
            silence.start = start
        }
        let diff = silence.start.map { ["from: \($0)"] } ?? []
        let entry = audit("silence.create", subject, by: caller, diff: diff)
        return try await addSilence(silence, time, reason, entry, caller)
    }

    private func addSilence(
        _ about: Silence,
        _ time: Duration,
        _ reason: String,
        _ entry: [LedgerWrite],
        _ caller: Caller
    ) async throws -> Silence {
        guard Self.silenceLengths.contains(time) else {
            throw Problem.field("for", Problems.messages.silenceDurationInvalid())
        }
        try await editor.requireCapacity(forSilences: 1, in: caller.tenant)
        var silence = about
        silence.id = String(RequestID.random.text.suffix(10))
        silence.tenant = caller.tenant
        silence.since = clock.now
        silence.until = (silence.start ?? clock.now) + time
        silence.author = caller.name
        silence.reason = reason.truncated(to: Self.silenceReasonBytes)
        try await ledger.post(entry + silence.writes)
        await fleet.announceMessage()
        return silence
    }

    package func endSilence(_ id: String, as caller: Caller) async throws -> Silence {
        try caller.require(.silenceIncidents)
        let all = try await messageLog.silences(at: clock.now)
        guard let silence = all.first(where: { $0.id == id && $0.tenant == caller.tenant }) else {
            throw Problem.noSuch("silence", id.shownAsID)
        }
        try await ledger.post(audit("silence.delete", id, by: caller) + [.remove(Silence.key(id))])
        return silence
    }

    /// What the policies of `rules` would have sent about the newest 20,000 runs since `start`.
    package func simulatePolicies(
        of rules: MessageRules,
        since start: Instant,
        as caller: Caller
    ) async throws -> PolicySimulation {
        var filter = RunFilter.matching(tenant: caller.tenant, from: start, limit: 1_000)
        var (runs, jobs): ([RunRecord], [UID: JobSpec]) = ([], [:])
        repeat {
            let page = try await editor.tenancy.runs(filter)
            runs += page
            filter.before = page.last?.id
        } while filter.before != nil && runs.count < Self.simulatedRunLimit
        // Specs are needed for jobs with an unsuccessful run, or for all if run notices are sent.
        let wantsEnds = rules.wantsRunNotices(of: caller.tenant)
        for job in Set(runs.filter { wantsEnds || !$0.state.isSuccessful }.map(\.key.job)) {
            jobs[job] = try await editor.replica.jobSpec(of: job)
        }
        let offset = editor.zones.offset(of:at:)
        return PolicySimulation(rules, runs: runs, jobs: jobs, until: clock.now, offset: offset)
    }
}

extension Silence {
    static func key(_ id: String) -> String { MessageKeys.silences + id + "." }

    /// The writes that store the silence until it ends.
    var writes: [LedgerWrite] {
        [.put(Self.key(id), JSON.bytes(encoded)), .expire(MessageKeys.silences + id, at: until)]
    }
}
