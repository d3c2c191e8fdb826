import Fields
import LockLease
import Manifests
import Operations
import Testing
import Vocabulary

@Suite struct `A patch to a field in short form` {
    /// Each row has a field of job "c" below, a patch for it, and the resulting value.
    ///
    /// `retries: 3` is short for `limit: 3`, and `shell: date` for `command: date`; patches merge
    /// into these, except that `argv` or `script` replaces the command. A patch replaces the short
    /// form of `after`, unless it contains `null`, which removes single names.
    @Test(
        arguments: [
            ("retries", ["backoff": "5s"], ["limit": 3, "backoff": "5s"]),
            ("retries", ["limit": 5], 5),
            ("retries", ["limit": .null, "backoff": "5s"], ["backoff": "5s"]),
            ("retries", [:], 3),
            ("retries", .null, .null),
            ("shell", ["nice": 5], ["command": "date", "nice": 5]),
            ("shell", ["argv": ["/bin/date"]], ["argv": ["/bin/date"]]),
            ("shell", ["argv": .null], "date"),
            ("shell", ["script": "#!/bin/sh\n"], ["script": "#!/bin/sh\n"]),
            ("after", ["b": "failed"], ["b": "failed"]),
            ("after", ["a": "succeeded", "b": "failed"], ["a": "succeeded", "b": "failed"]),
            ("after", ["a": .null], "b"),
            ("after", ["a"], "a"),
        ] as [(String, Value, Value)]
    )
    func `keeps the existing value, unless the patch replaces it entirely`(
        field: String,
        change: Value,
        result: Value
    ) async throws {
        let fixture = try ServiceFixture()
        try await fixture.makeJob("a")
        try await fixture.makeJob("b", ["shell": "date", "after": "a"])
        let spec: Value = ["shell": "date", "retries": 3, "after": ["a", "b"]]
        try await fixture.makeJob("c", spec)
        let record = try await fixture.operations.jobs.patchJob(
            "c",
            with: .object([field: change]),
            expecting: .anything,
            as: .editor
        ).record
        let expected = spec.with([field: result]).object?.filter { $1 != .null }
        #expect(try JobDocument.decodeBody(record.body).spec.encoded.object == expected)
    }

    @Test func `keeps the limit of a tenant's retries`() async throws {
        let operations = try ServiceFixture().operations
        let admin = Caller(name: "li", tenant: "acme", role: .admin)
        // The first update sets the short form, and the second must merge into it.
        for retries in [3, ["backoff": "5s"]] as [Value] {
            try await operations.tenants.update(["defaults": ["retries": retries]], as: admin)
        }
        let defaults = try await operations.editor.tenant("acme").value["defaults"]
        #expect(defaults == ["retries": ["limit": 3, "backoff": "5s"]])
    }
}
