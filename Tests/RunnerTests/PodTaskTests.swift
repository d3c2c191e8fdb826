// What a Pod is made of, how its log is put together, and how a node lets go of it.

import LockLease
import RunnerFixtures
import Testing
import Vocabulary

@testable import Runner

@Suite struct `A Pod task` {
    private let task = PodTask(anyOf: "prod")

    @Test func `is gated and bounded, and gets its values verbatim`() throws {
        var task = task
        task.spec = [
            "containers": [["name": "a"], ["name": "b", "env": [["name": "A"], ["name": "B"]]]]
        ]
        task.container = "b"
        task.environment = ["A": "$(B)"]
        var order = RunOrder.order(.pod(task)) { $0.timeout = .milliseconds(1_500) }
        let spec = try #require(PodPlan(task, for: order).manifest?["spec"])
        let variables = spec.items("containers").map {
            // Only the test's own variables have names of one letter.
            $0.items("env").filter { $0.text("name").count == 1 }
        }
        // Only container b gets A, with `$` doubled so that Kubernetes does not expand it.
        #expect(variables == [[], [["name": "A", "value": "$$(B)"], ["name": "B"]]])
        // The timeout of 1.5 s is rounded up.
        #expect(spec["activeDeadlineSeconds"] == 2 && spec.items("schedulingGates").count == 1)
        // An order that adopts a Pod survives encoding, and creates no Pod.
        order.adoptedPod = "former"
        #expect(RunOrder(order.value)?.adoptedPod == "former")
        #expect(PodPlan(task, for: order).manifest == nil)
    }

    @Test(arguments: ["a", "shop/a._b", String(repeating: "a/", count: 60)])
    func `has a name that Kubernetes accepts`(job: String) {
        let run = RunID("01MAZPP32J48MQDVRKTZRMGHWQ")
        #expect(PodSite.isName(PodReference(site: task.site, job: job, run: run).name))
    }

    @Test(arguments: [
        RunMachine.Event.sessionLost(grace: nil), .shutdown(grace: .seconds(20)),
        .handOver, .startFailed("the disk is full"),
        .ended(.unreachable("away")),
    ])
    func `gets no signal when its node leaves`(event: RunMachine.Event) {
        var rules = RunMachine.Rules(JobSpec(task: .pod(task)))
        rules.isAdopted = true
        var machine = RunMachine(rules)
        let actions = [.granted, .started, event].flatMap {
            machine.handle($0, at: MonotonicInstant(sinceBoot: .zero))
        }
        // The run is given back for another node to adopt, and no `.end` action signals the Pod.
        let isReturned = if case .finish(.returned, _, _) = actions.last { true } else { false }
        #expect(isReturned && !actions.contains { if case .end = $0 { true } else { false } })
    }

    @Test(arguments: [true, false])
    func `is restarted only if its gate was never opened`(isOpened: Bool) {
        var machine = RunMachine(RunMachine.Rules(JobSpec(task: .pod(task))))
        machine.mayPodHaveStarted = isOpened
        let actions = machine.handle(
            .shutdown(grace: .zero),
            at: MonotonicInstant(sinceBoot: .zero)
        )
        #expect("\(actions)".contains(Reasons.endings.nodeLeftBeforePod().text) != isOpened)
        #expect(machine.hasNoPod != isOpened)
    }

    @Test(arguments: [RunMachine.Ending.vanished, .unreachable("away")])
    func `tells its node whether it is gone`(ending: RunMachine.Ending) {
        var machine = RunMachine(RunMachine.Rules(JobSpec(task: .pod(task))))
        machine.mayPodHaveStarted = true
        for event in [RunMachine.Event.granted, .started, .ended(ending)] {
            _ = machine.handle(event, at: MonotonicInstant(sinceBoot: .zero))
        }
        var report = RunReport(RunOrder.order(.pod(task)).grant, .lost, nil, .unexplained)
        report.hasNoPod = machine.hasNoPod
        #expect(RunReport(report.value)?.hasNoPod == (ending == .vanished))
    }

    @Test(arguments: [
        // The advice is given only if the job has retries and `node_loss` does not retry.
        (2, NodeLossPolicy.lost, true), (0, .lost, false), (2, .retry(limit: 1), false),
    ])
    func `explains unused retries when evicted`(
        retries: Int,
        policy: NodeLossPolicy,
        isExplained: Bool
    ) {
        var spec = JobSpec(task: .pod(task))
        spec.retries.limit = retries
        spec.nodeLoss = policy
        var machine = RunMachine(RunMachine.Rules(spec))
        let events: [RunMachine.Event] = [
            .granted, .started, .ended(.disrupted(nil, .relaying("evicted"))),
        ]
        let actions = events.flatMap { machine.handle($0, at: MonotonicInstant(sinceBoot: .zero)) }
        #expect("\(actions)".contains("set node_loss: retry(") == isExplained)
    }

    @Test func `reads the modes of files as kubectl does`() {
        var task = task
        task.spec = task.spec.with(["volumes": [["secret": ["defaultMode": "0400"]]]])
        let manifest = PodPlan(task, for: .order(.pod(task))).manifest
        // The mode is read as an octal number.
        #expect(manifest?.text(at: "spec.volumes.0.secret.defaultMode") == "256")
    }

    @Test func `forbids autoscalers to evict it, unless the job allows that`() {
        let (autoscaler, karpenter) = (
            "cluster-autoscaler.kubernetes.io/safe-to-evict", "karpenter.sh/do-not-disrupt"
        )
        func evictionAnnotations(given own: [String: String]) -> [Value?] {
            var task = task
            task.annotations = own
            let manifest = PodPlan(task, for: .order(.pod(task))).manifest
            return [autoscaler, karpenter].map { manifest?["metadata"]?["annotations"]?[$0] }
        }
        #expect(evictionAnnotations(given: [:]) == ["false", "true"])
        #expect(
            evictionAnnotations(given: [autoscaler: "true", karpenter: "false"]) == [
                "true", "false",
            ]
        )
    }

    @Test func `stores its success codes and time limits in the Pod's manifest`() throws {
        var task = PodTask(anyOf: PodSite.defaultName)
        task.successCodes = [3]
        task.startWithin = .seconds(7_200)
        var kept = task
        kept.keepFailed = .seconds(60)
        let pod = PodState(try #require(PodPlan(kept, for: .order(.pod(kept))).manifest))
        // `keepFailed` has an annotation of its own, so the stored terms equal `task`, not `kept`.
        #expect(pod.terms == task && pod.keepFailed == .seconds(60) && pod.droppedPartsNote == nil)
    }

    @Test func `finds its container after a webhook has dropped its marks`() throws {
        var task = task
        task.spec = ["containers": [["name": "a"], ["name": "b"]]]
        task.container = "b"
        let manifest = try #require(PodPlan(task, for: .order(.pod(task))).manifest)
        let pod = PodState(manifest.with(["metadata": [:]]))
        #expect(pod.container == "b")
        #expect(pod.droppedPartsNote?.contains("finalizer, labels, annotations") == true)
    }

    @Test(arguments: [
        // An eviction is no skip, even with a skip code. Work that exited with 0 is not retried.
        (RunMachine.Ending.disrupted(.code(143), .relaying("evicted")), RunState.lost, false),
        (.unread(.code(0), "away"), .failed, true), (.unread(.code(1), "away"), .failed, false),
    ])
    func `repeats only unfinished work`(ending: RunMachine.Ending, state: RunState, isFinal: Bool) {
        var task = task
        task.skipCodes = [143]
        var machine = RunMachine(RunMachine.Rules(JobSpec(task: .pod(task))))
        let actions = [RunMachine.Event.granted, .started, .ended(ending)].flatMap {
            machine.handle($0, at: MonotonicInstant(sinceBoot: .zero))
        }
        let found: RunState? =
            if case .finish(let found, _, _) = actions.last { found } else { nil }
        #expect(found == state && machine.forbidsRetry == isFinal)
        // Only the evicted run leaves no Pod that another node could take over.
        #expect(machine.hasNoPod == (state == .lost))
    }

    @Test(arguments: [
        RunMachine.Ending.unread(.code(9), "away"), .unread(.code(0), "away"),
        .overdue(.code(143), .seconds(5)),
    ])
    func `says once that its log is unread, whatever its outcome`(ending: RunMachine.Ending) {
        var task = task
        task.skipCodes = [9]
        var machine = RunMachine(RunMachine.Rules(JobSpec(task: .pod(task))))
        machine.podLogError = "away"
        let actions = [RunMachine.Event.granted, .started, .ended(ending)].flatMap {
            machine.handle($0, at: MonotonicInstant(sinceBoot: .zero))
        }
        let reason: Reason? =
            if case .finish(_, _, let end) = actions.last { end.reason } else { nil }
        let codes = reason?.codes ?? []
        #expect(codes.filter { $0 == Reasons.endings.podLogUnread.code }.count == 1)
    }

    @Test func `is refused with the advice of the rule's owner`() throws {
        let rule = try HostRuleReader.read("advice ask the database team", path: "r")
        let refusal = #expect(throws: HostDeniedError.self) {
            try rule.narrowed(to: "a").permit(task.site)
        }
        #expect(refusal?.description.hasSuffix("prod/default: ask the database team") == true)
    }

    @Test func `is allowed in its tenant's namespaces only`() throws {
        let lines = "tenant a namespace prod/default"
        let rule = try HostRuleReader.read("cluster prod https://k /a /t\n" + lines, path: "r")
        #expect(rule.allows(task.site, to: "a") && !rule.allows(task.site, to: "b"))
        // The rule causes no warning about isolation; the closure says that nobody reads the key.
        #expect(rule.gaps(among: [], on: RunnerHost(), taskUser: "task") { _ in false } == [])
        // The first rule names a cluster that it does not define, and the second lacks HTTPS.
        for text in [lines, "cluster prod http://k /a /t"] {
            #expect(throws: HostRuleError.self) { try HostRuleReader.read(text, path: "r") }
        }
    }
}

@Suite struct `The log of a Pod` {
    /// Three lines share each time.
    private func line(_ number: Int) -> String {
        "2027-01-01T00:00:00.\(100_000_000 + number / 3)Z \(number)\n"
    }

    /// Joins the pieces, with `|` for each gap.
    private func text(of pieces: [PodLog.Piece]) -> String {
        pieces.map {
            if case .text(let bytes) = $0 { String(decoding: bytes, as: UTF8.self) } else { "|" }
        }.joined()
    }

    @Test(arguments: 1...5 as ClosedRange<UInt64>)
    func `has each line once, wherever its stream is interrupted`(seed: UInt64) {
        var chance = SeededGenerator(seed: seed)
        let file = Array((0..<2_500).map(line).joined().utf8.dropLast())
        var log = PodLog()
        var pieces: [PodLog.Piece] = []
        // Four streams are cut at random, and two more deliver the whole log.
        let cutLengths = (1...4).map { _ in Int.random(in: 0..<file.count, using: &chance) }
        for length in cutLengths + [file.count, file.count] {
            let middle = Int.random(in: 0...length, using: &chance)
            _ = log.begin()
            pieces += log.append(Array(file[..<middle]))
            pieces += log.append(Array(file[middle..<length]))
        }
        #expect(text(of: pieces + log.end()) == (0..<2_500).map { "\($0)" }.joined(separator: "\n"))
    }

    /// `second` has the lines of the second read, which shows a gap unless it repeats line 0.
    @Test(arguments: [([9], "0\n|9\n"), ([], "0\n|"), ([0, 9], "0\n9\n")])
    func `says where lines may be missing`(second: [Int], expected: String) {
        var log = PodLog()
        let first = log.append(Array(line(0).utf8))
        #expect(log.begin() == "2027-01-01T00:00:00.100000000Z")
        let rest = log.append(Array(second.map(line).joined().utf8))
        #expect(text(of: first + rest + log.end()) == expected)
    }

    @Test func `says that a very long line was cut`() {
        var log = PodLog()
        // The first read ends inside a line of over 1 MiB, part of which is already passed on.
        _ = log.append(line(0).utf8.dropLast() + [UInt8](repeating: 0x2E, count: 1 << 20))
        _ = log.begin()
        #expect(log.append(Array(line(0).utf8)) == [.gap])
    }

    @Test func `does not mistake the kubelet's messages for output`() {
        var log = PodLog()
        let pieces = log.append(Array("unable to retrieve container logs".utf8)) + log.end()
        #expect(pieces == [] && log.kubeletError == "unable to retrieve container logs")
    }
}
