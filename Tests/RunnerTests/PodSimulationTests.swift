// The Pod's state machine against a simulated Kubernetes whose faults are drawn from a seed.

import Testing
import Vocabulary

@testable import Runner

private struct Simulation {
    enum Request: CaseIterable { case create, read, gate, expire, delete, watch, log }
    /// How a request goes wrong.
    ///
    /// With `refuses`, `defers` and `hangs` it has no effect. With `losesReply` it takes effect
    /// without a response. With `ignores` it succeeds, but does not change an existing Pod. With
    /// `landsLate` a creation gets no response, and takes effect later. Any fault of `watch` or
    /// `log` makes that source unavailable.
    enum Fault: CaseIterable { case refuses, defers, hangs, losesReply, ignores, landsLate }

    var random: SeededGenerator
    var machine: PodMachine
    var time = Duration.zero
    var faults: [Request: (kind: Fault, during: Range<Duration>)] = [:]
    /// Whether the Pod is stored without its scheduling gate, and so starts at once.
    var dropsGate = false
    var workTime = Duration.zero
    var killAt = Duration.zero
    var kubeletDiesAt = Duration.zero
    /// Whether the node leaves without waiting, as when its session ends.
    var leavesAtOnce = false
    var nodeLeavesAt = Duration.zero

    // The Pod.
    var exists = false
    var isGated = true
    var isDeleted = false
    /// The Pod's `activeDeadlineSeconds`; an `expire` request lowers it to 1.
    var deadline = 60
    var startedAt: Duration?
    var exitCode: Int?
    /// The Pod as the node's watch has last seen it.
    var copy: PodState?
    /// When a creation that got no response takes effect.
    var landsAt: Duration?
    /// How often the work has started, in this Pod and in those of runs that were given back.
    var starts = 0
    var wasGivenBack = false

    // What the run has reported.
    var ending: RunMachine.Ending?
    var isStuck = false
    var isBlocked = false
    var wasBlocked = false
    var isUnwatched = false
    var isLogRead = false
    var requests = 0
    var violations: Set<String> = []

    init(seed: UInt64) {
        random = SeededGenerator(seed: seed)
        machine = Self.machine(isAdopted: false, seed: seed, at: .zero)
        dropsGate = Bool.random(using: &random)
        leavesAtOnce = Bool.random(using: &random)
        workTime = someTime()
        killAt = someTime()
        kubeletDiesAt = max(someTime(), someTime())  // Usually never.
        nodeLeavesAt = someTime()
        // Each kind of request has a one in three chance of a fault during some period.
        for request in Request.allCases where Int.random(in: 0..<3, using: &random) == 0 {
            let start = Bool.random(using: &random) ? .zero : someTime()
            let kind = Fault.allCases.randomElement(using: &random) ?? .hangs
            let end = start + someTime()
            faults[request] = (kind, start..<end)
        }
        // This case is rarely drawn, so every eighth seed has a creation that takes effect late.
        if seed.isMultiple(of: 8) { faults[.create] = (.landsLate, Duration.zero ..< .seconds(1)) }
    }

    var now: MonotonicInstant { MonotonicInstant(sinceBoot: time) }

    static func machine(isAdopted: Bool, seed: UInt64, at time: Duration) -> PodMachine {
        var task = PodTask()
        task.startWithin = .seconds(40)
        let now = MonotonicInstant(sinceBoot: time)
        return PodMachine(task, isAdopted: isAdopted, seed: seed, at: now)
    }

    /// Returns a time within the first minute, or one that the simulation never reaches.
    mutating func someTime() -> Duration {
        .seconds(Bool.random(using: &random) ? 9_999 : Int.random(in: 0..<60, using: &random))
    }

    func fault(of request: Request) -> Fault? {
        faults[request].flatMap { $0.during.contains(time) ? $0.kind : nil }
    }

    /// Returns the Pod as Kubernetes would show it; each change raises its version by one.
    func document() -> Value {
        let changes = [!isGated, isDeleted, deadline == 1, startedAt != nil, exitCode != nil]
        let version = changes.count { $0 }
        var metadata: Value = [
            "uid": "u", "resourceVersion": .string("\(version)"), "finalizers": ["rota/record"],
            "annotations": .object([PodLabel.container: "main"]), "labels": ["rota/run": "r"],
        ]
        if isDeleted { metadata = metadata.with(["deletionTimestamp": "2020-01-01T00:00:00Z"]) }
        let spec: Value = [
            "schedulingGates": isGated ? [["name": "rota/start"]] : [],
            "nodeName": isGated ? "" : "rack", "activeDeadlineSeconds": .of(deadline),
            "terminationGracePeriodSeconds": 5,
        ]
        let state: Value =
            exitCode.map { ["terminated": ["exitCode": .of($0)]] } ?? ["running": [:]]
        let status: Value = [
            "startTime": "2020-01-01T00:00:00Z",
            "containerStatuses": [["name": "main", "state": state]],
        ]
        return ["metadata": metadata, "spec": spec, "status": startedAt == nil ? [:] : status]
    }

    mutating func storePod() {
        if exists { violations.insert("a second Pod was requested") }
        (exists, isGated) = (true, !dropsGate)
    }

    /// Hands the Pod over, or gives the run back, so that it starts anew with another Pod.
    mutating func leave() {
        let isAdopted = machine.mayHaveStarted
        // The next node adopts the Pod if its work may have started, and otherwise starts afresh.
        if !isAdopted {
            // The abandoned Pod still starts if nothing holds it back.
            let isReleased = exists && !isGated
            let willLandUngated = landsAt != nil && dropsGate
            if startedAt == nil, isReleased || willLandUngated { starts += 1 }
            (exists, isGated, isDeleted, deadline, wasGivenBack) = (false, true, false, 60, true)
            (startedAt, exitCode, copy, landsAt) = (nil, nil, nil, nil)
        } else if !exists, !leavesAtOnce, faults[.read] == nil {
            violations.insert("a run that never began was not given back")
        }
        machine = Self.machine(isAdopted: isAdopted, seed: random.next(), at: time)
        (isStuck, isBlocked) = (false, false)
    }

    mutating func runKubelet() {
        if let landing = landsAt, landing <= time {
            landsAt = nil
            storePod()
        }
        guard exists, !isGated, time < kubeletDiesAt, exitCode == nil else { return }
        if startedAt == nil { starts += 1 }
        let start = startedAt ?? time
        startedAt = start
        if time - start >= workTime { exitCode = 0 }
        // 137 is the exit code after SIGKILL.
        if isDeleted || time - start >= .seconds(deadline) { exitCode = exitCode ?? 137 }
    }

    mutating func respond(to call: PodMachine.Call) -> PodResponse {
        let request: Request =
            switch call {
            case .create: .create
            case .read: .read
            case .openGate, .mark: .gate
            case .expire: .expire
            case .delete: .delete
            }
        let fault = fault(of: request)
        requests += 1
        time += fault == .hangs ? .seconds(30) : .milliseconds(10)
        if fault == .refuses { return .refused("forbidden") }
        if fault == .defers { return .deferred("too many requests") }
        if fault == .hangs { return .unanswered("timed out") }
        if request == .create, fault == .landsLate {
            landsAt = time + PodCreation.serverTimeout
            return .unanswered("gateway timeout")
        }
        if request == .create { storePod() }
        guard exists else { return .missing }
        if fault != .ignores {
            if request == .gate { isGated = false }
            if request == .expire { deadline = 1 }
            if request == .delete { isDeleted = true }
        }
        return fault == .losesReply ? .unanswered("cut off") : .done(document())
    }

    /// Records a violation if the work could start while the machine is sure that it has not.
    mutating func checkStart() {
        let isReleased = exists && !isGated
        guard isReleased || landsAt != nil, !machine.mayHaveStarted else { return }
        violations.insert("a node that leaves now would have the work started again")
    }

    /// Gives the machine its next input: the log, the watch's copy, or the response to its call.
    mutating func nextActions() -> [PodMachine.Action] {
        if machine.awaitsLog {
            isLogRead = fault(of: .log) == nil
            return machine.handle(log: isLogRead ? .complete : .stalled("away"), at: now)
        }
        // A broken watch keeps its outdated copy for 90 s, and then has none.
        if fault(of: .watch) == nil {
            if exists {
                copy = PodState(document())
                machine.recordContact(at: now)
            }
        } else if let start = faults[.watch]?.during.lowerBound, time > start + .seconds(90) {
            copy = nil
        }
        if let copy, let actions = machine.handle(copy: copy, at: now) { return actions }
        let call = machine.call
        guard machine.begin(call, at: now) else { return [.pause(.seconds(1))] }
        let response = respond(to: call)
        checkStart()
        return machine.handle(response, to: call, at: now)
    }

    mutating func run(until end: Duration) {
        while time < end, ending == nil, !isUnwatched {
            time += .milliseconds(10)
            runKubelet()
            if time >= nodeLeavesAt, leavesAtOnce || machine.prepareToLeave(at: now) {
                // The node leaves only once.
                nodeLeavesAt = end * 2
                leave()
            }
            machine.isKilled = time >= killAt
            for action in nextActions() where ending == nil {
                switch action {
                // Later steps are coarser, which keeps the test short.
                case .pause(let length): time += max(length, time / 20)
                case .stuck(let name): isStuck = name != nil
                case .blocked(let why): (isBlocked, wasBlocked) = (why != nil, true)
                case .leave: isUnwatched = true
                case .end(let found): ending = found
                case .wait, .follow, .rereadLog, .recordEvidence, .release, .note: break
                }
            }
            checkStart()
        }
    }
}

@Suite struct `A Pod under random faults` {
    @Test func `ends or is reported in time, and never starts twice`() {
        var outcomes: Set<String> = []
        for seed in 1...300 as ClosedRange<UInt64> {
            var simulation = Simulation(seed: seed)
            simulation.run(until: .seconds(900))
            let isReported = simulation.isStuck || simulation.isBlocked || simulation.isUnwatched
            #expect(simulation.violations.isEmpty, "seed \(seed)")
            // A run either ends or is reported, never both.
            #expect((simulation.ending != nil) != isReported, "seed \(seed)")
            // Retries must back off: this bounds the requests in 900 simulated seconds.
            #expect(simulation.requests < 250, "seed \(seed)")
            // The work starts at most once, and no creation is left to take effect later.
            #expect(simulation.starts <= 1 && simulation.landsAt == nil, "seed \(seed)")
            if simulation.wasGivenBack { outcomes.insert("returned") }
            if simulation.isStuck { outcomes.insert("stuck") }
            if simulation.wasBlocked { outcomes.insert("blocked") }
            guard let ending = simulation.ending else { continue }
            // When the run ends, its Pod is still held back by the gate, or has exited.
            #expect(
                simulation.isGated || simulation.exitCode != nil,
                "seed \(seed) leaves work running"
            )
            // A success is reported only if the log was read.
            #expect(ending != .exit(.code(0)) || simulation.isLogRead, "seed \(seed)")
            outcomes.insert(String("\(ending)".prefix { $0 != "(" }))
        }
        // The seeds must reach each of these outcomes, or the checks above prove little.
        #expect(
            outcomes.isSuperset(of: ["exit", "unread", "failed", "stuck", "blocked", "returned"])
        )
    }
}
