import Testing
import Vocabulary
import Workers

@Suite struct `A worker of a tenant that the node does not serve` {
    private var machine = OfferMachine()

    private mutating func serve(_ tenant: String) throws {
        machine.serve(try #require(ServedTenants(only: [tenant])), as: NodeName("n1"))
    }

    private var states: [String] {
        machine.view(of: "acme", at: at(0), .epoch).map { $0.text("state") }
    }

    @Test mutating func `is sent to another node, whether it polls or reports`() throws {
        // The worker belongs to the tenant acme. Only a report without runs can be refused.
        var idle = try report("a", "running")
        idle.items = []
        try serve("bank")
        for refusal in [machine.refusal(of: try poll("a")), machine.refusal(of: idle)] {
            #expect(refusal?.kind == .unavailable)
            #expect(refusal?.detail.hasPrefix("Node n1 does not serve tenant acme") == true)
        }
        try serve("acme")
        #expect(machine.refusal(of: try poll("a")) == nil && machine.refusal(of: idle) == nil)
    }

    @Test mutating func `loses its open poll when the rule changes, and is no longer counted`()
        throws
    {
        machine.open(try poll("a"), as: 1, at: at(0))
        #expect(states == ["idle"] && machine.builds.count == 1)
        try serve("bank")
        #expect(machine.step(at: at(0)) == [.respond(poll: 1, offers: [])])
        #expect(states.isEmpty && machine.builds.isEmpty && machine.slots.isEmpty)
    }

    @Test mutating func `may end the runs that it has`() throws {
        try serve("bank")
        let busy = try report("a", "running")
        #expect(machine.refusal(of: busy) == nil)
        machine.apply(busy, at: at(0))
        #expect(states == ["draining"] && machine.builds.isEmpty)
    }
}

@Suite struct `A worker at a node that takes no runs` {
    @Test func `stays until its runs have ended, if its library is older`() throws {
        var machine = OfferMachine()
        machine.admit(.only([]), as: NodeName("n1"))
        // A poll without `slots` is from release 0.2.0. If refused, such a worker would send its
        // reports to another node too, so it is refused only once its run has ended.
        for state in ["running", "succeeded"] {
            machine.apply(try report("a", state), at: at(0))
            let refusal = machine.refusal(of: try poll("a", build: 0))
            #expect((refusal == nil) == (state == "running"))
        }
    }

    @Test func `loses its poll, and still reports there`() throws {
        var machine = OfferMachine()
        machine.open(try poll("a"), as: 1, at: at(0))
        machine.admit(.only([]), as: NodeName("n1"))
        #expect(machine.step(at: at(0)) == [.respond(poll: 1, offers: [])])
        #expect(machine.refusal(of: try poll("a"))?.kind == .unavailable)
        #expect(machine.refusal(of: try report("a", "running")) == nil)
        machine.admit(.all, as: NodeName("n1"))
        #expect(machine.refusal(of: try poll("a")) == nil)
    }
}

@Suite struct `A worker whose jobs exclude its node` {
    @Test func `is redirected, but gets one poll after each failed search`() throws {
        var machine = OfferMachine()
        var placement = WorkerPlacement()
        placement.elsewhere = [AppName("billing", in: "acme"): ["close"]]
        let request = try poll("a")
        machine.open(request, as: 1, at: at(0))
        machine.place(placement, at: at(0))
        #expect(machine.step(at: at(0)) == [.respond(poll: 1, offers: [])])
        // The worker is refused for 10 seconds, in which it searches for a better node. Then one
        // poll is accepted, and the poll at 35 s begins the next search.
        let refusals = [at(0), at(9), at(10), at(35)].map { machine.redirect(request, at: $0) }
        #expect(refusals.map { $0?.kind } == [.unavailable, .unavailable, nil, .unavailable])
        machine.place(WorkerPlacement(), at: at(36))
        #expect(machine.redirect(request, at: at(36)) == nil)
    }

    @Test func `stays briefly if some of its jobs may run there`() throws {
        var machine = OfferMachine()
        var placement = WorkerPlacement()
        placement.elsewhere = [AppName("billing", in: "acme"): ["close"]]
        // The handler has jobs that may run on this node, and others that may not.
        placement.here = placement.elsewhere
        machine.place(placement, at: at(0))
        let request = try poll("a")
        machine.open(request, as: 1, at: at(0))
        machine.expire(at: at(3))
        #expect(machine.step(at: at(3)) == [.respond(poll: 1, offers: [])])
        // A visit lasts 3 seconds from its first poll, and ends with a single refusal.
        let refusals = [at(0), at(2), at(3), at(4)].map { machine.redirect(request, at: $0) }
        #expect(refusals.map { $0?.kind } == [nil, nil, .unavailable, nil])
    }
}
