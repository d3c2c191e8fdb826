import StoreFixtures
import API
import Fields
import LockLease
import Manifests
import Testing
import Vocabulary

@testable import Operations

/// Guards against a token of one app that reads, feeds or holds up what is another's.
@Suite struct `A token that is restricted to an app` {
    private let shop: ServiceFixture
    private let worker = Caller.of("billing", role: .worker)
    private let appEditor = Caller.of("billing", role: .editor)

    init() async throws {
        shop = try ServiceFixture()
        try await shop.makeJob("payroll")
        _ = try await shop.operations.manifests.apply(
            ["db", "billing/db"].map {
                ["kind": "pool", "name": .string($0), "spec": ["limit": 1]]
            },
            as: .editor
        )
    }

    /// The refusal of a declaration; empty if it is taken.
    private func refusalOfDeclaring(
        _ specs: [String: Value],
        as caller: Caller? = nil
    ) async -> String {
        await refusal {
            try await shop.operations.apps.declare(
                specs.map { ["name": .string($0), "spec": $1] },
                of: "billing",
                build: 1,
                newestLiveBuild: 0,
                as: caller ?? worker
            )
        }
    }

    private func refusalOfPatching(
        _ name: String,
        _ patch: Value,
        as caller: Caller
    ) async -> String {
        await refusal {
            try await shop.operations.jobs.patchJob(
                name,
                with: patch,
                expecting: .anything,
                as: caller
            )
        }
    }

    @Test(
        arguments: [
            ("listen", ["after": "payroll"], "after payroll"),
            ("listen", ["after": "unknown"], "after unknown"),
            ("listen", ["after": ["payroll": "failed"], "schedule": "@daily"], "after payroll"),
            ("hr/nightly", [:], "not belong to the app billing"),
            ("billing2/x", [:], "not belong to the app"),
            ("rush", ["pool": "db", "priority": 1_000], "not for db"),
            ("erase", ["worker": ["app": "hr"]], "for the app hr"),
            ("tell", ["mailto": "ada@example.com"], "may not set mailto"),
            ("run", ["shell": "id"], "may not set shell"),
            ("run", ["shell": ["script": "#!/bin/sh\nid"]], "may not set shell"),
            ("run", ["shell": ["command": "id", "files": ["a": "b"]]], "may not set shell"),
        ] as [(String, Value, String)]
    )
    func `declares nothing beyond it`(name: String, spec: Value, words: String) async throws {
        let head = await shop.store.pulse().head
        for caller in [worker, appEditor, .editor] {
            #expect(await refusalOfDeclaring([name: spec], as: caller).contains(words))
        }
        #expect(await shop.store.pulse().head == head)
    }

    @Test func `names secrets of its own, and keeps those that it was given`() async throws {
        for name in ["bank", "hr", "billing", "billing/db"] {
            try await shop.secret(name, ["value": "x"])
        }
        try await shop.makeJob("billing/a", ["shell": "true", "secrets": ["BANK": "secret:bank"]])
        let own: Value = ["secrets": ["DB": "secret:billing/db", "F": "file:/etc/rota/secrets/f"]]
        #expect(await refusalOfPatching("billing/a", own, as: appEditor) == "")
        // Only names that begin with `billing/` belong to the app; `billing` itself does not.
        for name in ["hr", "billing"] {
            let other: Value = ["secrets": ["X": .string("secret:\(name)")]]
            #expect(
                await refusalOfPatching("billing/a", other, as: appEditor).contains(
                    "the secret \(name),"
                )
            )
        }
    }

    @Test func `declares chains, pools and policies of its own`() async throws {
        try await shop.makeJob("billing/extract")
        let specs: [String: Value] = [
            "close-month": [
                "schedule": "0 2 1 * *", "time_zone": "Europe/Berlin", "retries": 3,
                "timeout": "1h", "worker": ["payload": ["month": "last"], "deaf": "exit"],
            ],
            "send": ["after": "close-month", "pool": "billing/db", "priority": 5, "shards": 2],
            "billing/load": [
                "after": "billing/extract",
                "worker": ["payload": "{{after.billing/extract.rows}}"],
            ],
        ]
        #expect(await refusalOfDeclaring(specs) == "")
        #expect(await refusalOfDeclaring(specs.merging(["late": ["after": "send"]]) { $1 }) == "")
    }

    @Test func `keeps what an editor has granted, and gets no more by it`() async throws {
        let granted: Value = ["after": "payroll", "pool": "db"]
        try await shop.makeJob(
            "reports/daily",
            granted.with(["worker": ["app": "billing", "handler": "reports/daily"]])
        )
        #expect(await refusalOfDeclaring(["reports/daily": granted.with(["timeout": "1m"])]) == "")
        let job = try await shop.operations.editor.job("reports/daily", tenant: "acme").job
        #expect(job.spec.timeout == .seconds(60) && job.spec.flow.pool == "db")
        #expect(
            await refusalOfDeclaring(["reports/daily": granted.with(["priority": 9])])
                .contains("priority only for the app's own pools")
        )
    }

    @Test(
        arguments: [
            ["shell": "true", "after": "payroll"], ["shell": "true", "pool": "db"],
            ["worker": ["app": "hr", "handler": "erase"]],
            ["executor": ["app": "hr", "handler": "erase"]],
            ["executor": ["app": "billing", "handler": "sweep", "id": 7]],
        ] as [Value]
    )
    func `is restricted in the same way by every kind of edit`(spec: Value) async throws {
        let operations = shop.operations
        let name = "billing/y"
        // Version 1 has the forbidden spec, so that the rollback below would restore it.
        try await shop.makeJob(name, spec)
        _ = try await operations.jobs.replace(
            name,
            with: ["shell": "true"],
            expecting: .anything,
            as: .editor
        )
        let patch = Value.object(["shell": .null]).with(spec.object ?? [:])
        let refusals = [
            await refusal { try await operations.jobs.add("billing/z", spec, as: appEditor) },
            await refusal {
                try await operations.jobs.add("billing/z", spec, as: appEditor, .dryRun)
            },
            await refusal {
                try await operations.jobs.replace(
                    name,
                    with: spec,
                    expecting: .anything,
                    as: appEditor
                )
            },
            await refusalOfPatching(name, patch, as: appEditor),
            await refusal { try await operations.jobs.rollBack(name, to: "1", as: appEditor) },
            await refusal {
                try await operations.foreignJobs.putForeignJob("billing/z", spec, as: appEditor)
            },
            await refusal {
                try await operations.manifests.apply(
                    [["name": .string(name), "spec": spec]],
                    as: appEditor
                )
            },
        ]
        #expect(refusals.allSatisfy { $0.contains("a token of the app billing") }, "\(refusals)")
    }

    /// The job has a `billing/` name but runs in `hr`; the token may pause it, but not redirect it.
    @Test func `cannot feed another app through a job that has its name`() async throws {
        try await shop.makeJob("billing/y", ["worker": ["app": "hr", "handler": "count"]])
        #expect(
            await refusalOfPatching("billing/y", ["worker": ["handler": "erase"]], as: appEditor)
                .contains("for the app hr")
        )
        #expect(
            await refusal { try await shop.operations.pauses.pause("billing/y", as: appEditor) }
                == ""
        )
    }

    @Test func `cannot take away what an editor has granted`() async throws {
        let name = "billing/pay"
        let granted: Value = ["after": "payroll", "pool": "db", "priority": 3]
        #expect(await refusalOfDeclaring([name: [:]]) == "")
        #expect(await refusalOfPatching(name, granted, as: .editor) == "")
        #expect(await refusalOfDeclaring([name: granted]) == "")
        // The editor requires `payroll` to succeed; the app may not accept any end instead.
        let loosened: Value = ["after": ["payroll": "ended"]]
        #expect(
            await refusalOfDeclaring([name: granted.with(loosened.object ?? [:])]).contains(
                "depends on"
            )
        )
        let patches: [Value] = [loosened, ["after": .null], ["pool": "billing/db"]]
        for patch in patches {
            #expect(
                await refusalOfPatching(name, patch, as: appEditor).contains(
                    "a token of the app billing"
                )
            )
        }
        // A declaration that omits the editor's fields leaves them in place.
        let omitted = try await shop.operations.apps.declare(
            [["name": .string(name)]],
            of: "billing",
            build: 1,
            newestLiveBuild: 0,
            as: worker
        )
        #expect(omitted.results.first?.kept == ["after", "pool", "priority"])
        let flow = try await shop.operations.editor.job(name, tenant: "acme").job.spec.flow
        #expect(flow.after == ["payroll": .succeeded])
        #expect(flow.pool == "db" && flow.priority == 3)
        #expect(await refusalOfDeclaring([name: granted]) == "")
    }

    @Test func `can edit its own entries in after, and keeps those of an editor`() async throws {
        let name = "billing/pay"
        func declare(after own: String) async throws -> Set<String> {
            #expect(
                await refusalOfDeclaring([
                    "load": [:], "fetch": [:], name: ["after": .string(own), "schedule": "@daily"],
                ]) == ""
            )
            return Set(
                try await shop.operations.editor.job(name, tenant: "acme").job.spec.flow.after.keys
            )
        }
        #expect(try await declare(after: "load") == ["load"])
        #expect(await refusalOfPatching(name, ["after": ["load", "payroll"]], as: .editor) == "")
        #expect(try await declare(after: "load") == ["load", "payroll"])
        #expect(try await declare(after: "fetch") == ["fetch", "payroll"])
    }

    @Test func `cannot keep following a job that an editor takes over`() async throws {
        #expect(await refusalOfDeclaring(["wages": [:], "listen": ["after": "wages"]]) == "")
        // The takeover is refused while the app's `listen` would receive the job's results.
        let theirs: [Value] = [["name": "wages", "spec": ["shell": "true"]]]
        let problem = await #expect(throws: Problem.self) {
            try await shop.operations.jobs.replace(
                "wages",
                with: ["shell": "true"],
                expecting: .anything,
                as: .editor
            )
        }
        #expect(problem?.detail.contains("results: listen") == true)
        #expect(await refusalOfPatching("wages", ["owner": "li"], as: .editor) == "")
        #expect(await refusalOfPatching("listen", ["after": .null], as: .editor) == "")
        _ = try await shop.operations.manifests.apply(theirs, as: .editor)
        #expect(await refusalOfDeclaring(["wages": [:], "listen": ["after": "wages"]]) == "")
        // The declaration is accepted, but does not restore the `after` that the editor removed.
        let listen = try await shop.operations.editor.job("listen", tenant: "acme").job
        #expect(listen.spec.flow.after.isEmpty)
    }

    @Test func `ends only its own executor's run, also of a deleted job`() async throws {
        let operations = shop.operations
        let job = try await shop.makeJob("sweep", ["executor": ["app": "hr", "handler": "sweep"]])
        _ = try await operations.runs.start("sweep", as: .editor)
        let start = try #require(await shop.store.pendingStarts(of: job.uid).first)
        let id = try await shop.claim(start).grant.run
        let run = try await operations.runs.run(id, of: .editor)
        func mayEnd(_ app: String) async -> Bool {
            let caller = Caller.of(app, role: .worker)
            return await refusal { try await operations.jobs.requireExecutor(of: run, caller) }
                .isEmpty
        }
        #expect(await [mayEnd("hr"), mayEnd("billing")] == [true, false])
        _ = try await operations.jobs.remove("sweep", expecting: .anything, as: .editor)
        #expect(await [mayEnd("hr"), mayEnd("billing")] == [true, false])
        // Reusing the name does not give `billing` the old job's run.
        #expect(await refusalOfDeclaring(["sweep": [:]]) == "")
        #expect(await [mayEnd("hr"), mayEnd("billing")] == [true, false])
    }

    @Test func `changes no other object`() async {
        let operations = shop.operations
        let refusals = [
            await refusalOfPatching("payroll", ["owner": "me"], as: appEditor),
            await refusal {
                try await operations.jobs.add("bare", ["shell": "true"], as: appEditor)
            },
            await refusal {
                try await operations.jobs.remove("payroll", expecting: .anything, as: appEditor)
            },
            await refusal {
                try await operations.manifests.remove(
                    .pool,
                    "billing/db",
                    expecting: .anything,
                    as: appEditor,
                    .once
                )
            },
        ]
        #expect(
            refusals.allSatisfy { $0.contains("does not belong to the app billing") },
            "\(refusals)"
        )
    }

    /// A new field of jobs fails this, until it is in `AppScope` or named here.
    ///
    /// `later` stands for a field that does not exist yet.
    @Test func `is refused every field that is not in the list`() throws {
        func refused(_ caller: Caller) throws -> Set<String> {
            let scope = try #require(AppScope(caller))
            return Set(
                (JobSpec.table.names + ["later"]).filter {
                    (try? scope.requireListed([$0], of: "a")) == nil
                }
            )
        }
        // A hook lets anybody with its secret start the job.
        #expect(try refused(appEditor) == ["later", "hook"])
        #expect(
            try refused(worker) == [
                "later", "shell", "http", "sql", "message", "approval", "executor", "ping",
                "container", "pod", "secrets", "alerts", "mailto", "hook",
            ]
        )
    }

    @Test func `declares no job in an operator's role`() async {
        let reason = await refusal {
            try await shop.operations.apps.declare(
                [["name": "close"]],
                of: "billing",
                build: 1,
                newestLiveBuild: 0,
                as: .of("billing", role: .operator)
            )
        }
        #expect(!reason.isEmpty)
    }

    @Test func `can register its executors, as editors can and operators cannot`() async {
        func mayWork(_ role: Role, app: String?) async -> Bool {
            let caller = Caller.of(app, role: role)
            return await refusal {
                try await shop.operations.apps.registry.register(
                    "http://127.0.0.1:9/",
                    token: "",
                    of: "billing",
                    as: caller
                )
            }.isEmpty
        }
        // A token of the app needs any role but reader; a token without an app must be an editor's
        // or higher.
        for role in Role.tokenRoles {
            #expect(await mayWork(role, app: "billing") == (role != .reader))
            #expect(await mayWork(role, app: "hr") == false)
            #expect(await mayWork(role, app: nil) == (role >= .editor))
        }
    }
}

extension Caller {
    fileprivate static func of(_ app: String?, role: Role) -> Self {
        var caller = Self(name: "token", tenant: "acme", role: role)
        caller.app = app
        return caller
    }
}
