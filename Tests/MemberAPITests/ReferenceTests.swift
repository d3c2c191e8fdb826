import ReferencePages
import CommandTable
import MemberAPI
import TestSupport
import Testing

@Suite struct `The metrics` {
    private func table(of reporter: Metric.Reporter) -> String {
        let rows = Metric.allCases.filter { $0.reporter == reporter }.map { metric in
            let labels = metric.labels.map { "`\($0)`" }.joined(separator: ", ")
            return ["`\(metric.rawValue)`", metric.kind.rawValue, labels, metric.help]
        }
        return MarkdownTable.text(["metric", "type", "labels", "what it is"], rows)
    }

    @Test func `match the generated reference page`() throws {
        let page = """
            # Metrics

            Every member answers `GET /metrics` in the text format of Prometheus. It needs a
            [token](../operate/users.md) of a reader. \
            [Monitoring](../operate/monitoring.md) says how to scrape.
            Counters begin at 0 when a member starts. This page is generated.

            ## Of every member

            \(table(of: .every))

            ## Of a node

            \(table(of: .node))

            ## Of a master

            \(table(of: .master))

            """
        try expectGolden(page, named: "../../../docs/reference/metrics.md")
    }

    @Test func `are announced once, and their labels stay text`() {
        var page = MetricsPage()
        page.add(.requests, count: 3, "200", "GET")
        page.add(.requests, count: 1, "404", "a\"b\\c\n")
        page.add(.stagger, 0.25)
        page.add(.stale, while: true)
        let samples = [
            #"rota_http_requests_total{code="200",method="GET"} 3"#,
            #"rota_http_requests_total{code="404",method="a\"b\\c\n"} 1"#,
            "rota_stagger_seconds 0.25", "rota_stale 1",
        ]
        let lines = page.text.split(separator: "\n").map(String.init)
        #expect(lines.filter { !$0.hasPrefix("#") } == samples)
        let types = [
            "rota_http_requests_total counter", "rota_stagger_seconds gauge", "rota_stale gauge",
        ]
        #expect(lines.filter { $0.hasPrefix("# TYPE") } == types.map { "# TYPE \($0)" })
    }
}

extension Metric {
    /// Which members export a metric.
    enum Reporter: Sendable { case every, node, master }

    var reporter: Reporter {
        switch self {
        case .buildInfo, .revision, .members, .storeUp, .failures: .every
        case .troubles, .timers, .timerDelay, .deliveries, .requests, .lastSuccess, .lastOutcome,
            .lastDuration, .nextTime, .omittedJobs:
            .master
        case .slots, .usedSlots, .activeRuns, .endedRuns, .waitingCompletions, .endsLate,
            .sessionLost,
            .notifierWakes, .jobs,
            .due, .catchingUp, .claims, .claimItems, .lostClaims, .stagger, .draining, .clockOff,
            .diskFull, .stale, .spans, .waitingSpans:
            .node
        }
    }
}
