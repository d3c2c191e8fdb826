// The paged lists of jobs, runs and next fire times, in the XXL-JOB admin's format.

internal import CronEval
internal import Fields
internal import HTTPService
internal import Imports
internal import LockLease
internal import Manifests
internal import MemberAPI
internal import Operations
internal import Platform
internal import Vocabulary

extension XXLJobForms {
    /// The number of most recent runs that are searched.
    private static let runLimit = 1_000

    private var zones: ZoneCatalog { member.operations.editor.zones }

    func listJobs() async throws -> HTTPResponse {
        let groups = try await groups()
        let now = SystemClock.wall
        let texts = ["jobDesc", "executorHandler", "author"]
        let status = Int(form.text("triggerStatus")) ?? -1  // 0 is paused, 1 active, -1 both.
        var found = jobs.sorted { $0.id > $1.id }.map { entry in
            let row = XXLJob.document(
                JobDocument.encodeSpec(entry.job.spec),
                id: entry.id,
                group: groups[entry.task.app] ?? 0,
                isPaused: entry.job.isPaused(at: now)
            )
            return (entry: entry, row: row)
        }
        found.removeAll { _, row in
            let hasOtherStatus = status >= 0 && row.count("triggerStatus") != status
            return !matchesNumber("jobGroup", row.count("jobGroup")) || !matchesText(row, texts)
                || hasOtherStatus
        }
        for index in pageRange(of: found.indices) {
            let ((record, job, _, _), row) = found[index]
            let next =
                job.isPaused(at: now)
                ? nil : try await member.nextStart(of: (record, job), after: now)
            let last = try await member.runs(of: record.uid, limit: 1).first?.key.scheduledTime
            found[index].row = row.with([
                "triggerNextTime": .integer(next?.unixMilliseconds ?? 0),
                "triggerLastTime": .integer(last?.unixMilliseconds ?? 0),
            ])
        }
        return page(found.map(\.row), filters: texts + ["jobGroup", "triggerStatus"])
    }

    func listRuns() async throws -> HTTPResponse {
        let groups = try await groups()
        let jobID = Int(form.text("jobId")) ?? 0
        let wanted = jobs.filter { entry in
            jobID > 0 ? entry.id == jobID : matchesNumber("jobGroup", groups[entry.task.app])
        }
        let entries = Dictionary(wanted.map { ($0.record.uid, $0) }) { $1 }
        var filter = RunFilter.matching(tenant: caller.tenant, limit: Self.runLimit)
        filter.job = wanted.count == 1 ? wanted[0].record.uid : nil
        (filter.from, filter.through) = try await span(form.text("filterTime"))
        let rows = try await member.runs(filter).compactMap { run -> Value? in
            // XXL-JOB's `logStatus` and `handleCode` for running, succeeded and failed.
            let (status, code) =
                run.state.isOpen ? (3, 0) : run.state.isSuccessful ? (1, 200) : (2, 500)
            guard let entry = entries[run.key.job], matchesNumber("logStatus", status) else {
                return nil
            }
            return [
                "id": .integer(ExecutorTask.logID(of: run.id)), "jobId": .of(entry.id),
                "jobGroup": .of(groups[entry.task.app]),
                "executorHandler": .string(entry.task.handler),
                "triggerTime": .of(run.claimedAt), "triggerCode": 200,
                "triggerMsg": .string("rota run show \(run.id)"), "handleTime": .of(run.finishedAt),
                "handleCode": .of(code), "handleMsg": .string(run.reason),
            ]
        }
        return page(rows, filters: ["jobGroup", "jobId", "logStatus", "filterTime"])
    }

    /// The next five times of a schedule in the tenant's zone, read by way of a placeholder job.
    func nextTimes() async throws -> HTTPResponse {
        var job = XXLJob.translate(form.with(["executorHandler": "any"]), app: "any")
        job.check(zones)
        if let refusal = job.refusal { throw Problem(.badRequest, .relaying(refusal)) }
        let zone = try await tenantZone()
        let text = job.spec.text("schedule")
        let schedule = ifValid { try Schedule(parsing: text, zone: zone, in: zones, seed: "") }
        let times = sequence(first: SystemClock.wall) { schedule?.next(after: $0) }.dropFirst()
            .prefix(5).map { time in
                let wall = time + .seconds(zones.offset(at: time, in: zone) ?? 0)
                return String(wall.description.prefix(19).replacing("T", with: " "))
            }
        return XXLJobEndpoint.reply(.of(times)).reportingIgnored(job.ignoredFields)
    }

    /// Whether each of the `fields` of `row` contains the text that the form gives for it, if any.
    func matchesText(_ row: Value, _ fields: [String]) -> Bool {
        fields.allSatisfy { form.text($0).isEmpty || row.text($0).contains(form.text($0)) }
    }

    /// Responds with the requested page of `rows`, in the format of the client's XXL-JOB version.
    ///
    /// `filters` names the form fields that the caller has already applied, so that they are not
    /// reported as ignored.
    func page(_ rows: [Value], filters: [String]) -> HTTPResponse {
        let page = Value.array(Array(rows[pageRange(of: rows.indices)]))
        let total = Value.of(rows.count)
        let response =
            form["offset"] != nil || form["pagesize"] != nil
            ? XXLJobEndpoint.reply(["total": total, "data": page])
            : .json(["recordsTotal": total, "recordsFiltered": total, "data": page])
        return response.reportingIgnored(
            form.fields(besides: filters + ["offset", "pagesize", "start", "length"])
        )
    }

    private func pageRange(of all: Range<Int>) -> Range<Int> {
        let start = UInt32(form.text("offset")) ?? UInt32(form.text("start")) ?? 0
        let length = UInt32(form.text("pagesize")) ?? UInt32(form.text("length")) ?? 10
        return all.dropFirst(Int(start)).prefix(Int(length))
    }

    /// Whether `number` passes a numeric filter, in which zero or less matches everything.
    private func matchesNumber(_ field: String, _ number: Int?) -> Bool {
        Int(form.text(field)).map { $0 <= 0 || $0 == number } ?? true
    }

    private func tenantZone() async throws -> String {
        let tenant = try await member.operations.editor.tenant(caller.tenant)
        // The tenant's defaults, applied to a placeholder job, give the zone.
        let spec = tenant.completing(["schedule": "@daily"], replacing: nil)
        return spec[JobSpec.name(of: \.timeZone)]?.string ?? JobSpec.blank.timeZone
    }

    /// Parses `filterTime`, if any: two times in the tenant's zone, each read as an `@at` schedule.
    private func span(_ text: String) async throws -> (from: Instant?, through: Instant?) {
        guard !text.isEmpty else { return (nil, nil) }
        let zone = try await tenantZone()
        let ends = text.prefix(100).split(separator: " - ").compactMap { wall in
            let text = "@at " + wall.replacing(" ", with: "T")
            let schedule = ifValid { try Schedule(parsing: text, zone: zone, in: zones) }
            return schedule?.previous(before: .endOfTime)
        }
        guard ends.count == 2 else {
            throw Problem.field("filterTime", Problems.compat.filterTimeInvalid())
        }
        return (ends[0], ends[1] + .milliseconds(999))  // The last second is included.
    }
}
