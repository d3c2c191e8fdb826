// What is wrong with the members and the cluster, as a master sees it at this moment.

internal import API
internal import Verdicts
internal import Gossip
internal import Manifests
internal import MemberAPI
internal import Messages
internal import Operations
internal import Vocabulary

/// The problems that concern every tenant.
struct ClusterIncidents {
    let master: MasterContext
    /// The tenant to report for; `nil` for all tenants.
    let tenant: String?

    /// Lists the problems of members, restores, alert delivery and the store.
    ///
    /// If every live node has lost its session, one entry about the store
    /// replaces the problems that follow from that.
    func entries() async throws -> [CurrentIncidents.Entry] {
        var entries = await members()
        if let incident = master.nodeWatch.outageReason {
            let view = AttentionView(.member, incident, hint: "rota node list")
            let start = master.nodeWatch.outageStart
            entries.append(entry(.nodeDown, Incident.nodesSubject, view, since: start))
        }
        if let restore = try await master.editor.restoreProblem() {
            let view = AttentionView(.restore, restore.reason, hint: restore.hint)
            entries.append(entry(.restore, "restore", view))
        }
        for (owner, reason) in try await master.operations.backups.droppedWork()
        where tenant.isNil(or: owner) {
            let subject = DroppedWork.topic(in: owner).subject
            let view = AttentionView(.restore, reason, hint: "rota incident ack \(subject)")
            entries.append(entry(.restore, subject, view, of: owner))
        }
        if let hold = try await master.replica.hold() {
            let reason = Reasons.health.onHold(hold.since, hold.author, hold.reason)
            let view = AttentionView(.hold, reason, hint: "rota cluster release")
            entries.append(entry(.hold, "hold", view, since: hold.since))
        }
        // When no node works, the missing notifier needs no entry of its own.
        for incident in try await master.notifierIncidents(of: tenant)
        where incident.tenant != nil || master.nodeWatch.outageReason == nil {
            let view = AttentionView(.messages, incident.what, hint: incident.hint)
            let subject = incident.tenant ?? Incident.notifierSubject
            entries.append(entry(.notifierTrouble, subject, view, of: incident.tenant))
        }
        let nodes = master.members.aliveNodes
        if !nodes.isEmpty, nodes.allSatisfy({ $0.flags[.draining] }) {
            let view = AttentionView(.member, Reasons.health.allDrained(), hint: "rota node list")
            entries.append(entry(.memberTrouble, Incident.nodesSubject, view))
        }
        guard !nodes.isEmpty, nodes.allSatisfy({ $0.flags[.sessionLost] }) else { return entries }
        // The store cannot record its own failure, which is the cause of these incidents.
        let effects: [Incident.Kind] = [.sessionLost, .endsLate, .notifierTrouble]
        let view = AttentionView(.store, Reasons.health.noSessions(), hint: "rota doctor")
        return [entry(.storeTrouble, Incident.storeSubject, view)]
            + entries.filter { !effects.contains($0.incident.topic.kind) }
    }

    /// An entry for each problem of each member.
    private func members() async -> [CurrentIncidents.Entry] {
        let snapshot = await MemberSnapshot(master)
        return await master.listedMembers().flatMap { member in
            (member.failures + snapshot.mismatches(of: member).map { (.memberTrouble, $0) }).map {
                entry($0.kind, member.name.text, AttentionView($0.reason, of: member))
            }
        }
    }

    private func entry(
        _ kind: Incident.Kind,
        _ subject: String,
        _ view: AttentionView,
        of owner: String? = nil,
        since start: Instant? = nil
    ) -> CurrentIncidents.Entry {
        let topic = Incident.Topic(kind, subject, in: owner ?? tenant ?? Tenancy.standard)
        return CurrentIncidents.Entry(topic, view, since: start ?? master.clock.now)
    }
}

extension AttentionView {
    fileprivate init(_ incident: Reason, of member: Member) {
        self.init(.member, incident, hint: "rota doctor")
        self.member = member.name
        memberState = OpenEnum(member.state)
    }
}

extension MasterContext {
    /// The problems that block alerts and messages for `tenant`, or for any tenant if it is `nil`.
    func notifierIncidents(of tenant: String?) async throws -> [NotifierIncident] {
        guard try await replica.hold() == nil else { return [] }
        return try await operations.messages.notifierIncidents(
            of: tenant,
            nodesSince: nodeWatch.aliveSince
        )
    }
}
