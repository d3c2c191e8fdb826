// Renders jobs, runs and members in Dkron's format.

internal import Gossip
internal import HTTPService
internal import Imports
internal import Manifests
internal import MemberAPI
internal import Operations
internal import Platform
internal import Vocabulary

extension DkronRequest {
    /// Whether Dkron's format can express the job's task.
    static func isShown(_ spec: JobSpec) -> Bool {
        switch spec.task {
        case .shell(let task): task.attached.isEmpty
        case .http: true
        case .container, .pod, .sql, .approval, .message, .worker, .executor, .ping: false
        }
    }

    static func list(_ items: [Value], of total: Int? = nil) -> HTTPResponse {
        .json(.array(items), headers: [("X-Total-Count", "\(total ?? items.count)")])
    }

    /// Renders jobs with each field as the client sent it, unless it was since changed in Rota.
    ///
    /// `isWanted` filters on a job's settings, before its runs are read.
    func views(
        _ entries: [StoredJob],
        where isWanted: (Value) -> Bool = { _ in true }
    ) async throws -> [Value] {
        let originals = try await operations.foreignJobs.originals(of: entries.map(\.record.key))
        var views: [Value] = []
        for ((record, job), original) in zip(entries, originals) {
            let name = record.key.name
            var view = DkronJob.document(name, JobDocument.encodeSpec(job.spec))
            if let original {
                let former = DkronJob.document(name, original.spec)
                let sent = DkronJob.appliedFields(of: original.document, by: original.spec)
                // A field is unchanged if it renders the same now as when the client sent it.
                view = view.with((sent.object ?? [:]).filter { view[$0.key] == former[$0.key] })
            }
            guard isWanted(view) else { continue }
            let ended = try await member.runs(of: record.uid, limit: Self.keptRuns).filter {
                !$0.state.isOpen
            }
            let succeeded = ended.filter(\.state.isSuccessful)
            let failed = ended.filter { !$0.state.isSuccessful }
            let next = try await member.nextStart(of: (record, job), after: SystemClock.wall)
            views.append(
                view.with([
                    "id": .string(view.text("name")),
                    "dependent_jobs": try await children(of: job),
                    "disabled": .bool(job.isDisabledForDkron),
                    "next": .string(next?.description ?? Self.zeroTime),
                    "status": ended.first.map { $0.state.isSuccessful ? "success" : "failed" }
                        ?? "",
                    "success_count": .of(succeeded.count),
                    "last_success": .of(succeeded.first?.finishedAt),
                    "error_count": .of(failed.count), "last_error": .of(failed.first?.finishedAt),
                ])
            )
        }
        return views
    }

    /// The job's downstream jobs, under the names that the client sent.
    private func children(of job: Job) async throws -> Value {
        let keys = job.links.followers.keys.sorted().map(caller.job)
        guard !keys.isEmpty else { return .null }
        let originals = try await operations.foreignJobs.originals(of: keys)
        return .array(zip(keys, originals).map { $1?.document["name"] ?? .string($0.name) })
    }

    /// Renders runs, each with the last `limit` bytes of its output, at most 64 KiB.
    func executions(_ runs: [RunRecord], of name: String, limit: Int) async -> [Value] {
        let logs = member.logs
        var views: [Value] = []
        for run in runs {
            let output = run.state.isOpen ? "" : await logs.output(of: run, limit: Self.outputBytes)
            let view = Self.view(
                run,
                output: String(decoding: output.utf8.suffix(limit), as: UTF8.self)
            )
            let isTruncated = output.utf8.count > min(limit, Self.outputBytes)
            views.append(
                view.with(["job_name": .string(name), "output_truncated": .bool(isTruncated)])
            )
        }
        return views
    }

    /// Renders a run; its `id` and `group` have times in Unix nanoseconds.
    static func view(_ run: RunRecord, output: String = "") -> Value {
        [
            "id": .string("\(run.claimedAt.unixMilliseconds)000000-\(run.node)"),
            "job_name": .string(run.name.name), "node_name": .string(run.node.text),
            "started_at": .of(run.claimedAt),
            "finished_at": .string(run.finishedAt?.description ?? Self.zeroTime),
            "success": .bool(run.state.isSuccessful), "output": .string(output),
            "group": .integer(run.key.scheduledTime.unixMilliseconds &* 1_000_000),
            "attempt": .of(run.key.attempt),
        ]
    }

    static func view(_ member: Member, for caller: Caller) -> Value {
        [
            "id": .string(member.name.text), "Name": .string(member.name.text),
            "Addr": .string(SocketAddress.split(member.httpAddress)?.host ?? ""),
            "Tags": .object(TagFilter(for: caller).tags(of: member).mapValues(Value.string)),
            // Serf's numbers for an alive and a failed member.
            "Status": member.isPresent ? 1 : 4,
        ]
    }
}

extension Job {
    /// Whether Dkron clients see the job as `disabled`.
    ///
    /// A pause with an end does not count: clients post back what they read, making it indefinite.
    var isDisabledForDkron: Bool { pause != nil && pause?.until == nil }
}
