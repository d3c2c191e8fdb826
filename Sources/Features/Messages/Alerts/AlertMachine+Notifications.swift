// Generates the messages for incidents.

package import Vocabulary

extension AlertMachine {
    // An incident is *inhibited* while a policy already alerts on its cause, such as a failed node.
    // A *listener* is a recipient of its alerts; a *notice* reports a run that opens no incident.

    /// The maximum number of times an incident's alert is repeated after going unanswered.
    private static let resendLimit = 2
    /// The grace period after a cause ends, during which its effects may close without an alert.
    private static let causeGrace = Duration.seconds(30)

    /// Whether any incident has a message due, ignoring silences.
    package func hasDueMessages(at now: Instant, offset: Policy.ZoneOffset) -> Bool {
        incidents.values.contains { $0.hasPendingMessages || !due($0, at: now, offset).isEmpty }
    }

    /// The escalation levels of each policy that are due for `incident`, ignoring inhibition.
    private func levels(
        for incident: Incident,
        at now: Instant,
        _ offset: Policy.ZoneOffset
    ) -> [(Policy, Range<Int>)] {
        guard incident.pendingListeners.isEmpty, !incident.isHeld else { return [] }
        let time = incident.closed ?? now
        return (rules.policies[incident.topic.tenant] ?? []).compactMap { policy in
            guard !incident.isAudienceFull || incident.progress[policy.name] != nil,
                let due = policy.levelsDue(for: incident, at: time, offset: offset)
            else { return nil }
            return (policy, due)
        }
    }

    /// The due escalation levels, except those suppressed or delayed by another incident.
    private func due(
        _ incident: Incident,
        at now: Instant,
        _ offset: Policy.ZoneOffset
    ) -> [(Policy, Range<Int>)] {
        levels(for: incident, at: now, offset).filter { policy, _ in
            !isInhibited(incident, to: policy, at: now) && !awaitsCause(incident, policy, at: now)
        }
    }

    /// Whether `incident` is inhibited, because `policy` alerts on its cause or a broader one.
    private func isInhibited(_ incident: Incident, to policy: Policy, at now: Instant) -> Bool {
        let topic = incident.topic
        let isOutage = incident.cause?.kind == .storeTrouble && now < storeOutageUntil
        if isOutage, policy.kinds.contains(.storeTrouble) { return true }
        let broader = topic.kind.broader.map { Incident.Topic($0, topic.subject, in: topic.tenant) }
        return (broader + [incident.cause].compactMap(\.self)).contains { other in
            // A flapping incident stays open long after it has stopped doing harm.
            guard let other = self[other],
                (other.healthySince?.duration(to: now) ?? .zero) <= other.topic.kind.settleTime
            else { return false }
            // A cause that was silenced before the policy alerted on it inhibits nothing.
            let isCauseSilenced =
                other.topic.subject != topic.subject && other.progress[policy.name] == nil
                && silences.contains { $0.covers(other, at: now) }
            return !other.isHeld && !isCauseSilenced && policy.alerts(of: other, at: now)
        }
    }

    /// Whether to delay `incident` because its cause may still be detected, or has only just ended.
    private func awaitsCause(_ incident: Incident, _ policy: Policy, at now: Instant) -> Bool {
        // Once inhibited, it alerts only if it is still unhealthy after the grace period.
        if let last = inhibitedAt[incident.id]?[policy.name] {
            return incident.closed != nil || incident.healthySince != nil
                || now < last + Self.causeGrace
        }
        guard incident.closed == nil, let cause = incident.cause, policy.kinds.contains(cause.kind)
        else { return false }
        return now < (causeAwaited[incident.id] ?? incident.since) + cause.kind.detectionDelay
    }

    /// Returns the due messages, oldest incident first, up to ``tenantByteBudget`` per tenant.
    ///
    /// Each incident tracks its pending recipients, and the next call continues with them. The
    /// closing message goes to exactly those alerted, regardless of current policies and silences.
    ///
    /// - Complexity: O(incidents × policies of their tenant).
    package mutating func takeMessages(
        at now: Instant,
        silences: [Silence],
        offset: Policy.ZoneOffset
    ) -> [Message] {
        self.silences = silences
        var pending: [(incident: Incident, due: [(Policy, Range<Int>)])] = []
        for incident in incidents.values {
            if incident.cause != nil, causeAwaited[incident.id] == nil {
                causeAwaited[incident.id] = now
            }
            // A node that is only restarting causes no alert, so it must not inhibit this one.
            let causeMayBeRestart =
                incident.cause.flatMap { self[$0] }?.mayBeRestart(at: now) == true
            for (policy, _) in levels(for: incident, at: now, offset)
            where !causeMayBeRestart && isInhibited(incident, to: policy, at: now) {
                inhibitedAt[incident.id, default: [:]][policy.name] = now
            }
            let owed = due(incident, at: now, offset)
            let beginsRound = !owed.isEmpty && !silences.contains { $0.covers(incident, at: now) }
            if incident.hasPendingMessages || beginsRound {
                pending.append((incident, beginsRound ? owed : []))
            }
        }
        pending.sort { $0.incident.order < $1.incident.order }
        var messages: [Message] = []
        var share = RoundShare(limit: Self.tenantByteBudget)
        for (former, due) in pending {
            let tenant = former.topic.tenant
            guard share.hasRoom(for: tenant) else { continue }
            var incident = former
            if !due.isEmpty { incident.beginRound(due, at: now) { rules.addresses($0, former) } }
            while share.hasRoom(for: tenant), let (listener, isEnd) = incident.takeListener() {
                // Closing messages are not sent by phone call.
                if isEnd, channel(of: listener, incident)?.type.medium == .call { continue }
                let next = message(isEnd ? .end : .alert, of: incident, for: listener, at: now)
                share.add(next.size, for: tenant)
                messages.append(next)
            }
            share.add(incident.size, for: tenant)  // The changed incident is stored too.
            let isOver =
                incident.closed != nil && incident.pendingListeners.isEmpty
                && incident.listeners.isEmpty
            incidents[incident.id] = isOver ? nil : incident
            if isOver {
                inhibitedAt[incident.id] = nil
                causeAwaited[incident.id] = nil
            }
            changed[incident.id] = tenant
        }
        return messages
    }

    /// The number of finished runs waiting for ``takeNotices(at:silences:offset:)``.
    package var noticeCount: Int { notices.count }

    /// Returns messages about runs finished since the last call, for policies that want every run.
    package mutating func takeNotices(
        at now: Instant,
        silences: [Silence],
        offset: Policy.ZoneOffset
    ) -> [Message] {
        exchange(&notices, with: []).flatMap { notice -> [Message] in
            guard !silences.contains(where: { $0.covers(notice, at: now) }) else { return [] }
            var seen: Set<MessageAddress> = []
            return (rules.policies[notice.topic.tenant] ?? [])
                .filter { $0.wantsNotice(notice, at: now, offset: offset) }
                .flatMap { policy in
                    rules.addresses(policy.levels[0], notice)
                        .map { Incident.Listener(address: $0, policy: policy.name, since: now) }
                }
                .filter { seen.insert($0.address).inserted }
                .map { message(.notice, of: notice, for: $0, at: now) }
        }
    }

    /// Returns the messages that report an acknowledgement to PagerDuty, once per incident.
    package mutating func takeAcknowledgements(_ silences: [Silence], at now: Instant) -> [Message]
    {
        silences.flatMap { silence -> [Message] in
            guard let incident = openIncident(silence.incident), !incident.isAcknowledged,
                silence.covers(incident, at: now),
                case let listeners = listeners(of: incident, at: .pagerduty), !listeners.isEmpty
            else { return [] }
            change(incident.topic) { $0.isAcknowledged = true }
            return listeners.map { message(.acknowledgement, of: incident, for: $0, at: now) }
        }
    }

    /// Returns the alerts to resend before Alertmanager expires them; they are not stored.
    package mutating func refreshes(at now: Instant) -> [Message] {
        guard rules.channels.values.contains(where: { $0.type == .alertmanager }) else { return [] }
        return open.values.sorted().flatMap { id -> [Message] in
            guard let incident = incidents[id] else { return [] }
            let listeners = self.listeners(of: incident, at: .alertmanager)
            guard let firstAlertedAt = listeners.first?.since else { return [] }
            let sinceLastSent = (refreshed[id] ?? firstAlertedAt).duration(to: now)
            let hasClockGoneBack = sinceLastSent < .zero
            guard sinceLastSent >= refreshInterval || hasClockGoneBack else { return [] }
            refreshed[id] = now
            return listeners.map { message(.refresh, of: incident, for: $0, at: now) }
        }
    }

    /// Makes the policy's next escalation level due at once, since `alert` failed to get through.
    ///
    /// Does nothing if the policy has sent a later alert for the incident.
    package mutating func handleRejected(_ alert: Message) {
        guard let incident = openIncident(alert.alert?.incident) else { return }
        for (name, progress) in incident.progress
        where alert.source == Self.source(name) && progress.notifiedAt == alert.created {
            change(incident.topic) { $0.progress[name]?.isExpedited = true }
        }
    }

    /// Handles a sent but unanswered `alert` by escalating and notifying its recipient again.
    package mutating func handleUnanswered(_ alert: Message, at now: Instant) {
        handleRejected(alert)
        guard let incident = openIncident(alert.alert?.incident),
            incident.resends < Self.resendLimit,
            let listener = incident.listeners.first(where: { $0.address == alert.address })
        else { return }
        change(incident.topic) { incident in
            incident.resends += 1
            incident.notifyAgain(listener, at: now)
        }
    }

    /// Handles an abandoned `alert`; an expired one is recreated if its incident is still open.
    package mutating func handleUndelivered(_ alert: Message, at now: Instant) {
        guard let id = alert.alert?.incident, var incident = incidents[id],
            let listener = incident.listeners.first(where: { $0.address == alert.address })
        else { return }
        // If the recipient's first alert was certainly not delivered, send no closing message.
        if listener.since == alert.created, !alert.mayBeSent {
            incident.listeners.removeAll { $0 == listener }
        }
        if alert.state == .expired, incident.closed == nil {
            incident.notifyAgain(listener, at: now)
        }
        incidents[id] = incident
        changed[id] = alert.tenant
    }

    private func openIncident(_ id: String?) -> Incident? {
        id.flatMap { incidents[$0] }.flatMap { $0.closed == nil ? $0 : nil }
    }

    private func channel(of listener: Incident.Listener, _ incident: Incident) -> Channel? {
        rules.channel(listener.address.channel, in: incident.topic.tenant)
    }

    private func listeners(of incident: Incident, at type: ChannelType) -> [Incident.Listener] {
        incident.listeners.filter { channel(of: $0, incident)?.type == type }
    }

    private enum Purpose { case alert, end, acknowledgement, refresh, notice }

    private static func source(_ policy: String) -> String { "policy/" + policy }

    private func message(
        _ purpose: Purpose,
        of incident: Incident,
        for listener: Incident.Listener,
        at now: Instant
    ) -> Message {
        let topic = incident.topic
        let channel = channel(of: listener, incident)
        let policy =
            rules.policies[topic.tenant]?.first { $0.name == listener.policy }?.spec
            ?? PolicySpec()
        let template = policy.template.flatMap {
            rules.template($0, in: topic.tenant, language: channel?.language)
        }
        let texts = AlertRenderer(language: channel?.language, origin: origin)
        let occasion =
            switch purpose {
            case .alert: "\(incident.rounds)"
            case .end: "recovered"
            case .acknowledgement, .refresh, .notice: "\(purpose)"
            }
        let alert = alert(purpose, of: incident)
        var message = Message(
            key: [incident.id, occasion],
            tenant: topic.tenant,
            to: listener.address,
            purpose == .end
                ? texts.closingDocument(of: incident, remaining: alert.remaining)
                : texts.document(of: incident, by: template, isNotice: purpose == .notice),
            at: purpose == .alert ? listener.since : now
        )
        message.alert = alert
        message.isRefresh = purpose == .refresh
        message.source = Self.source(listener.policy)
        message.job = topic.job?.name ?? ""
        message.run = incident[.run] ?? ""
        if [.chat, .mail].contains(channel?.type.medium) {
            message.due = message.created + policy.grouping
            message.showsOutput = purpose != .end && !message.run.isEmpty && policy.showsOutput
        }
        return message
    }

    /// The kind of the most significant open incident of `job`, excluding warnings.
    private func worstIncidentKind(of job: ObjectKey) -> Incident.Kind? {
        Incident.Kind.allCases.first { kind in
            guard kind.isOfJob, let incident = self[.init(kind, of: job)] else { return false }
            return !kind.isWarning && incident.isListed && incident.healthySince == nil
        }
    }

    private func alert(_ purpose: Purpose, of incident: Incident) -> Message.Alert {
        Message.Alert(
            incident: purpose == .notice ? "" : incident.id,
            kind: incident.topic.kind,
            subject: incident.topic.subject,
            isRecovery: purpose == .end,
            ending: purpose == .end ? incident.ending : nil,
            remaining: purpose == .end ? incident.topic.job.flatMap(worstIncidentKind) : nil,
            isUnstable: incident.isUnstable,
            isAcknowledgement: purpose == .acknowledgement,
            isWarning: incident.topic.kind.isWarning,
            since: incident.since,
            cluster: origin.cluster ?? "",
            owner: incident[.owner] ?? "",
            labels: incident.labels,
            overview: origin.overview(of: incident.topic.tenant) ?? ""
        )
    }
}

extension Incident {
    fileprivate mutating func notifyAgain(_ listener: Listener, at now: Instant) {
        rounds += 1
        pendingListeners.append(
            Listener(address: listener.address, policy: listener.policy, since: now)
        )
    }

    /// A sort key that puts closed incidents before open ones, regardless of their timestamps.
    fileprivate var order: (Int, Instant, String) { (closed == nil ? 1 : 0, since, id) }
}
