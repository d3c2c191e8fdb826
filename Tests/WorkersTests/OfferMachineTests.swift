import Testing
import Vocabulary
import Workers

/// `poll` makes a worker's request for runs, by default with build 1 and one free slot.
///
/// `open(_:as:at:)` gives it the number by which `.respond(poll:offers:)` refers to it.
@Suite struct `The offers of a node` {
    private var machine = OfferMachine()

    private mutating func add(_ run: String, build: Int = 0) throws {
        var task = WorkerTask(app: "billing", handler: "close")
        task.build = build
        machine.add(
            RunID(run),
            try #require(WorkerRequirement(of: .worker(task), in: "acme")),
            .string(run),
            at: at(0)
        )
    }

    /// Advances the machine to the time `seconds`, and returns its actions.
    private mutating func step(_ seconds: Double) -> [OfferMachine.Action] {
        machine.expire(at: at(seconds))
        return machine.step(at: at(seconds))
    }

    @Test mutating func `go to those who have the handler, the build and a free slot`() throws {
        machine.open(try poll("other", free: 9, build: 2, handler: "mail"), as: 1, at: at(0))
        machine.open(try poll("old", free: 9), as: 2, at: at(0))
        machine.open(try poll("new", free: 2, build: 2), as: 3, at: at(0))
        for run in ["A", "B", "C"] { try add(run, build: 2) }
        #expect(step(0) == [.respond(poll: 3, offers: ["A", "B"])])
        // A run that no worker can take is given back after a second.
        #expect(step(1) == [.giveBack(RunID("C"))])
    }

    @Test mutating func `leave a new build's slot to the run that needs it`() throws {
        machine.open(try poll("new", build: 2), as: 1, at: at(0))
        machine.open(try poll("old"), as: 2, at: at(0))
        // A comes first and fits either worker, but B needs build 2.
        try add("A")
        try add("B", build: 2)
        #expect(step(0) == [.respond(poll: 1, offers: ["B"]), .respond(poll: 2, offers: ["A"])])
    }

    @Test mutating func `go to another worker at once if the first is leaving`() throws {
        let first = try poll("a", free: 2)
        machine.open(first, as: 1, at: at(0))
        machine.open(try poll("b"), as: 2, at: at(0))
        try add("R")
        #expect(step(0) == [.respond(poll: 1, offers: ["R"])])
        machine.handleLeaving(of: first.worker, at: at(1))
        #expect(step(1) == [.respond(poll: 2, offers: ["R"])])
    }

    @Test mutating func `wait for the next poll if an answer is full`() throws {
        let task = WorkerTask(app: "billing", handler: "close")
        let need = try #require(WorkerRequirement(of: .worker(task), in: "acme"))
        // A response is full at 2 MiB of payloads.
        let large: Value = ["payload_text": .string(String(repeating: "x", count: 8 << 20))]
        machine.add(RunID("A"), need, large, at: at(0))
        try add("B")
        for (number, offer) in [large, "B"].enumerated() {
            machine.open(try poll("a", free: 9), as: number, at: at(0))
            #expect(step(0) == [.respond(poll: number, offers: [offer])])
        }
    }

    @Test mutating func `go to another worker after 5 s, and expire for the first`() throws {
        let first = try poll("a", free: 2)
        machine.open(first, as: 1, at: at(0))
        machine.open(try poll("b"), as: 2, at: at(0))
        try add("R")
        #expect(step(0) == [.respond(poll: 1, offers: ["R"])])
        // The first worker polls again without having begun the run, and does not get it twice.
        machine.open(first, as: 3, at: at(1))
        #expect(step(4.9) == [])
        #expect(step(5) == [.respond(poll: 2, offers: ["R"])])
        #expect(machine.isTooLate(first.worker, for: RunID("R")))
    }

    @Test mutating func `go to another worker at once if their answer was not sent`() throws {
        let first = try poll("a", free: 2)
        machine.open(first, as: 1, at: at(0))
        machine.open(try poll("b"), as: 2, at: at(0))
        try add("R")
        #expect(step(0) == [.respond(poll: 1, offers: ["R"])])
        // There is no poll 7, so this changes nothing.
        machine.withdrawOffers(inPoll: 7, at: at(0))
        #expect(step(0) == [])
        machine.withdrawOffers(inPoll: 1, at: at(0))
        #expect(step(0) == [.respond(poll: 2, offers: ["R"])])
        #expect(!machine.isTooLate(first.worker, for: RunID("R")))
    }

    @Test mutating func `end for a worker that leaves, whose poll is answered`() throws {
        machine.open(try poll("a", build: 0), as: 1, at: at(0))
        machine.apply(try report("a", "running", leaving: true), at: at(1))
        machine.open(try poll("a", build: 0), as: 2, at: at(1))
        #expect(step(1) == [.respond(poll: 1, offers: []), .respond(poll: 2, offers: [])])
        #expect(machine.builds == [:])
    }

    @Test mutating func `skip a drained host, and only that`() throws {
        // A worker's id begins with its host, and `web30` only has `web3` as a prefix.
        machine.drained = ["acme": ["web3"]]
        machine.open(try poll("web3/1/x", free: 9, build: 9), as: 1, at: at(0))
        machine.open(try poll("web30/1/x"), as: 2, at: at(0))
        try add("R")
        #expect(step(0) == [.respond(poll: 2, offers: ["R"])])
        // The build 9 of the drained host does not count.
        #expect(machine.builds == [billing: 1])
    }

    @Test mutating func `forget a worker that has not polled for 30 s`() throws {
        machine.open(try poll("a"), as: 1, at: at(0))
        #expect(step(25) == [.respond(poll: 1, offers: [])])
        // The 30 s count from the end of the poll.
        #expect(step(54) == [] && !machine.isIdle)
        #expect(step(55) == [] && machine.isIdle)
    }

    @Test func `are advertised by tags that fit into gossip, the node's own first`() {
        var tags = AppTags()
        tags.update(
            Dictionary(
                uniqueKeysWithValues: (0..<50).map { (AppName("a\($0)", in: "default"), 1) }
            ),
            at: .epoch
        )
        let told = tags.gossiped(with: ["zone": "b"])
        // Gossip carries at most 32 tags.
        #expect(told.count == 32 && told["zone"] == "b")
        tags.update([:], at: .epoch)
        // An app without workers has a tag with the time at which it lost them.
        #expect(tags.all["gone.a7"] == "1970-01-01T00:00:00Z" && tags.all["app.a7"] == nil)
    }
}
