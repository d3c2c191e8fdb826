import Documents
import HTTPClient
import LockLease
import Sealing
import TestSupport
import Testing
import Vocabulary

@testable import Master

@Suite(.tags(.integration))
struct `The list of jobs` {
    /// Only `a` has run, on the node n9 of `TestRuns`, and only `c` is due within the hour.
    ///
    /// The wrong queries have four unknown names, and a cursor of another sort order. In the
    /// filters, `%22` is a quote and `%3C` is `<`; one that begins with `&` only sorts. The last
    /// checks find the one failure of `a` in the status, the list of problems and the statistics.
    @Test func `is filtered, sorted, counted and cut by the master`() async throws {
        let cluster = try await MasterCluster()
        let job = try await cluster.makeJob(
            "a",
            ["shell": "true", "labels": ["ETL"], "owner": "ops team"]
        )
        try await cluster.makeJob(
            "b",
            ["shell": "true", "labels": ["etl"], "schedule": "0 0 0 1 1 * 2099"]
        )
        try await cluster.makeJob(
            "c",
            ["shell": "true", "schedule": "* * * * *", "description": "x:y"]
        )
        #expect(try await cluster.names("/v1/jobs?filter=state:new") == ["a", "b", "c"])
        let runs = try await TestRuns(cluster)
        try await runs.finish(try await runs.start(job), as: .failed)
        // Each filter, with the one-letter names of the jobs that it lists, in order.
        let cases = [
            "state:failed,lost": "a", "tag:etl -state:failed": "b", "label:etl": "ab",
            "owner:%22ops team%22": "a", "next%3C1h": "c", "node:n9": "a", "%22x:y%22": "c",
            "&sort=-next": "bca", "&sort=-name": "cba",
        ]
        for (filter, names) in cases {
            let path = "/v1/jobs?filter=" + filter.replacing(" ", with: "%20")
            #expect(try await cluster.names(path).joined() == names, "\(filter)")
        }
        let page = try await cluster.ask(
            "GET",
            "/v1/jobs?sort=next&limit=1&fields=name,spec.schedule"
        )
        .document
        #expect(
            page["items"] == [["name": "c", "spec": ["schedule": "* * * * *"]]]
                && page["total"] == 3
        )
        #expect(
            try await cluster.names("/v1/jobs?sort=next&cursor=\(page.text("next"))") == ["b", "a"]
        )
        for wrong in [
            "filter=stat:failed", "filter=state:faild", "sort=size", "fields=nam",
            "sort=last&cursor=\(page.text("next"))",
        ] {
            #expect(try await cluster.ask("GET", "/v1/jobs?" + wrong).status == 400)
        }
        #expect(
            try await cluster.ask("GET", "/v1/jobs").document.column("status")[0]["last"]?["state"]
                == "failed"
        )
        #expect(
            try await cluster.ask("GET", "/v1/jobs?runs=20").document.column("status").map {
                $0["runs"]?.array?.count
            } == [1, 0, 0]
        )
        #expect(try await cluster.ask("GET", "/v1/attention").document.column("count").last == 1)
        let stats = try await cluster.ask("GET", "/v1/stats?job=a&days=2").document
        #expect(stats.column("failures").contains(1))
        try await cluster.end()
    }

    @Test func `accepts its own responses as input, and a re-imported crontab`() async throws {
        let cluster = try await MasterCluster()
        let job = try await cluster.makeJob("a").with(["spec": ["shell": "false"]])
        #expect(try await cluster.ask("PUT", "/v1/jobs/a", job).status == 200)
        // The document still carries version 1, so sending it again is a conflict.
        let late = try await cluster.ask("PUT", "/v1/jobs/a", job)
        #expect(late.status == 412 && late.document["current"]?["version"] == 2)
        #expect(
            try await cluster.send("GET", "/v1/jobs/a", headers: ["Accept": "application/yaml"])
                .text
                .hasPrefix("kind: job\n")
        )
        for (hour, action) in [(3, "create"), (4, "update")] {
            let plan = try await cluster.ask(
                "POST",
                "/v1/import:crontab",
                ["text": .string("0 \(hour) * * * backup\nnonsense\n")]
            ).document
            #expect(plan["lines"]?.array?.map { $0.text("action") } == [action, "refuse"])
        }
        try await cluster.end()
    }

    @Test func `accepts only one request body per idempotency key`() async throws {
        let cluster = try await MasterCluster()
        // An invalid request leaves the key free, a repetition succeeds, and another body fails.
        for (name, status) in [("A", 422), ("a", 201), ("a", 200), ("b", 422)] {
            #expect(
                try await cluster.ask(
                    "POST",
                    "/v1/jobs",
                    ["name": .string(name), "spec": ["shell": "true"]],
                    headers: ["Idempotency-Key": "k"]
                ).status == status
            )
        }
        #expect(try await cluster.ask("GET", "/v1/audit").document.column("subject") == ["a"])
        try await cluster.end()
    }

    @Test func `is refused to whoever asks too often, and to nobody else`() async throws {
        var settings = APISettings()
        settings.tokenRate = 1
        let cluster = try await MasterCluster(settings)
        let greedy = try await cluster.token(tenant: "acme", role: .reader)
        try await requireEventually {
            try await cluster.send("GET", "/v1/jobs", token: greedy).header("retry-after") == "1"
        }
        #expect(
            try await cluster.ask(
                "GET",
                "/v1",
                token: try await cluster.token(tenant: "acme", role: .reader)
            ).document["limits"]?["token_rate"] == 1
        )
        try await cluster.end()
    }
}
