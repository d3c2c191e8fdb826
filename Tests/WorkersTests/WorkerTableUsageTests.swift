import Testing
import Vocabulary
import Workers

@Suite struct `A node's table of workers` {
    private var machine = OfferMachine()

    private func hello(_ name: String, app: String, in tenant: String) throws -> WorkReport {
        try WorkReport(["app": .string(app), "worker": .string(name)], tenant: tenant)
    }

    private mutating func flood(_ app: String, with count: Int) throws {
        for number in 0..<count {
            machine.apply(try hello("w\(number)", app: app, in: "acme"), at: at(0))
        }
    }

    @Test mutating func `counts for each app and tenant, and says which is full`() throws {
        // Only 1,000 of these get an entry, so the tenant still has room for another app.
        try flood("billing", with: 5_000)
        let ofApp = machine.refusal(of: try poll("new"))
        #expect(ofApp?.kind == .rateLimited)
        #expect(
            ofApp?.detail.hasPrefix("The app billing has reached its limit of 1000 worker entries")
                == true
        )
        #expect(try machine.refusal(of: hello("new", app: "mail", in: "acme")) == nil)
        try flood("mail", with: 1_000)
        let ofTenant = machine.refusal(of: try hello("new", app: "third", in: "acme"))
        #expect(
            ofTenant?.detail.hasPrefix("Tenant acme has reached its limit of 2000 worker entries")
                == true
        )
        #expect(try machine.refusal(of: hello("new", app: "billing", in: "bank")) == nil)
        #expect(machine.view(of: "acme", at: at(0), .epoch).count == WorkerTableUsage.tenantLimit)
    }

    @Test mutating func `still accepts known workers, and those that have runs`() throws {
        try flood("billing", with: 1_000)
        #expect(try machine.refusal(of: poll("w7", build: 0)) == nil)
        #expect(try machine.refusal(of: report("stranger", "running")) == nil)
        #expect(try machine.refusal(of: hello("stranger", app: "billing", in: "acme")) != nil)
        // Workers that are silent for 30 seconds are forgotten, which frees their entries.
        machine.expire(at: at(60))
        #expect(try machine.refusal(of: poll("stranger")) == nil)
    }

    @Test mutating func `counts a worker by the size of its handlers' names`() throws {
        let handlers = Value.of(
            (1_000..<2_000).map { String(repeating: "h", count: 250) + "\($0)" }
        )
        for number in 0..<70 {
            let poll: Value = [
                "app": "billing", "worker": .string("w\(number)"), "handlers": handlers,
            ]
            machine.open(try WorkPoll(poll, tenant: "acme"), as: number, at: at(0))
        }
        // A worker takes one entry, and 15 more for its 254,000 bytes of names, at 16 KiB each.
        #expect(machine.slots.count == WorkerTableUsage.appLimit / 16)
    }

    @Test func `is advertised by tags for every tenant, however many apps one has`() {
        var apps = [AppName("payroll", in: "zinc"): 1]
        for number in 0..<50 { apps[AppName("a\(number)", in: "acme")] = 1 }
        var tags = AppTags()
        tags.update(apps, at: .epoch)
        #expect(tags.gossiped(with: [:])["app.zinc:payroll"] == "1")
    }
}
