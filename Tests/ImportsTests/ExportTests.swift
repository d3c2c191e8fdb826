import Documents
import Testing
import Vocabulary

@testable import Imports

@Suite struct `A real-world export` {
    private static func cronJob(_ name: String, _ schedule: String, _ more: String = "") -> String {
        """
        kind: CronJob
        metadata: {name: \(name)}
        spec:
          schedule: "\(schedule)"
          jobTemplate: {spec: {template: {spec: {containers: [{command: [/a], \(more)}]}}}}
        ---

        """
    }

    @Test func `of Helm has other objects of the same name, and anchors`() throws {
        let text =
            "{kind: ServiceAccount, metadata: {name: a}}\n---\n"
            + Self.cronJob(
                "&name a",
                "@daily",
                // `<<` merges in `workingDir`, but the `command` that is already there wins.
                "args: [*name], <<: {workingDir: /srv, command: [/b]}"
            )
        let plan = try ImportKind.kubernetes.plan(at: "/a", ["/a": "# Source: a\n" + text])
        #expect(plan.skipped == ["ServiceAccount/a"])
        #expect(plan.jobs.map(\.refusal) == [nil])
        #expect(plan.jobs[0].spec["shell"] == ["argv": ["/a", "a"], "directory": "/srv"])
    }

    @Test func `is checked as apply checks it, job by job`() throws {
        // 31 February never comes, so the first job is imported without a schedule.
        let text =
            Self.cronJob("by-hand", "0 0 31 2 *")
            + Self.cronJob("odd", "@daily", "env: [{name: spring.profile, value: a}]")
        let jobs = try ImportKind.kubernetes.jobs(in: text)
        #expect(jobs[0].refusal == nil && jobs[0].spec["schedule"] == nil)
        #expect(
            jobs[1].refusal?.contains(#"env.0: "spring.profile" is not a valid variable name"#)
                == true
        )
    }

    /// If both day fields are restricted, Go fires when either matches, even with `*/2`.
    ///
    /// Such a field is therefore rewritten as a range. `?` means `*`.
    @Test(arguments: [
        ("0 3 */2 * 1", "0 3 1-31/2 * 1"), ("0 3 */2 * *", "0 3 */2 * *"),
        ("0 3 1 * */2", "0 3 1 * 0-6/2"),
        ("0 3 ? * 1/2", "0 3 * * 1-6/2"), ("TZ=UTC 0 3 */2 * 1", "TZ=UTC 0 3 1-31/2 * 1"),
    ])
    func `keeps the day matching of Go's cron library`(theirs: String, ours: String) throws {
        #expect(
            try ImportKind.kubernetes.job(in: Self.cronJob("a", theirs)).spec.text("schedule")
                == ours
        )
    }

    @Test func `of Cronicle inherits from its plugin and its category`() throws {
        let job = try ImportKind.cronicle.job(
            in: """
                global/plugins/0 - {"items":[{"id":"shellplug","uid":"backup","cwd":"/srv",\
                "env":{"A":"b"},"odd":1}]}
                global/categories/0 - {"items":[{"id":"old","enabled":0,"odd":1}]}
                global/schedule/0 - {"items":[{"id":"e1","title":"清理日志","enabled":1,\
                "category":"old","plugin":"shellplug","cpu_limit":0,"params":{"script":"true"}}]}
                """
        )
        // The event is enabled, but its category is not.
        #expect(job.isPaused)
        #expect(job.name == "qing-li-ri-zhi" && job.spec["description"] == "清理日志")
        let values = ["user", "directory", "environment.A"].map { job.spec.text(at: "shell." + $0) }
        #expect(values == ["backup", "/srv", "b"])
        // `odd` is an unknown field, and a `cpu_limit` of 0 is a setting that is turned off.
        #expect(job.ignoredFields == ["categories.odd", "cpu_limit", "plugins.odd"])
    }

    @Test(arguments: [
        ("Feë Tîgö", "fee-tigo"), ("Fee\u{308}", "fee"), ("Größe Łódź", "grosse-lodz"),
        ("Отчёт за день", "otchet-za-den"), ("DB備份2", "db-bei-fen-2"), ("🙂", ""),
    ])
    func `has names in any script`(title: String, name: String) {
        #expect(ForeignName.slug(title) == name)
    }

    @Test func `has its parents in any order, and none in a cycle`() throws {
        let pairs = [("child", "top"), ("top", ""), ("x", "y"), ("y", "x")]
        let text = pairs.map {
            "- {name: \($0), parent_job: '\($1)', executor: shell, executor_config: {command: a}}\n"
        }
        let jobs = try ImportKind.dkron.jobs(in: text.joined())
        // These are the indexes of "top" and "child"; "x" and "y" form a cycle and are left out.
        #expect(jobs.parentsFirst == [1, 0])
        #expect(jobs.map { $0.refusal == nil } == [true, true, false, false])
    }

    @Test(
        arguments: [
            (.kubernetes, cronJob("a", "@daily", "env: [{name: A, value: b}]"), 9),
            (.dkron, "{name: a, executor: shell, executor_config: {command: a}}", 2),
            (.dkron, "{name: a, executor: http, executor_config: {url: 'http://a/'}}", 2),
            (
                .cronicle,
                "{title: a, plugin: shellplug, timing: {hours: [1]}, params: {script: a}}", 3
            ),
            (.cronicle, "{title: a, plugin: urlplug, params: {url: 'http://a/'}}", 2),
            (.xxlJob, "{id: 1, jobGroup: 1, executorHandler: a}", 1),
        ] as [(ImportKind, String, Int)]
    )
    func `has unknown fields reported at every level`(
        kind: ImportKind,
        text: String,
        levels: Int
    ) throws {
        /// One copy of `value` for each of its mappings, with the unknown field `odd` added there.
        func variants(of value: Value) -> [(path: String, value: Value)] {
            if let first = value.array?.first {
                return variants(of: first).map { ("0." + $0, [$1]) }
            }
            guard let members = value.object else { return [] }
            return [("odd", value.with(["odd": 0]))]
                + members.flatMap { name, member in
                    variants(of: member).map { ("\(name).\($0)", value.with([name: $1])) }
                }
        }
        let all = variants(of: try YAML.parse(Array(text.utf8))[0])
        // `levels` is the number of mappings in the document, including the outermost.
        #expect(all.count == levels)
        for (path, value) in all {
            #expect(try kind.job(of: value).ignoredFields.contains(path), "\(path)")
        }
    }
}
