// The rules of Pods, against what Kubernetes 1.34 has said in `Tests/Python/tools/pods.py`.

import Documents
import Platform
import TestSupport
import Testing
import Vocabulary

@testable import Runner

/// A machine with all that it has asked and done.
private struct Transcript {
    var machine: PodMachine
    var now = MonotonicInstant(sinceBoot: .zero)
    var calls: [PodMachine.Call] = []
    var ending: RunMachine.Ending?
    var followed: [String] = []
    var waits: [String] = []
    var reasonForLeaving: String?

    init(isAdopted: Bool = false, startWithin: Duration = .seconds(20)) {
        var task = PodTask()
        task.startWithin = startWithin
        machine = PodMachine(task, isAdopted: isAdopted, seed: 1, at: now)
    }

    var failure: String { if case .failed(let why) = ending { why.text } else { "" } }

    /// Lets `seconds` pass, and answers the machine's current call, unless the run is over.
    mutating func respond(_ answer: PodResponse, after seconds: Int = 0) {
        guard ending == nil, reasonForLeaving == nil else { return }
        let call = machine.call
        calls.append(call)
        now = now.advanced(by: .seconds(seconds))
        let actions = machine.handle(answer, to: call, at: now)
        for action in actions + machine.handle(log: .complete, at: now) {
            if case .end(let end) = action { ending = end }
            if case .wait(let words) = action { waits.append(words ?? "") }
            if case .leave(let why) = action { reasonForLeaving = why }
            if case .follow(let container, _) = action { followed.append(container) }
        }
    }

    mutating func respondWithEach(_ pods: some Sequence<Value>) {
        for pod in pods { respond(.done(pod)) }
    }
}

/// Returns the recorded states of one Pod, one after each of its changes.
///
/// In "good" and "killed", the Pod is gated at index 0, released at 1, scheduled at 2, waiting for
/// its container at 3, and started at 4.
private func recorded(_ name: String) throws -> [Value] {
    let path = Repository.path("Tests/RunnerTests/Recorded/\(name).jsonl")
    return try FileStore.read(path).split(separator: 0x0A).map { try JSON.parse(Array($0)) }
}

@Suite struct `The life of a Pod` {
    private static func failed(_ why: String) -> Reason { Reasons.endings.podFailed(why) }

    private static let ends: [(String, RunMachine.Ending)] = [
        ("good", .exit(.code(0))), ("bad", .exit(.code(3))), ("sidecar", .exit(.code(0))),
        ("slow", .overdue(.code(0), .seconds(15))),
        ("greedy", .limited(.code(137), failed("OOMKilled"))),
        ("deleted", .limited(.code(0), failed("it was deleted"))),
        ("unprepared", .failed(failed("the init container first ended with exit 4"))),
    ]

    @Test(arguments: ends)
    func `ends the same, whenever another node takes over`(
        name: String,
        end: RunMachine.Ending
    ) throws {
        let pods = try recorded(name)
        var first = Transcript()
        first.respondWithEach(pods)
        // The log that is followed is that of "main", or of the init container that failed.
        #expect(first.ending == end && first.followed == [name == "unprepared" ? "first" : "main"])
        #expect(
            first.calls.filter { $0 != .read } == [
                .create, .openGate(uid: PodState(pods[0]).uid, index: 0),
            ]
        )
        // Another node adopts the Pod at each state that the first node has seen.
        for start in first.calls.indices {
            var adopter = Transcript(isAdopted: true)
            adopter.respondWithEach(pods[start...])
            #expect(adopter.ending == end && !adopter.calls.contains(.create))
        }
    }

    @Test func `names a program that its image lacks`() throws {
        var run = Transcript()
        run.respondWithEach(try recorded("no-program"))
        #expect(String(describing: run.ending).contains("StartError"))
    }

    @Test(arguments: [
        ("no-image", "ErrImageNeverPull"), ("no-secret", "not found"),
        ("no-room", "Insufficient cpu"),
    ])
    func `fails with the reason if it cannot start in time`(name: String, words: String) throws {
        let pods = try recorded(name)
        let waiting = pods.prefix { !PodState($0).isDeleted }
        var run = Transcript()
        run.respondWithEach(waiting)
        #expect(run.machine.call == .read)
        // `startWithin` passes. The machine then reads once more before it deletes the Pod.
        run.respond(.done(try #require(waiting.last)), after: 20)
        run.respondWithEach(waiting.suffix(1))
        #expect(run.machine.call == .delete(uid: PodState(pods[0]).uid))
        #expect(run.ending == nil)
        run.respondWithEach(pods[waiting.endIndex...])
        #expect(run.failure.contains("within 20s") && run.failure.contains(words))
    }

    @Test func `is killed when its container has ended, and no sooner`() throws {
        let pods = try recorded("killed")
        let before = pods.prefix { PodState($0).deadline == nil }
        let uid = PodState(pods[0]).uid
        var run = Transcript()
        run.respondWithEach(before)
        run.machine.isKilled = true
        run.respond(.unanswered("away"), after: 59)
        run.respondWithEach(pods[(before.endIndex - 1)...before.endIndex])
        // After a failed expiry, the machine reads the Pod again and tries a deletion instead.
        #expect(run.calls.suffix(3) == [.expire(uid: uid), .read, .delete(uid: uid)])
        run.machine.grace = .seconds(9)
        #expect(run.ending == nil && run.machine.call == .delete(uid: uid, grace: .seconds(9)))
        run.respondWithEach(pods[before.endIndex...])
        // An expiry sets the Pod's deadline to one second.
        #expect(run.ending == .overdue(.code(137), .seconds(1)))
    }

    @Test func `is deleted if a kill may not change its deadline`() throws {
        let running = try #require(try recorded("killed").last { PodState($0).deadline == nil })
        var run = Transcript()
        run.machine.isKilled = true
        // Each round is a read and a refused attempt to stop: first an expiry, then a deletion.
        for _ in 1...2 {
            run.respond(.done(running))
            run.respond(.refused("exceeded quota"))
        }
        #expect(run.calls.last == .delete(uid: PodState(running).uid))
    }

    @Test func `is never created again once it has been there`() {
        var run = Transcript(startWithin: .seconds(300))
        run.respond(.unanswered("cut"))
        // An unanswered creation can take effect for 30 s; only then may it be repeated.
        run.respond(.missing, after: 30)
        // The second creation finds that the Pod exists, so its later absence ends the run.
        for answer in [PodResponse.exists, .unanswered("cut"), .missing] { run.respond(answer) }
        #expect(run.calls == [.create, .read, .create, .read, .read] && run.ending == .vanished)
    }

    @Test(arguments: [0, 1], [false, true])
    func `is abandoned without a reply only if no request left`(seen: Int, wasSent: Bool) throws {
        var run = Transcript()
        // The failing request is the creation if `seen` is 0, and the opening of the gate if 1.
        run.respondWithEach(try recorded("good").prefix(seen))
        for _ in 1...3 {
            run.respond(wasSent ? .unanswered("away") : .deferred("away"), after: 999)
        }
        #expect((run.ending == nil) == wasSent && run.machine.mayHaveStarted == wasSent)
    }

    @Test func `is not stopped based on an outdated copy of its state`() throws {
        let pods = try recorded("killed")
        var run = Transcript()
        run.respondWithEach(pods[...3])
        // `nil` means that the watch's copy is rejected, here as older than the state last seen.
        let older = run.machine.handle(copy: PodState(pods[0]), at: run.now)
        // By this copy `startWithin` has passed, but a real read shows that the Pod has started.
        _ = run.machine.handle(copy: PodState(pods[3]), at: run.now + .seconds(30))
        run.respond(.done(pods[4]), after: 30)
        #expect(older == nil && run.calls.last == .read && run.machine.call == .read)
    }

    @Test func `is left to others by a node that cannot reach it`() throws {
        var run = Transcript(isAdopted: true)
        let pod = try #require(try recorded("killed").last { PodState($0).deadline == nil })
        run.respondWithEach([pod])
        for _ in 1...3 {
            #expect(run.reasonForLeaving == nil)
            // A copy is not contact with Kubernetes, so three rounds reach the limit of 60 s.
            _ = run.machine.handle(copy: PodState(pod), at: run.now)
            run.respond(.refused("Unauthorized"), after: 20)
        }
        #expect(run.reasonForLeaving == "Unauthorized")
    }

    @Test(arguments: [false, true])
    func `is absent only by a read sent after its creation has expired`(isAdopted: Bool) {
        var run = Transcript(isAdopted: isAdopted)
        run.respond(.unanswered("cut"))
        run.machine.isKilled = true
        run.respond(.missing, after: 29)
        // The creation can take effect until 30 s. This read is sent at 29 s and answered at 38 s.
        _ = run.machine.begin(.read, at: run.now)
        run.respond(.missing, after: 9)
        #expect(run.ending == nil && run.machine.mayHaveStarted)
        run.respond(.missing)
        #expect(run.ending != nil)
    }

    @Test func `is not stopped if it starts while evidence is collected`() throws {
        let pods = try recorded("killed")
        var run = Transcript()
        // `startWithin` passes while the Pod waits, but the read before stopping finds it started.
        run.respond(.done(pods[3]), after: 20)
        run.respond(.done(pods[4]), after: 5)
        #expect(run.calls.last == .read && run.machine.call == .read)
    }

    @Test func `gets its labels back before its run ends`() throws {
        let pod = try #require(try recorded("bad").first { PodState($0).hasEnded })
        let bare = pod.with(["metadata": (pod["metadata"] ?? [:]).with(["labels": [:]])])
        var run = Transcript()
        run.respondWithEach([bare, pod])
        #expect(run.calls.last == .mark(PodState(bare)) && run.ending == .exit(.code(3)))
    }

    @Test(arguments: ["good", "greedy", "slow"])
    func `waits two minutes for its log, apart from held time`(name: String) throws {
        let pod = try #require(try recorded(name).first { PodState($0).hasEnded })
        var run = Transcript()
        _ = run.machine.handle(.done(pod), to: .create, at: run.now)
        // The first 300 s are held, so the two minutes end at 420 s.
        for (seconds, isHeld) in [(300, true), (419, false), (420, false)] {
            #expect(run.machine.logError == nil)
            _ = run.machine.handle(
                log: .stalled("away", isHeld: isHeld),
                at: run.now + .seconds(seconds)
            )
        }
        #expect(run.machine.logError == "away")
    }

    /// An eviction counts if it is recorded within the Pod's grace plus 10 s after the exit.
    @Test(arguments: [(5, true), (600, false)])
    func `is not disrupted by an eviction long after its exit`(delay: Int, isDisrupted: Bool) {
        let end = Instant(unixSeconds: 1_000)
        let exit: Value = ["terminated": ["exitCode": 0, "finishedAt": .of(end)]]
        let eviction: Value = [
            "type": "DisruptionTarget", "status": "True",
            "lastTransitionTime": .of(end + .seconds(delay)),
        ]
        let status: Value = [
            "phase": "Failed", "reason": "Evicted", "conditions": [eviction],
            "containerStatuses": [["name": "main", "state": exit], ["name": "proxy"]],
        ]
        let metadata: Value = ["annotations": .object([PodLabel.container: "main"])]
        let ending = PodState(["metadata": metadata, "status": status]).ending
        let disrupted = RunMachine.Ending.disrupted(
            .code(0),
            Reasons.endings.podDisrupted("Evicted")
        )
        #expect(ending == (isDisrupted ? disrupted : .exit(.code(0))))
    }

    @Test(arguments: [("failed calling webhook", true), ("etcdserver: request timed out", false)])
    func `is certainly not stored if its admission fails`(cause: String, isCertain: Bool) {
        let text = "Internal error occurred: " + cause
        let response = PodResponse(status: 500, body: ["message": .string(text)])
        #expect(response == (isCertain ? .deferred(text) : .unanswered(text)))
    }

    @Test(arguments: ["killed", "no-room"], [false, true])
    func `is handed over once if its kill is refused`(name: String, isAdopted: Bool) throws {
        let pod = try #require(
            try recorded(name).last { PodState($0).deadline == nil && !PodState($0).isDeleted }
        )
        var run = Transcript(isAdopted: isAdopted)
        run.machine.isKilled = true
        // In the third round the kill has been failing for 60 s. An adopted Pod is not passed on.
        for _ in 0...2 {
            #expect(run.reasonForLeaving == nil)
            run.respond(.done(pod), after: 30)
            run.respond(.refused("forbidden"))
        }
        #expect(run.reasonForLeaving == (isAdopted ? nil : "forbidden") && run.ending == nil)
        // The first wait is the Pod's own, and the refusal is reported only once.
        #expect(run.waits.dropFirst() == ["forbidden"])
    }

    @Test func `stays, to be deleted, if its gate cannot be opened`() throws {
        let gated = try #require(try recorded("good").first)
        var run = Transcript()
        // The reads succeed, so the node keeps the Pod, and deletes it after `startWithin`.
        for _ in 1...20 {
            run.respond(.done(gated), after: 5)
            run.respond(.unanswered("the webhook is down"))
        }
        #expect(run.reasonForLeaving == nil && run.calls.last == .delete(uid: PodState(gated).uid))
    }

    @Test func `forgets a refusal once it is killed after all`() throws {
        let pods = try recorded("killed")
        let expired = try #require(pods.firstIndex { PodState($0).deadline != nil })
        var run = Transcript()
        run.machine.isKilled = true
        run.respond(.done(pods[expired - 1]))
        run.respond(.unanswered("cut"))
        run.respond(.done(pods[expired]), after: 99)
        run.respond(.unanswered("cut"))
        // The waits alternate: the unconfirmed kill, "cut", the unconfirmed kill, "cut".
        #expect(run.reasonForLeaving == nil && run.waits.count == 4)
    }

    @Test func `keeps its exit code if it starts at the last moment`() throws {
        let pods = try recorded("good")
        var run = Transcript()
        // `startWithin` passes just before the Pod starts.
        run.respond(.done(pods[1]), after: 20)
        run.respondWithEach(pods[2...])
        #expect(run.ending == .exit(.code(0)))
    }

    @Test func `is missing only if Kubernetes says so`() {
        // Without Kubernetes' own body, these responses may have come from a proxy.
        #expect(PodResponse(status: 404, body: .null) == .refused("HTTP 404"))
        #expect(PodResponse(status: 200, body: .null) == .unanswered("HTTP 200"))
    }

    @Test func `distinguishes temporary API errors from permanent ones`() throws {
        let meanings = try recorded("refusals").map { refusal in
            let answer = PodResponse(
                status: refusal.count("status") ?? 0,
                body: refusal["body"] ?? .null
            )
            return refusal.text("case") + ": " + "\(answer)".prefix { $0 != "(" }
        }
        #expect(
            meanings == [
                "no Pod: missing", "same name: exists", "misspelt: refused", "invalid: refused",
                "no right: refused",
                "wrong token: deferred", "patch of another uid: refused",
                "deletion of another uid: deferred", "quota: deferred",
            ]
        )
    }

    @Test func `is lost when it is evicted, whatever its exit code`() throws {
        var run = Transcript()
        run.respondWithEach(try recorded("evicted"))
        let why = Reasons.endings.podDisrupted("EvictionByEvictionAPI: Eviction API: evicting")
        #expect(run.ending == .disrupted(.code(0), why))
    }

    @Test func `takes the reason for a wait from an event if its state has none`() throws {
        let pod = try #require(try recorded("no-volume").first { PodState($0).waitsWithoutReason })
        let event = try #require(try recorded("warning").first)
        var run = Transcript(isAdopted: true)
        run.respondWithEach([pod, pod.with([PodState.warningField: event])])
        #expect(run.waits.first == "ContainerCreating")
        #expect(run.waits.last?.hasSuffix(#"secret "x" not found"#) == true)
    }
}

@Suite struct `A Pod whose kubelet is silent` {
    private func deleted(_ pod: Value, grace: Int = 5) -> Value {
        let metadata = (pod["metadata"] ?? [:]).with([
            "deletionTimestamp": "2020-01-01T00:00:00Z", "deletionGracePeriodSeconds": .of(grace),
        ])
        return pod.with(["metadata": metadata])
    }

    @Test(arguments: [("slow", "past its timeout"), ("no-image", "not started in time")])
    func `is deleted in time, and given up only by force`(name: String, words: String) throws {
        let pod = try #require(
            try recorded(name).last { PodState($0).ending == nil && !PodState($0).isDeleted }
        )
        var run = Transcript(isAdopted: true)
        // The Pod stays the same for minutes, until the machine decides to delete it.
        for _ in 1...3 where run.machine.call == .read { run.respond(.done(pod), after: 60) }
        #expect(run.machine.call == .delete(uid: PodState(pod).uid))
        for _ in 1...3 { run.respond(.done(deleted(pod)), after: 60) }
        // The Kubernetes node in the recordings is named "machine".
        #expect(run.waits.last?.contains("\(words), but the machine machine") == true)
        #expect(run.waits.last?.contains(" -n shop --force, or kill the run twice") == true)
        #expect(run.ending == nil)
        // A grace period of 0 marks a forced deletion.
        run.respond(.done(deleted(pod, grace: 0)))
        #expect(run.ending == .vanished)
    }

    @Test(arguments: [false, true])
    func `has a moment to report its end after a forced deletion`(wasDeleted: Bool) throws {
        let pod = try #require(try recorded("killed").last { PodState($0).deadline == nil })
        var run = Transcript(isAdopted: true)
        if wasDeleted { run.respond(.done(deleted(pod, grace: 60))) }
        // The kubelet has 10 s to report, counted from when the forced deletion is first seen.
        run.respond(.done(deleted(pod, grace: 0)), after: 30)
        #expect(run.ending == nil)
        run.respond(.done(deleted(pod, grace: 0)), after: 10)
        #expect(run.ending == .vanished)
    }
}
