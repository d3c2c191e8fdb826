// From facts to incidents, and from incidents to messages.

package import Vocabulary

/// Opens and closes incidents by facts, never by time, and says who is to hear of them.
package struct AlertMachine: Sendable {
    /// What is to be stored of one incident.
    package struct Change: Sendable {
        package let id: String
        package let tenant: String
        /// `nil`: it is over.
        package let incident: Incident?
    }

    /// The bytes of messages and incidents after which a tenant waits for the next call.
    package static let tenantShare = 128 << 10

    package var rules = MessageRules()
    /// By their ids; a closed one stays until that is told.
    package private(set) var incidents: [String: Incident] = [:]
    package private(set) var open: [Incident.Topic: String] = [:]
    /// The ids that ``takeChanges()`` will answer in any case, each with its tenant.
    package private(set) var changed: [String: String] = [:]
    /// The incidents that have only occurred again since they were stored, the longest ago first.
    private var repeated: [String] = []

    package init(_ stored: [Incident] = []) {
        for incident in stored {
            incidents[incident.id] = incident
            if incident.closed == nil { open[incident.topic] = incident.id }
        }
    }

    /// What is to be stored since this was last asked.
    ///
    /// That incidents have only occurred again is answered up to the ``tenantShare`` of each
    /// tenant, and the rest by later calls: it costs a tenant nothing to fail every second.
    package mutating func takeChanges() -> [Change] {
        var used: [String: Int] = [:]
        for id in exchange(&repeated, with: []) where changed[id] == nil {
            guard let incident = incidents[id] else { continue }
            let tenant = incident.topic.tenant
            if used[tenant, default: 0] < Self.tenantShare {
                used[tenant, default: 0] += incident.size
                changed[id] = tenant
            } else {
                repeated.append(id)
            }
        }
        return exchange(&changed, with: [:]).sorted { $0.key < $1.key }.map {
            Change(id: $0.key, tenant: $0.value, incident: incidents[$0.key])
        }
    }

    // MARK: Facts

    /// Opens `incident` if a policy wants it and its topic has none.
    package mutating func raise(_ incident: Incident, at now: Instant) {
        guard open[incident.topic] == nil, incidents[incident.id] == nil,
            rules.policies[incident.topic.tenant]?.contains(where: { $0.wants(incident, at: now) })
                == true
        else { return }
        (incidents[incident.id], open[incident.topic]) = (incident, incident.id)
        changed[incident.id] = incident.topic.tenant
    }

    package mutating func close(_ topic: Incident.Topic, isDeleted: Bool = false, at now: Instant) {
        guard let id = open.removeValue(forKey: topic) else { return }
        incidents[id]?.closed = now
        if isDeleted { incidents[id]?.facts["deleted"] = "yes" }
        changed[id] = topic.tenant
    }

    package mutating func started(_ run: RunRecord) {
        for kind in [Incident.Kind.late, .notStarted, .noNode]
        where fact("overlap", of: run.topic(kind)) == nil {
            if kind == .notStarted, began(run.topic(kind), after: run.claimedAt) { continue }
            close(run.topic(kind), at: run.claimedAt)
        }
    }

    /// A failure counts once no retry follows it.
    ///
    /// `job` is needed only for a run in trouble. A new courier may bring runs again whose
    /// incidents are stored already.
    package mutating func ended(_ run: RunRecord, of job: JobSpec?) {
        let now = run.finishedAt ?? run.claimedAt
        if fact("run", of: run.topic(.tooLong)) == run.id.text {
            close(run.topic(.tooLong), at: now)
        }
        if let overlap = fact("overlap", of: run.topic(.notStarted)).flatMap(
            Instant.init(rfc3339:)
        ), overlap < run.claimedAt {
            close(run.topic(.notStarted), at: now)
        }
        for topic in [run.topic(.failed), run.topic(.lost)] where run.state.wentWell {
            if began(topic, after: now) { continue }
            // That another part has gone well says nothing of the one that failed.
            let (failed, own) = (fact("shard", of: topic) ?? "", run.key.shard)
            if failed == own.description || !failed.hasSuffix("/\(own.count)") {
                close(topic, at: now)
            }
        }
        guard RunState.troubles.contains(run.state), let job, !run.isRetried(by: job) else {
            return
        }
        let incident = Incident(
            run.topic(run.state == .lost ? .lost : .failed),
            since: now,
            reason: run.reason,
            run: run,
            job: job
        )
        guard let id = open[incident.topic] else { return raise(incident, at: now) }
        guard incidents[incident.id] == nil, fact("run", of: incident.topic) != run.id.text else {
            return
        }
        incidents[id]?.count += 1
        // Nobody has got it so far; the channel may have been mended since.
        if let known = incidents[id], known.listeners.isEmpty, known.untold.isEmpty {
            incidents[id]?.progress = [:]
            incidents[id]?.isFull = false
        }
        incidents[id]?.facts = incident.facts
        noteRepetition(of: id)
    }

    /// Instants were passed over; what people have asked for themselves is no incident.
    package mutating func skipped(
        _ range: SkipRange,
        of name: ObjectKey,
        _ job: JobSpec?,
        at now: Instant
    ) {
        guard ![.paused, .superseded, .after].contains(range.reason) else { return }
        let reason =
            "\(range.through) was skipped (\(range.reason.rawValue)); see rota why \(name.name)"
        let topic = Incident.Topic(.notStarted, name.name, in: name.tenant)
        raise(Incident(topic, since: now, reason: reason, job: job), at: now)
        // A job that is always in its own way would flip with every start; see ended(_:of:).
        guard range.reason == .overlap, let id = open[topic] else { return }
        incidents[id]?.facts["overlap"] = now.description
        noteRepetition(of: id)
    }

    private mutating func noteRepetition(of id: String) {
        if !repeated.contains(id) { repeated.append(id) }
    }

    /// `message` has certainly not arrived; if it was the first, its recipient knows of nothing.
    package mutating func unheard(_ message: Message) {
        guard let id = message.alert?.incident, incidents[id] != nil else { return }
        incidents[id]?.listeners.removeAll {
            $0.address == message.address && $0.since == message.created
        }
        changed[id] = message.tenant
    }

    /// Whether the open incident of `topic` is later than a run's event, which is then read again.
    ///
    /// Failures and skips bear the store's time, as `instant` does, and never the courier's.
    private func began(_ topic: Incident.Topic, after instant: Instant) -> Bool {
        guard let id = open[topic], let incident = incidents[id] else { return false }
        return incident.since > instant
    }

    private func fact(_ name: String, of topic: Incident.Topic) -> String? {
        open[topic].flatMap { incidents[$0]?.facts[name] }
    }

    // MARK: Telling

    /// Whether ``tell(at:silences:offset:)`` would do anything if nothing were silenced.
    package func hasNews(at now: Instant, offset: Policy.ZoneOffset) -> Bool {
        incidents.values.contains { $0.owesMessages || !due($0, at: now, offset).isEmpty }
    }

    private func due(
        _ incident: Incident,
        at now: Instant,
        _ offset: Policy.ZoneOffset
    ) -> [(Policy, Range<Int>)] {
        guard incident.untold.isEmpty else { return [] }
        return (rules.policies[incident.topic.tenant] ?? []).compactMap { policy in
            guard !incident.isFull || incident.progress[policy.name] != nil else { return nil }
            return policy.levelsDue(for: incident, at: incident.closed ?? now, offset: offset).map {
                (policy, $0)
            }
        }
    }

    /// The messages that are due, oldest incident first, up to the ``tenantShare`` of each tenant.
    ///
    /// An incident remembers who is still to hear of it, and the next call goes on there.
    /// "Recovered" goes to exactly those who were told, whatever policies and silences say by then.
    ///
    /// - Complexity: O(incidents × policies of their tenant).
    package mutating func tell(
        at now: Instant,
        silences: [Silence],
        offset: Policy.ZoneOffset
    ) -> [Message] {
        let news = incidents.values.map { incident in
            (
                incident,
                silences.contains { $0.covers(incident, at: now) }
                    ? [] : due(incident, at: now, offset)
            )
        }.filter { $0.owesMessages || !$1.isEmpty }.sorted {
            ($0.0.since, $0.0.id) < ($1.0.since, $1.0.id)
        }
        var messages: [Message] = []
        var used: [String: Int] = [:]
        for (former, due) in news {
            let tenant = former.topic.tenant
            var bytes = used[tenant] ?? 0
            guard bytes < Self.tenantShare else { continue }
            var incident = former
            if !due.isEmpty { incident.beginRound(due, at: now) { addresses($0, former) } }
            while bytes < Self.tenantShare, let (listener, isRecovery) = incident.takeListener() {
                let next = message(incident, for: listener, isRecovery: isRecovery, at: now)
                bytes += next.size
                messages.append(next)
            }
            used[tenant] = bytes + incident.size
            let isOver =
                incident.closed != nil && incident.untold.isEmpty && incident.listeners.isEmpty
            incidents[incident.id] = isOver ? nil : incident
            changed[incident.id] = tenant
        }
        return messages
    }

    private func addresses(_ level: Policy.Level, _ incident: Incident) -> [MessageAddress] {
        let owners = (incident.facts["owner"] ?? "").split(separator: ",").map(String.init)
        let wanted = level.recipients.flatMap { $0 == "{{owner}}" ? owners : [$0] }
        return (rules.channel(level.channel, in: incident.topic.tenant)?.recipients(wanted) ?? [""])
            .map { MessageAddress(channel: level.channel, recipient: $0) }
    }

    private func message(
        _ incident: Incident,
        for listener: Incident.Listener,
        isRecovery: Bool,
        at now: Instant
    ) -> Message {
        let (topic, channel) = (
            incident.topic, rules.channel(listener.address.channel, in: incident.topic.tenant)
        )
        let policy =
            rules.policies[topic.tenant]?.first { $0.name == listener.policy }?.spec
            ?? PolicySpec()
        let language = channel?.language
        let template = policy.template.flatMap {
            rules.template($0, in: topic.tenant, language: language)
        }
        let words = AlertWords(language: language)
        let document =
            isRecovery ? words.recovery(of: incident) : words.document(of: incident, by: template)
        var message = Message(
            key: [incident.id, isRecovery ? "recovered" : "\(incident.rounds)"],
            tenant: topic.tenant,
            to: listener.address,
            document,
            at: isRecovery ? now : listener.since
        )
        message.alert = .init(
            incident: incident.id,
            kind: topic.kind,
            subject: topic.subject,
            isRecovery: isRecovery
        )
        (message.source, message.job, message.run) = (
            "policy/" + listener.policy, topic.kind.isOfJob ? topic.subject : "",
            incident.facts["run"] ?? ""
        )
        if [.chat, .mail].contains(channel?.type.medium) {
            message.due = message.created.advanced(by: policy.grouping)
            message.showsOutput = !isRecovery && !message.run.isEmpty && policy.showsOutput
        }
        return message
    }
}

extension RunRecord {
    /// Failures and losses are counted apart, so after both an alert may come one attempt early.
    fileprivate func isRetried(by job: JobSpec) -> Bool {
        if case .approval = job.task, state != .lost { return false }
        if case .worker = job.task, reason.hasSuffix(Self.finalNote) { return false }
        let afterLoss = if case .retry(let limit) = job.nodeLoss { limit } else { 0 }
        return kill == nil && key.attempt <= (state == .lost ? afterLoss : job.retries.limit)
    }

    package func topic(_ kind: Incident.Kind) -> Incident.Topic {
        .init(kind, name.name, in: name.tenant)
    }
}
