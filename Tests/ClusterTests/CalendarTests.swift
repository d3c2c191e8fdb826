import Foundation
import TestSupport
import Testing

/// A calendar's edit is in force on every node from the moment it is acknowledged.
@Suite(.cleansUp, .serialized) struct `A job that uses a calendar` {
    @Test(.tags(.integration))
    func `stops once the calendar's edit has returned, and starts again after the next`()
        async throws
    {
        let cluster = try await TestCluster(nodes: 3)
        let evidence = cluster.path("evidence")
        try await apply(cluster, calendar: "weekdays: []")
        try cluster.write(
            """
            kind: job
            name: tick
            spec:
              schedule: "* * * * * *"
              shell: echo "$ROTA_SCHEDULED_AT" >> \(evidence)
              misfire: all(100)
              overlap: allow
              calendar:
                except: [freeze]
            """,
            to: "job.yaml"
        )
        let added = try await cluster.rota("apply", "-f", cluster.path("job.yaml"), "--yes")
        try #require(added.code == 0, "\(added.err)")
        // `weekdays: []` is a calendar without days, so it excludes nothing yet.
        await eventually("the first starts") { instants(cluster).count > 2 }

        let day = { (offset: Double) in
            ISO8601DateFormatter().string(from: Date().addingTimeInterval(offset)).prefix(10)
        }
        // Freeze yesterday through tomorrow, so that passing midnight makes no difference.
        try await apply(cluster, calendar: "include: [\(day(-86_400))..\(day(86_400))]")
        let closed = Date()
        await eventually("some seconds are over") {
            Date().timeIntervalSince(closed) > 4
        }
        #expect(instants(cluster).filter { $0 > closed } == [])
        let why = try await cluster.rota("why", "tick")
        #expect(why.out.contains("freeze"), "\(why.out)\(why.err)")
        #expect(why.out.contains("calendar: excluded"), "\(why.out)")

        // A calendar that a job uses cannot be removed; exit code 5 means a conflict.
        let refused = try await cluster.rota("calendar", "rm", "freeze", "--yes")
        #expect(refused.code == 5 && refused.err.contains("tick"), "\(refused.err)")
        // Exit code 0 means that today is in the calendar.
        #expect(try await cluster.rota("calendar", "test", "freeze", String(day(0))).code == 0)
        let explained = try await cluster.rota("job", "explain", "tick")
        #expect(explained.out.contains("not on freeze"), "\(explained.out)\(explained.err)")
        // An export applies without changes, for which `--plan` exits with 0.
        let exported = try await cluster.rota("export")
        let same = try await cluster.rota("apply", "-f", "-", "--plan", input: exported.out)
        #expect(same.code == 0, "\(same.out)\(same.err)")
        try await checkThatTheExamplesApply(cluster)

        let reopening = Date()
        try await apply(cluster, calendar: "weekdays: []")
        let open = Date()
        await eventually("it starts again") { instants(cluster).contains { $0 > open } }
        // Excluded times are not caught up, although the job has `misfire: all(100)`.
        let between = instants(cluster).filter { $0 > closed && $0 < reopening }
        #expect(between == [], "started for what was not due")
        let starts = instants(cluster)
        #expect(Set(starts).count == starts.count, "started twice")
    }

    private func checkThatTheExamplesApply(_ cluster: TestCluster) async throws {
        let examples = URL(filePath: #filePath).deletingLastPathComponent()
            .deletingLastPathComponent().deletingLastPathComponent().appending(path: "examples")
        let loaded = try await cluster.rota(
            "apply",
            "-f",
            examples.appending(path: "calendars").path,
            "-f",
            examples.appending(path: "jobs").path,
            "--plan"
        )
        #expect(loaded.out.contains("+ calendar/cn-workdays"), "\(loaded.out)\(loaded.err)")
        #expect(loaded.out.contains("+ job/morning"), "\(loaded.out)\(loaded.err)")
    }

    private func apply(_ cluster: TestCluster, calendar spec: String) async throws {
        try cluster.write(
            "kind: calendar\nname: freeze\nspec:\n  \(spec)\n",
            to: "calendar.yaml"
        )
        let applied = try await cluster.rota("apply", "-f", cluster.path("calendar.yaml"), "--yes")
        try #require(applied.code == 0, "\(applied.err)\(applied.out)")
    }

    /// The instants that were started, as the task itself wrote them down.
    private func instants(_ cluster: TestCluster) -> [Date] {
        let formatter = ISO8601DateFormatter()
        return cluster.read("evidence").split(separator: "\n").compactMap {
            formatter.date(from: String($0))
        }
    }
}
