import Documents
import HTTPClient
import TestSupport
import Testing
import Vocabulary

@testable import Master

/// Pins real answers field by field: null, absent and empty are three different things to clients.
@Suite(.tags(.integration)) struct `The API responses for` {
    /// Sends each line of `requests` (`METHOD PATH [BODY]`), and returns a log of the responses.
    private func transcript(of requests: String, at cluster: MasterCluster) async throws -> String {
        var text = ""
        for line in requests.split(separator: "\n") {
            let words = line.split(separator: " ", maxSplits: 2).map(String.init)
            let body = try words.dropFirst(2).first.map { try JSON.parse(Array($0.utf8)) }
            let headers = ["PATCH", "DELETE"].contains(words[0]) ? ["If-Match": "*"] : [:]
            var answer = try await cluster.send(words[0], words[1], body, headers: headers)
            // A slow master returns an incomplete response, so repeat the request in that case.
            try await requireEventually {
                guard answer.text.contains(#""complete":false"#) else { return true }
                answer = try await cluster.send(words[0], words[1], body, headers: headers)
                return false
            }
            let tags = ["etag", "rota-revision"].filter { answer.header($0) != nil }
            text += ">> \(line)\n\((["\(answer.status)"] + tags).joined(separator: " "))\n"
            text += masked(answer.text) + "\n"
        }
        return text
    }

    /// Replaces the ids, durations and times that differ from run to run.
    ///
    /// Times before 2025 are kept, because they follow from the fixed dates in the requests.
    private func masked(_ text: String) -> String {
        text.replacing(/20(?:2[5-9]|[3-9]\d)-\d\d-\d\d(?:[T ][\d:.]+Z?)?/, with: "TIME")
            .replacing(/"uid":"\w+"/, with: #""uid":"UID""#)
            .replacing(/"rev":"[\d.]+"/, with: #""rev":"REV""#)
            .replacing(/"id":"\w{26}"/, with: #""id":"RUN""#)
            .replacing(/"duration_ms":\d+/, with: #""duration_ms":0"#)
    }

    private func expect(_ requests: String, named name: String) async throws {
        let cluster = try await MasterCluster()
        try expectGolden(try await transcript(of: requests, at: cluster), named: name)
        try await cluster.end()
    }

    @Test func `jobs match the golden file`() async throws {
        let requests = """
            POST /v1/jobs?dry_run=1 {"name":"a","spec":{"shell":"true"}}
            POST /v1/jobs {"name":"a","spec":{"shell":"true","schedule":"@yearly"}}
            POST /v1/jobs {"name":"b","spec":{"shell":"true","after":{"a":"ended"}}}
            POST /v1/jobs {"spec":{"shell":"true"}}
            POST /v1/jobs {"name":"c","tenant":"shop","spec":{"shell":"true"}}
            PUT /v1/jobs/b {"version":1,"kind":7,"uid":7,"status":null,"spec":{"after":"a",\
            "shell":"id"}}
            PUT /v1/jobs/b {"version":"2","spec":{"shell":"id"}}
            PATCH /v1/jobs/b {"spec":{"timeout":"5m"}}
            PATCH /v1/jobs/b {"spec":null}
            POST /v1/jobs/a:pause {"reason":"disk"}
            POST /v1/jobs/a:pause {"reason":"sums","until":"2099-01-01T00:00:00Z"}
            GET /v1/jobs/a/next?from=2020-01-01T00:00:00Z&to=2021-06-01T00:00:00Z
            GET /v1/jobs/b/next
            POST /v1/jobs/a:backfill {"from":"2020-01-01T00:00:00Z","to":"2023-01-01T00:00:00Z",\
            "limit":2,"plan":true}
            POST /v1/jobs/a:resume {"reason":"disk"}
            POST /v1/jobs/a:resume {"reason":null}
            GET /v1/jobs?limit=1&runs=2&language=zh
            GET /v1/jobs?count=1&fields=name,status.words&cursor=
            GET /v1/jobs?fields=dry_run
            GET /v1/jobs?watch=1&count=0
            GET /v1/jobs/a/graph
            GET /v1/jobs/a/graph?at=2020-01-01T00:00:00Z
            GET /v1/jobs/a/why?at=2020-01-01T00:00:00Z
            GET /v1/next
            GET /v1/load?n=1&from=2020-01-01T00:00:00Z
            GET /v1/stats?days=1&job=a
            GET /v1/stats?day=2020-01-01
            GET /v1/stats?day=2020-01-01&days=1
            DELETE /v1/jobs/b?dry_run=1
            DELETE /v1/jobs/b
            GET /v1/jobs/b/versions?limit=2
            GET /v1/jobs/a/versions/3
            POST /v1/jobs/b/versions/1:restore
            """
        try await expect(requests, named: "jobs.txt")
    }

    @Test func `a job with runs match the golden file`() async throws {
        let cluster = try await MasterCluster()
        let runs = try await TestRuns(cluster)
        let job = try await cluster.makeJob("a", ["shell": "true", "schedule": "@yearly"])
        try await runs.finish(try await runs.start(job), as: .failed)
        let text = try await transcript(of: "GET /v1/jobs/a?runs=2", at: cluster)
        try expectGolden(text, named: "job-with-runs.txt")
        try await cluster.end()
    }

    @Test func `calendars and schedules match the golden file`() async throws {
        let event = #"BEGIN:VEVENT\nDTSTART:20200501\nEND:VEVENT"#
        let requests = """
            POST /v1/apply {"items":[{"kind":"calendar","name":"days","spec":{}}]}
            GET /v1/calendars/days
            PUT /v1/calendars/days?dry_run=1 {"version":1,"spec":{"weekdays":["mon"]}}
            PUT /v1/calendars/days {"version":1,"spec":null}
            PATCH /v1/calendars/days {"spec":{"include":["2020-05-01"]}}
            GET /v1/calendars
            POST /v1/calendars:preview?year=2020 {"spec":{"include":["05-01..05-02"]}}
            POST /v1/calendars:read?days_off=1 {"text":"BEGIN:VCALENDAR\\n\(event)\\nEND:VCALENDAR"}
            POST /v1/schedules:preview {"schedule":"@daily","n":0,"after":"2020-01-01T00:00:00Z",\
            "calendar":{"only":"days"}}
            POST /v1/schedules:preview?language=zh {"schedule":["0 1 * * *",\
            {"cron":"0 2 * * *"}],"n":2,"dst":null,"after":"2020-01-01T00:00:00Z"}
            POST /v1/schedules:preview {"schedule":"@daily","after":"soon"}
            POST /v1/schedules:preview {}
            DELETE /v1/calendars/days
            """
        try await expect(requests, named: "calendars.txt")
    }

    @Test func `manifests and their objects match the golden file`() async throws {
        let pool = #"{"kind":"pool","name":"db","spec":{"limit":2}}"#
        let channel = #"{"kind":"channel","name":"ops","spec":{"type":"sendmail","to":"ada"}}"#
        let template = #"{"kind":"template","name":"short","spec":{"text":"x"}}"#
        let policy = #"{"kind":"policy","name":"all","spec":{"when":"lost","channel":"ops"}}"#
        let other = #"{"kind":"pool","name":"api","spec":{"limit":1}}"#
        let requests = """
            POST /v1/apply {"items":[\(pool),\(other),\(channel),\(template),\(policy)]}
            POST /v1/apply?prune_kinds=pool&dry_run=1 {"items":[\(pool)]}
            POST /v1/apply {}
            GET /v1/pools?limit=1
            GET /v1/pools?cursor=api
            GET /v1/pools/db
            GET /v1/channels
            GET /v1/templates/short
            GET /v1/policies/none
            DELETE /v1/policies/all?dry_run=1
            DELETE /v1/pools/db
            POST /v1/import:crontab?dry_run=1 \
            {"text":"@daily true\\n@reboot true\\n61 * * * * id\\n","where":{"nodes":["n1"]}}
            POST /v1/import:crontab {"prefix":"web1/"}
            POST /v1/manifests:convert {"name":7,"kind":null,"spec":{"later":[1]}}
            """
        try await expect(requests, named: "manifests.txt")
    }
}
