// Converts between XXL-JOB jobs and Rota jobs.

package import Vocabulary

/// Translates XXL-JOB's jobs, for imports and for its web API.
///
/// - SeeAlso: XXL-JOB 2.3 to 3.4, the table `xxl_job_info`.
package enum XXLJob {
    /// The spec fields that are set by a form posted to the web API.
    package static let specFields: Set = [
        "description", "owner", "schedule", "executor", "overlap", "misfire", "retries", "timeout",
        "shards", SpecPath.cooldown,
    ]
    /// The prefix of the label that stores an imported job's group number, for scripts.
    package static let groupLabel = "xxl-job-group="

    /// The value of `executor.pick` for each of XXL-JOB's routing strategies.
    private static let picks: [String: Value] = [
        "FIRST": "first", "FAILOVER": "first", "LAST": "last", "ROUND": "round", "RANDOM": "round",
        "LEAST_FREQUENTLY_USED": "round", "LEAST_RECENTLY_USED": "round", "CONSISTENT_HASH": "hash",
        "BUSYOVER": "idle",
    ]
    private static let overlaps: [String: Value] = [
        "SERIAL_EXECUTION": "queue", "DISCARD_LATER": "forbid", "COVER_EARLY": "replace",
    ]

    /// Returns a dump's job and group rows; jobs default to stopped, as in XXL-JOB's table.
    static func rows(ofDump text: String) throws(Untranslatable) -> [Value] {
        try SQLDump(text, tables: ["xxl_job_info", "xxl_job_group"]).rows.map { row in
            row.text("trigger_status").isEmpty ? row.with(["trigger_status": 0]) : row
        }
    }

    /// Translates the job rows, and makes child jobs run after their parents.
    ///
    /// `apps` maps group ids to app names, and overrides the group rows in `rows`. Its `*` entry is
    /// for jobs whose app is otherwise unknown.
    static func translate(_ rows: [Value], apps: [String: String]) -> [ImportedJob] {
        let rows = rows.map(camelCased)
        let groupRows = rows.filter { $0["jobGroup"] == nil && $0["executorHandler"] == nil }
        let groups = Dictionary(groupRows.map { ($0.text(at: "id") ?? "", $0) }) { $1 }
        let apps = groups.compactMapValues(app(in:)).merging(apps) { $1 }
        let sources = rows.filter { $0["jobGroup"] != nil || $0["executorHandler"] != nil }
        var jobs = sources.map { row in
            let group = row.text(at: "jobGroup") ?? ""
            var job = translate(row, app: apps[group] ?? app(in: row) ?? apps["*"])
            job.spec = job.spec.with(["labels": [.string(groupLabel + group)]])
            if groups[group]?["addressType"]?.isOn == true {
                job.fields["jobGroup"] = .changed(
                    .executors,
                    """
                    the app's manually entered executor addresses are not imported; send them to \
                    /jobgroup/save in Rota's XXL-JOB API
                    """
                )
            }
            return job
        }
        for (parent, row) in sources.enumerated() {
            let ids = (row.text(at: "childJobId") ?? "").split(separator: ",").map(\.trimmed)
            var unlinked: [Substring] = []
            for id in ids {
                // A child with its own schedule or another parent would end up waiting for both.
                guard let child = sources.firstIndex(where: { $0.text(at: "id") == String(id) }),
                    jobs[child].spec["after"] == nil,
                    jobs[child].isPaused || jobs[child].spec["schedule"] == nil
                else {
                    unlinked.append(id)
                    continue
                }
                jobs[child].follow(.string(jobs[parent].name))
            }
            guard !ids.isEmpty else { continue }
            jobs[parent].fields["childJobId"] =
                unlinked.isEmpty
                ? .imported("after, in the child job")
                : .changed(
                    .chain,
                    """
                    this job will not start these child jobs, which are missing or have another \
                    trigger too: \(unlinked.joined(separator: ", "))
                    """
                )
        }
        return jobs
    }

    /// Translates one job, without its child jobs.
    package static func translate(_ source: Value, app: String?) -> ImportedJob {
        let id = source.text(at: "id") ?? ""
        let handler = source.text("executorHandler")
        let name = [ForeignName.slug(handler.lowercased()), id].filter { !$0.isEmpty }
        var draft = Translation(
            source,
            title: "\(id) \(handler)",
            name: name.joined(separator: "-")
        )
        draft.map("id", as: "executor.id") { .of(try $0.wholeNumber(in: 1...Int(Int32.max))) }
        let group = source.text(at: "jobGroup") ?? ""
        draft.set("executor.app", .string(app.map(ForeignName.app) ?? "group-\(group)"))
        for path in ["jobGroup", "appname", "appName"] {
            draft.markMapped(path, to: "executor.app")
        }
        if app == nil {
            let how = "the job's app is unknown; pass --app \(group)=APPNAME"
            draft.markChanged("jobGroup", .executors, how)
        }
        draft.map("jobDesc", as: "description")
        draft.map("author", as: "owner")
        draft.map("executorHandler", as: "executor.handler")
        draft.map("executorParam", as: "executor.param")
        draft.pause(if: draft["triggerStatus"]?.scalar == "0", by: "triggerStatus")
        draft.set("misfire", "skip")  // The default, which `map` replaces if the field is set.
        draft.map(
            "misfireStrategy",
            as: "misfire",
            from: ["DO_NOTHING": "skip", "FIRE_ONCE_NOW": "latest"]
        )
        draft.set("overlap", "queue")
        draft.map("executorBlockStrategy", as: "overlap", from: overlaps)
        if draft.job.spec["overlap"] == "queue" {
            draft.markMapped(
                "executorBlockStrategy",
                to: "overlap, which queues at most one scheduled run"
            )
        }
        readSchedule(&draft)
        if draft["executorRouteStrategy"] == "SHARDING_BROADCAST" {
            draft.map("executorRouteStrategy", as: "shards") { _ in "executors" }
        } else {
            draft.map("executorRouteStrategy", as: "executor.pick", from: picks)
        }
        draft.map(seconds: "executorTimeout", as: "timeout")
        draft.map(retries: "executorFailRetryCount")
        draft.markLost(["alarmEmail"], .alerts, Translation.alerts)
        requireHandler(handler, &draft)
        draft.ignore(
            ["addTime", "updateTime", "triggerLastTime", "triggerNextTime"],
            Translation.state
        )
        return draft.finished()
    }

    /// Refuses a job that has no handler, or whose code XXL-JOB itself stores (a GLUE job).
    private static func requireHandler(_ handler: String, _ draft: inout Translation) {
        draft.markMapped("glueType", to: "executor")
        if (draft["glueType"] ?? "BEAN") != "BEAN" {
            let reason = "Rota sends no code to executors; write a handler or a shell job"
            draft.refuse("glueType", reason)
        } else if handler.isEmpty {
            draft.refuse("executorHandler", "this is missing")
        }
        draft.ignore(
            ["glueSource", "glueRemark", "glueUpdatetime"],
            "only XXL-JOB's GLUE jobs use this field"
        )
    }

    private static func readSchedule(_ draft: inout Translation) {
        draft.markMapped("scheduleType", to: "schedule")
        let path = draft["jobCron"] == nil ? "scheduleConf" : "jobCron"
        switch draft["scheduleType"]?.scalar ?? (draft[path] == nil ? "NONE" : "CRON") {
        case "NONE": draft.ignore([path], "the job has no schedule")
        case _ where draft[path] == nil: draft.refuse(path, "this is missing")
        case "CRON":
            draft.map(path, as: "schedule") { .string(try schedule(ofQuartz: $0.scalar ?? "")) }
        case "FIX_RATE":
            draft.map(path, as: "schedule") {
                .string("@every \(try $0.wholeNumber(in: 1...366 * 86_400))s")
            }
        case "FIX_DELAY":
            draft.map(seconds: path, as: SpecPath.cooldown)
            draft.set(fixedDelay: draft.job.spec.text(SpecPath.cooldown))
        case let other:
            let why = "\(other.quoted) is not supported; use NONE, CRON, FIX_RATE or FIX_DELAY"
            draft.refuse("scheduleType", why)
        }
    }

    /// Converts a Quartz cron expression, using weekday names because Quartz counts Sunday as 1.
    static func schedule(ofQuartz text: String) throws(Untranslatable) -> String {
        var fields = text.split(whereSeparator: \.isWhitespace).map {
            ($0.first == "/" ? "*" : "") + String($0)  // A bare step `/N` becomes `*/N`.
        }
        guard (6...7).contains(fields.count) else {
            throw Untranslatable(.string(text), write: "six or seven fields, seconds first")
        }
        let names = ["SUN", "MON", "TUE", "WED", "THU", "FRI", "SAT"]
        var days = ""
        var former = Character(",")
        // Only a digit that starts an entry or ends a range is a weekday; `L` alone is Saturday.
        for character in fields[5].uppercased() == "L" ? "7" : fields[5] {
            if let day = character.wholeNumberValue, former == "," || former == "-" {
                guard (1...7).contains(day) else {
                    throw Untranslatable(.string(fields[5]), write: "weekdays from 1 to 7")
                }
                days += names[day - 1]
            } else {
                days.append(character)
            }
            former = character
        }
        // An open-ended step stops at Saturday in Quartz, but at Sunday in Rota.
        fields[5] = days.split(separator: ",").map { entry in
            let parts = entry.split(separator: "/")
            let isOpen = parts.count == 2 && names.contains(parts[0].uppercased())
            return isOpen ? "\(parts[0])-SAT/\(parts[1])" : String(entry)
        }.joined(separator: ",")
        return fields.joined(separator: " ")
    }

    /// Converts the stored `spec` of an executor job to the form that XXL-JOB's admin lists.
    package static func document(_ spec: Value, id: Int, group: Int, isPaused: Bool) -> Value {
        let task = spec["executor"] ?? [:]
        let schedule = spec.text("schedule")
        let pace: Value = spec[SpecPath.cooldown] == nil ? "FIX_RATE" : "FIX_DELAY"
        let rate =
            schedule.hasPrefix("@every ") ? DurationText.parse(String(schedule.dropFirst(7))) : nil
        let routes = [
            "last": "LAST", "round": "ROUND", "hash": "CONSISTENT_HASH", "idle": "BUSYOVER",
        ]
        return [
            "id": .of(id), "jobGroup": .of(group), "jobDesc": .string(spec.text("description")),
            "author": .string(spec.text("owner")), "alarmEmail": "",
            "scheduleType": schedule.isEmpty ? "NONE" : rate == nil ? "CRON" : pace,
            "scheduleConf": .string(rate.map { "\($0.components.seconds)" } ?? schedule),
            "misfireStrategy": spec["misfire"] == "skip" ? "DO_NOTHING" : "FIRE_ONCE_NOW",
            "executorRouteStrategy": .string(
                spec["shards"] == nil ? routes[task.text("pick")] ?? "FIRST" : "SHARDING_BROADCAST"
            ),
            "executorHandler": .string(task.text("handler")),
            "executorParam": .string(task.text("param")),
            "executorBlockStrategy": .string(
                overlaps.first { $1 == (spec["overlap"] ?? "forbid") }?.key ?? "SERIAL_EXECUTION"
            ),
            "executorTimeout": .integer(spec.duration("timeout")?.components.seconds ?? 0),
            "executorFailRetryCount": spec["retries"]?["limit"] ?? spec["retries"] ?? 0,
            "glueType": "BEAN", "childJobId": "", "triggerStatus": isPaused ? 0 : 1,
        ]
    }

    private static func app(in row: Value) -> String? { (row["appname"] ?? row["appName"])?.string }

    /// Renames snake_case database columns to the API's camelCase fields.
    ///
    /// If several keys map to one field, the shortest wins, which is the API's own if present.
    private static func camelCased(_ row: Value) -> Value {
        let columns = (row.object ?? [:]).sorted { ($0.key.count, $0.key) < ($1.key.count, $1.key) }
        let members = columns.map { name, value in
            let words = (name == name.uppercased() ? name.lowercased() : name).split(separator: "_")
            let rest = words.dropFirst().map { $0.prefix(1).uppercased() + $0.dropFirst() }
            let field = String(words.first ?? "") + rest.joined()
            return (field == "childJobid" ? "childJobId" : field, value)
        }
        return .object(Dictionary(members) { first, _ in first })
    }
}

extension ImportedJob {
    /// Makes `parent` the job's only trigger, and clears a pause, which only disabled its schedule.
    mutating func follow(_ parent: Value) {
        dropSchedule(because: "the schedule was disabled; another job starts this one")
        spec = spec.with(["after": parent])
        isPaused = false
    }
}
