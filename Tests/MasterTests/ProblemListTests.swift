import Documents
import Fields
import Gossip
import LockLease
import MemberAPI
import Membership
import Messages
import Operations
import RotaCLI
import Synchronization
import TestSupport
import Testing
import Vocabulary

@testable import Master

/// Guards against two answers to the question of what is wrong.
@Suite struct `The unified list of problems` {
    /// After this many checks without a working node, `NodeWatch` reports an outage.
    private let checksUntilOutage = 15

    private func store(_ incident: Incident, _ cli: TestCLI) async throws {
        let key = MessageKeys.incidents + incident.id
        try await Ledger(cli.cluster.store).post([.put(key, JSON.bytes(incident.value))])
    }

    /// The listed incidents, each as its kind and its subject.
    private func kinds(_ cli: TestCLI, _ options: String = "") async -> [String] {
        await cli.done("incident list -o json \(options)").document.items("items")
            .map { $0.text("kind") + " " + $0.text("subject") }.sorted()
    }

    @Test func `shows a failure without policy or notifier, and who acknowledged`() async throws {
        try await TestCLI.with { cli in
            try await cli.cluster.makeJob("etl")
            try await cli.makeRuns(1, of: "etl", ending: .failed)
            #expect(await kinds(cli) == ["failed etl"])
            await cli.done("incident ack etl")
            #expect(await cli.done("status").output.contains(/– etl .* \(acknowledged by \S+\)/))
            let item = try await cli.cluster.ask("GET", "/v1/attention").document.items("items")
                .first
            #expect(item?["silence"]?["incident"] == item?["incident"] && item?["last"] != nil)
        }
    }

    @Test func `has a tenant column only when it covers all tenants`() async throws {
        try await TestCLI.with { cli in
            await cli.done("job add pay --shell true --tenant shop")
            try await store(
                Incident(.init(.failed, "pay", in: "shop"), since: .epoch, reason: "exit 9"),
                cli
            )
            #expect(await cli.done("incident list --tenant '*'").output.contains(/\sshop .* pay\s/))
            #expect(await !cli.done("incident list --tenant shop").output.contains("TENANT"))
        }
    }

    @Test func `has no failure that another attempt follows`() async throws {
        try await TestCLI.with { cli in
            try await cli.cluster.makeJob(
                "etl",
                ["shell": "false", "schedule": "@daily", "retries": 1]
            )
            try await cli.makeRuns(1, of: "etl", ending: .failed)
            #expect(await !kinds(cli).contains("failed etl"))
            // Cancelling the waiting retry makes the failure final.
            await cli.done("job cancel etl")
            #expect(await kinds(cli) == ["failed etl"])
        }
    }

    @Test func `omits a recovered or deleted job before the notifier has noticed`() async throws {
        try await TestCLI.with { cli in
            for name in ["mended", "deleted", "still"] {
                try await cli.cluster.makeJob(name)
                try await cli.openIncident(.failed, of: name, since: Instant(unixSeconds: 1_000))
            }
            try await cli.makeRuns(1, of: "mended", ending: .succeeded)
            // A killed run is no recovery.
            try await cli.makeRuns(1, of: "still", ending: .killed)
            await cli.done("job rm deleted --yes")
            #expect(await kinds(cli) == ["failed still"])
        }
    }

    @Test func `shows a job once, under its most important problem`() async throws {
        try await TestCLI.with { cli in
            try await cli.cluster.makeJob("etl")
            for kind in [Incident.Kind.late, .failed, .tooLong] {
                try await cli.openIncident(
                    kind,
                    of: "etl",
                    since: cli.cluster.master.context.clock.now
                )
            }
            let status = await cli.done("status").output
            #expect(
                status.contains("1 needs attention") && status.contains("(also too-long, late)")
            )
            #expect(try await cli.cluster.ask("GET", "/v1/attention").document["total"] == 1)
            #expect(await kinds(cli).count == 3)
            let rows = await cli.done("incident list").output.split(separator: "\n").dropFirst()
            #expect(
                rows.count == 1 && rows.allSatisfy { $0.contains(/failed +etl .* late, too-long/) }
            )
            #expect(await cli.done("incident list --filter kind:late").output.contains("etl"))

            // The row begins with the 14-character id of the `failed` incident. Once that is
            // acknowledged, the job is listed under the next problem, `too-long`.
            await cli.done("incident ack \(try #require(rows.first).prefix(14))")
            #expect(await cli.done("status").output.contains(/! etl .*\(also late, failed\)/))
        }
    }

    @Test func `links a problem to the incident that caused it`() async throws {
        try await TestCLI.with { cli in
            try await cli.cluster.makeJob("etl")
            let now = cli.cluster.master.context.clock.now
            let node = Incident(.init(.nodeDown, "n9", in: "default"), since: now, reason: "")
            var lost = Incident(.init(.lost, "etl", in: "default"), since: now, reason: "")
            lost.cause = node.topic
            for incident in [node, lost] { try await store(incident, cli) }
            #expect(await cli.done("incident show etl").output.contains("incident/\(node.id)"))
        }
    }

    @Test func `has an approval that waits`() async throws {
        try await TestCLI.with { cli in
            try await cli.cluster.makeJob("gate", ["approval": [:], "schedule": "@daily"])
            let run = try await cli.makeRuns(1, of: "gate", ending: nil)[0]
            #expect(await cli.done("status").output.contains("rota run approve \(run)"))
        }
    }

    @Test func `shows other tenants to the cluster's admin, and to nobody else`() async throws {
        try await TestCLI.with { cli in
            await cli.done("job add pay --shell true --tenant shop")
            try await store(
                Incident(.init(.failed, "pay", in: "shop"), since: .epoch, reason: "exit 1"),
                cli
            )
            let own = await cli.done("status").output
            #expect(!own.contains("all is well") && own.contains("rota status --tenant shop"))
            let all = await cli.done("status --tenant *").output
            #expect(all.contains("shop: pay") && all.contains("rota --tenant shop why pay"))
            #expect(await kinds(cli, "--tenant *") == ["failed pay"])

            let token = try await cli.cluster.token(tenant: "default", role: .admin)
            for line in ["status -o json", "status --tenant *", "incident list --tenant *"] {
                cli.state.withLock { $0.input = Array(token.utf8) }
                let outcome = await cli.rota("\(line) --token-file -")
                #expect(!(outcome.output + outcome.errors).contains("shop"), "\(line)")
            }
        }
    }

    @Test func `shows a dead node to every tenant, even after gossip forgets it`() async throws {
        try await TestCLI.with { cli in
            await cli.done("job add pay --shell true --tenant shop")
            let reason = Reasons.incidents.memberFailed().text
            try await store(
                Incident(.init(.nodeDown, "n9", in: "default"), since: .epoch, reason: reason),
                cli
            )
            for tenant in ["default", "shop", "*"] {
                #expect(await kinds(cli, "--tenant \(tenant)") == ["node-down n9"], "\(tenant)")
            }
        }
    }

    @Test func `reports that no node is alive, after a grace period for a restart`()
        async throws
    {
        try await TestCLI.with { cli in
            let watch = cli.cluster.master.context.nodeWatch
            #expect(await kinds(cli) == [])
            for _ in 0..<checksUntilOutage { watch.record([], at: .epoch) }
            #expect(await cli.done("status").output.contains("no node is alive"))
            let shown = await cli.done("incident list -o json").document.items("items")
            #expect(shown.map { $0["since"]?.instant } == [watch.outageStart])

            // The outage can be acknowledged although no notifier has stored an incident.
            await cli.done("incident ack \(try #require(shown.first).text("id"))")
            #expect(await cli.done("status").output.contains("acknowledged by"))
            let standing = MemberVersion(bootEpoch: 1, incarnation: 0, state: .alive)
            let node = Member(
                name: NodeName("n1"),
                role: .node,
                address: PeerAddress(""),
                version: standing
            )
            // The outage ends, and a new one begins, which nobody has acknowledged.
            watch.record([node], at: .epoch)
            for _ in 0..<checksUntilOutage {
                watch.record([], at: Instant(unixSeconds: 4_000_000_000))
            }
            #expect(await !cli.done("status").output.contains("acknowledged by"))
            // The id does not depend on the start, which masters may see at different times.
            let later = await cli.done("incident list -o json").document.items("items")
            #expect(later.map { $0["id"] } == shown.map { $0["id"] })
        }
    }

    @Test func `reports that no runner responds, without needing a notifier`() async throws {
        try await TestCLI.with { cli in
            let node = try await cli.cluster.openMember("n1")
            await node.join()
            await node.gossip.setFlags(.runnerUnresponsive)
            try await requireEventually { await kinds(cli) == ["runner-silent n1"] }
            let parts = cli.cluster.master.context
            for _ in 0..<checksUntilOutage {
                parts.nodeWatch.record(parts.gossip.members, at: .epoch)
            }
            #expect(await cli.done("status").output.contains("no job can start: no node's runner"))
            await node.gossip.leave()
        }
    }

    @Test func `reports a store problem once every node has lost its session`() async throws {
        try await TestCLI.with { cli in
            let nodes = [
                try await cli.cluster.openMember("n1"), try await cli.cluster.openMember("n2"),
            ]
            for node in nodes { await node.join() }
            // One lost session is that node's problem; when both are lost, the store is blamed.
            for (node, listed) in zip(nodes, ["session-lost n1", "store-trouble store"]) {
                await node.gossip.setFlags(.sessionLost)
                try await requireEventually { await kinds(cli) == [listed] }
            }
            for node in nodes { await node.gossip.leave() }
        }
    }

    @Test func `reports that every node is drained`() async throws {
        try await TestCLI.with { cli in
            let node = try await cli.cluster.openMember("n1")
            await node.join()
            await node.gossip.setFlags(.draining)
            try await requireEventually {
                await cli.done("status").output.contains("every node is drained")
            }
            await node.gossip.leave()
        }
    }

    @Test func `has a node whose ends are late`() async throws {
        try await TestCLI.with { cli in
            let node = try await cli.cluster.openMember("n1")
            await node.join()
            await node.gossip.setFlags(.resultsDelayed)
            try await requireEventually { await kinds(cli).contains("ends-late n1") }
            await node.gossip.leave()
        }
    }

    @Test func `is covered by the default policy, and a narrower policy gets a suggested update`()
        async throws
    {
        try await TestCLI.with { cli in
            func kinds() async -> Value? {
                await cli.done("policy show ops -o json").document["spec"]?["when"]
            }
            await cli.done("channel add ops --type slack --url http://127.0.0.1:9/hook --yes")
            let standard = await kinds()
            #expect(standard?.array?.contains("store-trouble") == true)
            #expect(await cli.done("policy list").errors == "")
            // Narrow `ops` to the default policy of release 0.2.0. `team` covers no store problems.
            await cli.done("policy set ops when=failed,lost,not-started")
            await cli.done("policy add team channel=ops when=failed,node-down")
            #expect(await cli.rota("doctor").output.contains("no policy alerts on store problems"))
            // The warning ends with a command that updates the policy; run it without its newline.
            let offer = try #require(
                await cli.done("policy list").errors.split(separator: "  rota ").last
            )
            await cli.done(String(offer.dropLast()))
            #expect(await kinds() == standard)
            #expect(await !cli.rota("doctor").output.contains("no policy"))
        }
    }

    @Test func `shows a failing channel, as do doctor and channel list`()
        async throws
    {
        try await TestCLI.with { cli in
            await cli.done("channel add ops --type slack --url http://127.0.0.1:9/hook --yes")
            let reason = Reasons.incidents.channelFails("ops", "404").text
            let topic = Incident.Topic(.channelTrouble, "ops", in: "default")
            try await store(Incident(topic, since: .epoch, reason: reason), cli)
            #expect(await cli.done("channel list").errors.contains(reason))
            let items = try await cli.cluster.ask("GET", "/v1/attention").document.items("items")
            #expect(items.compactMap { $0["channel"]?.string } == ["ops"])
            for command in ["status", "doctor"] {
                #expect(await cli.rota(command).output.contains(reason), "\(command)")
            }
        }
    }

    @Test func `cannot be cleared by starting a ping job manually`() async throws {
        try await TestCLI.with { cli in
            try await cli.cluster.makeJob("nas", ["ping": ["period": "1h"]])
            let outcome = await cli.rota("job run nas")
            #expect(
                outcome.code == .conflict && outcome.errors.contains("cannot be started manually")
            )
        }
    }

    @Test func `learns of an unanswered alert through the notifier's inbox`() async throws {
        try await TestCLI.with { cli in
            let log = cli.cluster.master.context.operations.messageLog
            var alert = Message(
                key: [],
                tenant: "default",
                to: .init(channel: "phone", recipient: "+1"),
                .init(),
                at: cli.cluster.master.context.clock.now
            )
            alert.alert = Message.Alert(lenient: ["incident": "i", "kind": "failed"])
            try await Ledger(cli.cluster.store).post(MessageKeys.writes(adding: alert, keep: nil))
            // Only the receipt of an unanswered call leaves an entry in the inbox.
            for (status, ids) in [("completed", []), ("no-answer", [alert.id])] {
                try await log.record(receipt: status, of: alert.id, at: .epoch)
                let inbox = try await cli.cluster.store.ledger(under: MessageKeys.inbox)
                let names = inbox.map { String($0.key.dropFirst(MessageKeys.inbox.count)) }
                #expect(names.compactMap(MessageKeys.unanswered) == ids)
            }
        }
    }
}
