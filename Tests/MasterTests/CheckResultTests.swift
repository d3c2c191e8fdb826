import API
import Gossip
import MemberAPI
import Synchronization
import LockLease
import Testing
import Vocabulary

@testable import Master

@Suite struct `The doctor` {
    private func node(
        _ name: String,
        _ state: MemberState = .alive,
        release: String = rotaVersion
    ) -> Member {
        Member(
            name: NodeName(name),
            role: .node,
            address: PeerAddress("10.0.0.1:8473"),
            version: MemberVersion(bootEpoch: 1, incarnation: 0, state: state),
            release: release,
            zoneData: "2026a"
        )
    }

    private func troubles(_ findings: [CheckResult]) -> [String] {
        findings.filter { $0.status != .ok }.map { "\($0.status.rawValue) \($0.check)" }
    }

    @Test func `counts an old member that is down as lacking secrets, but not apply sets`() {
        let members = [
            node("a"), node("b", .failed, release: "0.2.0"), node("c", .left, release: "0.2.0"),
        ]
        // A member that is down counts only if the feature makes stored data unreadable to it.
        #expect(members.lacking(.storedSecrets).map(\.name.text) == ["b", "c"])
        #expect(members.lacking(.applySets).isEmpty)
    }

    @Test func `names an old member that has joined a list with secrets`() async throws {
        try await TestCLI.with { cli in
            func troubles(of member: Member) async -> [String] {
                await MemberSnapshot(cli.cluster.master.context).incidents(of: member).map(\.code)
            }
            let old = node("b", release: "0.2.0")
            #expect(await !troubles(of: old).contains("cannot-read-list"))
            cli.state.withLock { $0.input = Array("a".utf8) }  // This is the secret's value.
            await cli.done("secret set db")
            #expect(await troubles(of: old).contains("cannot-read-list"))
            #expect(await !troubles(of: node("a")).contains("cannot-read-list"))
        }
    }

    @Test func `names an old member that has joined a store with large timers`() async throws {
        try await TimerCLI.with { timers async throws in
            let old = node("b", release: "0.3.0")
            let key = ObjectKey(tenant: "default", kind: .job, name: "order")
            let job = try #require(try await timers.cluster.store.object(key)).uid
            // The largest payload of an ordinary timer, and the smallest of a large one.
            for size in [65_536, 65_537] {
                let plan = TimerPlan(
                    due: .epoch,
                    data: TimerData(payload: String(repeating: "x", count: size))
                )
                let timer = TimerRecord(TimerID(TimerKey("\(size)"), of: job), plan, at: .epoch)
                _ = try await timers.cluster.store.timers(
                    TimerOrder(.restore([timer]), of: job),
                    posting: []
                )
                let snapshot = await MemberSnapshot(timers.cluster.master.context, members: [old])
                let codes = snapshot.incidents(of: old).map(\.code)
                #expect(codes.contains("cannot-read-timers") == timer.isLarge)
            }
        }
    }

    @Test func `checks versions and reachability of the members that have not left`() {
        #expect(
            troubles(
                FleetChecks.of([node("a"), node("b", .left, release: "0.1.0")], liveNodes: [])
            )
                == []
        )
        #expect(
            troubles(FleetChecks.of([node("a"), node("b", release: "0.1.0")], liveNodes: [])) == [
                "WARN versions"
            ]
        )
        // Node b is alive in the store, but unknown to gossip.
        #expect(troubles(FleetChecks.of([node("a")], liveNodes: [NodeName("b")])) == ["FAIL ports"])
        #expect(troubles(FleetChecks.of([], liveNodes: [])) == ["FAIL members"])
    }

    @Test func `compares builds only within one release and architecture`() {
        let members = [node("a"), node("b"), node("packaged"), node("old", release: "0.1.0")]
        func findings(ofB build: String) -> [String] {
            let builds = ["a": "x86_64.aa", "b": build, "old": "x86_64.cc"]
            let named = Dictionary(uniqueKeysWithValues: builds.map { (NodeName($0), $1) })
            return FleetChecks.of(builds: named, among: members).map(\.detail)
        }
        #expect(findings(ofB: "x86_64.bb") == ["build x86_64.aa on a; x86_64.bb on b"])
        #expect(findings(ofB: "x86_64.aa").isEmpty && findings(ofB: "aarch64.bb").isEmpty)
    }

    @Test func `judges a member's clock and list`() {
        func judge(_ milliseconds: Int, lag: Int64?) -> [String] {
            troubles(FleetChecks.of(node("a"), clockOffset: .milliseconds(milliseconds), lag: lag))
        }
        // A clock may be off by 250 ms, and a job list may lag by 10 revisions.
        #expect(judge(250, lag: 10) == [])
        #expect(judge(-251, lag: 11) == ["WARN replica", "WARN clock"])
        // A lag of `nil` means that the list has diverged. A clock that is this far off fails.
        #expect(judge(1_001, lag: nil) == ["WARN replica", "FAIL clock"])
    }

    @Test func `judges a host's disk and time zone data`() {
        // Below 5 GiB is a warning, and below the reserve of 64 MiB is a failure.
        let free: [Int64] = [6 << 30, 4 << 30, 60 << 20]
        #expect(
            free.map { CheckResult.disk("/", free: $0, of: 1 << 40).status } == [.ok, .warn, .fail]
        )
        // Time zone data from before last year gets a warning.
        let in2027 = Instant(unixSeconds: 1_800_000_000)
        #expect(
            ["2026a", "2025c"].map { CheckResult.zoneData($0, lacking: nil, at: in2027).status }
                == [
                    .ok, .warn,
                ]
        )
        #expect(CheckResult.zoneData("2027a", lacking: "Asia/Shanghai", at: in2027).status == .fail)
    }
}
