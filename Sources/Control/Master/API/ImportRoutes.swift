// Texts of other forms, for clients that cannot read them by themselves.

internal import JobList
internal import Crontab
internal import Documents
internal import HTTPService
internal import LockLease
internal import Manifests
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// `POST /v1/import:crontab` and `/v1/manifests:convert`.
struct ImportRoutes: Sendable {
    let master: MasterParts

    var routes: [Route] {
        [
            Route(
                "POST",
                "/v1/import:crontab",
                .to(.applyManifests),
                .does(
                    "Makes a crontab's lines jobs; a second import doubles nothing",
                    .crontabPlan
                ),
                takes: [.trial],
                body: ["text", "prefix", "time_zone", "user", "user_field", "where"],
                crontab
            ),
            Route(
                "POST",
                "/v1/manifests:convert",
                .signedIn,
                .does(
                    "Answers a manifest as it is, in JSON or YAML by Accept",
                    .mapping,
                    media: ["application/yaml"]
                ),
                body: ["kind", "name", "spec"]
            ) { call throws(Problem) in .json(try call.document()) },
        ]
    }

    private func crontab(_ call: Call) async throws(Problem) -> HTTPResponse {
        var plan = try plan(call)
        plan.rename(
            EarlierImport(try await jobs(like: plan, call), plan.wishes).fit(plan.jobs).names
        )
        let applied = try await master.operations.apply(
            plan.manifests,
            as: master.caller(call),
            try call.intent()
        )
        let actions = Dictionary(applied.steps.map { ($0.name, $0.action.rawValue) }) { $1 }
        let lines = plan.lines.map { line in
            let outcome: Value =
                switch line.outcome {
                case .noted(let note): ["action": "note", "notes": .of([note])]
                case .refused(let why): ["action": "refuse", "notes": .of([why])]
                case .job(let name, let words, let notes):
                    [
                        "action": .of(actions[name]), "job": .string(name), "words": .string(words),
                        "notes": .of(notes),
                    ]
                }
            return outcome.with(["line": .of(line.number), "text": .string(line.text)])
        }
        return .changed(
            [
                "lines": .array(lines), "items": .array(plan.manifests),
                "refused": .of(plan.refusedCount),
            ],
            call,
            headers: [("Rota-Revision", applied.revision.description)]
        )
    }

    private func plan(_ call: Call) throws(Problem) -> CrontabPlan {
        let document = try call.document()
        guard let text = document["text"]?.string else {
            throw .field("text", "send the crontab, as crontab -l prints it")
        }
        guard let hasUsers = (document["user_field"] ?? false).bool else {
            throw .field("user_field", "write true or false")
        }
        var wishes = CrontabWishes()
        wishes.prefix = try call.text("prefix", of: document, example: "web1/") ?? ""
        wishes.zone = try call.text("time_zone", of: document, example: "Europe/Berlin")
        wishes.user = try call.text("user", of: document, example: "backup")
        wishes.members["where"] = document["where"]
        if hasUsers, wishes.user != nil {
            throw .field("user", "each line names its own; leave this out")
        }
        return try CrontabPlan(
            reading: text,
            layout: hasUsers ? .system : .user,
            wishes,
            zones: master.zones,
            within: CrontabPlan.Bounds(
                lines: Limits.crontabLines,
                bytes: Limits.crontabBytes,
                memberBytes: JSON.bytes(.object(wishes.members)).count
            )
        )
    }

    private func jobs(like plan: CrontabPlan, _ call: Call) async throws(Problem) -> [Value] {
        let matches = EarlierImport.matcher(for: plan.jobs)
        var jobs: [Value] = []
        try await master.replica.forEach(.job, in: call.tenant) { record in
            guard record.key.name.hasPrefix(plan.wishes.prefix) else { return }
            let job = ObjectDocument.value(of: record)
            if matches(job) { jobs.append(job) }
        }
        return jobs
    }
}
