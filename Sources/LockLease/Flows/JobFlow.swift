// The store's view of a job's chain, shards and pool.

package import Vocabulary

/// A job's dependencies, shards, pool and other settings that link its runs; most jobs have none.
package struct JobFlow: Equatable, Sendable {
    /// An upstream job that must finish first.
    struct Dependency: Equatable {
        let name: String
        let job: UID
        let end: RequiredOutcome
        /// The first job of the upstream chain, if the dependent job has its own schedule.
        let first: UID?
    }

    var needs: [Dependency] = []
    /// How long to wait for `needs`; set only if the job has both needs and a schedule.
    var within: Duration?
    /// The jobs that depend directly on this one.
    var followers: [UID] = []
    /// The names of the upstream results that the job receives.
    var inputNames: [String] = []
    var shards: Sharding?
    /// How long a shard waits for its node.
    var startDeadline = Duration.zero
    var pool: String?
    var priority = 0
    var pausedUntil: Instant?
    var plannedPauses: [Pause] = []
    /// Whether the job's chain must finish one scheduled time before it starts the next.
    var isSerial = false
    /// The minimum delay between the end of a run and the job's next start.
    var cooldown: Duration?
    /// The extra time that a task may run while its node cannot reach the store.
    var outageGrace = Duration.zero
    /// Where in Kubernetes the job's Pods run, if it uses Pods.
    var site: PodSite?

    init() {}

    /// Derives the flow of `job`, or `nil` if each scheduled time is a single independent run.
    package init?(_ job: Job) {
        guard job.spec.needsFlows || !job.links.isEmpty else { return nil }
        let flow = job.spec.flow
        needs = flow.after.sorted { $0.key < $1.key }.compactMap { name, end in
            job.links.after[name].map {
                Dependency(name: name, job: $0, end: end, first: job.links.chainRoots[name])
            }
        }
        within = needs.isEmpty || job.spec.isFollower ? nil : flow.within
        followers = job.links.followers.values.sorted()
        inputNames = job.spec.inputNames.sorted()
        (shards, startDeadline) = (flow.shards, job.spec.startDeadline)
        (pool, priority) = (flow.pool, flow.priority)
        pausedUntil = job.pause?.end
        plannedPauses = job.plannedPauses.map { Pause(reason: "", since: $0.since, until: $0.end) }
        isSerial = flow.isSerial
        cooldown = flow.cooldown
        outageGrace = flow.outageGrace
        site = job.spec.pod?.site
    }

    /// Whether the job has no schedule, and is started only by its upstream jobs.
    var isFollower: Bool { !needs.isEmpty && within == nil }
    /// Whether claiming a scheduled time queues a start instead of running at once.
    var defersStart: Bool {
        within != nil || shards != nil || pool != nil || isSerial || cooldown != nil
    }

    func isPaused(at now: Instant) -> Bool {
        now <= (pausedUntil ?? .startOfTime)
            || Pause.inForce(nil, planned: plannedPauses, at: now) != nil
    }
}

extension JobFlow: StoredValue {
    package func write(to writer: inout ByteWriter) {
        writer.put(each: needs) { writer, need in
            for text in [need.name, need.job.text, need.end.rawValue] { writer.put(text) }
            writer.put(need.first) { $0.put($1.text) }
        }
        writer.put(within) { $0.put($1) }
        writer.put(each: followers) { $0.put($1.text) }
        writer.put(each: inputNames) { $0.put($1) }
        writer.put(shards?.text ?? "")
        writer.put(startDeadline)
        writer.put(pool) { $0.put($1) }
        writer.put(Int64(priority))
        writer.put(pausedUntil) { $0.put($1) }
        // Members before 0.3.0 stop reading here.
        writer.put(each: plannedPauses) { writer, pause in
            for time in [pause.since, pause.end] { writer.put(time) }
        }
        writer.put(isSerial)
        // An optional field is written if it or a later one is set.
        let hasGrace = outageGrace > .zero
        if cooldown != nil || site != nil || hasGrace { writer.put(cooldown ?? .zero) }
        if site != nil || hasGrace { writer.put(site?.description ?? "") }
        if hasGrace { writer.put(outageGrace) }
    }

    package init(from reader: inout ByteReader) throws(UnreadableValue) {
        needs = try reader.list { reader in
            Dependency(
                name: try reader.text(),
                job: UID(try reader.text()),
                end: try reader.choice(),
                first: try reader.flag() ? UID(reader.text()) : nil
            )
        }
        within = try reader.flag() ? reader.duration() : nil
        followers = try reader.texts().map { UID($0) }
        inputNames = try reader.texts()
        shards = Sharding(text: try reader.text())
        startDeadline = try reader.duration()
        pool = try reader.flag() ? reader.text() : nil
        priority = Int(try reader.number())
        pausedUntil = try reader.flag() ? reader.instant() : nil
        guard !reader.isAtEnd else { return }
        plannedPauses = try reader.list {
            Pause(reason: "", since: try $0.instant(), until: try $0.instant())
        }
        isSerial = try reader.flag()
        cooldown = reader.isAtEnd ? nil : try reader.duration()
        if cooldown == .zero { cooldown = nil }  // Zero is written in place of `nil`.
        site = reader.isAtEnd ? nil : PodSite(try reader.text())
        if !reader.isAtEnd { outageGrace = try reader.duration() }
    }
}

/// Information that only a node has, sent with its claim of a job that has a ``JobFlow``.
package struct ClaimContext: Equatable, Sendable {
    package var tenant = ""
    /// The nodes that may run the job.
    package var nodes: [NodeName] = []
    /// When the first job of each upstream chain was last due, for each claimed scheduled time.
    ///
    /// Both times are compared without their jitter.
    package var lastDue: [Instant: [UID: Instant]] = [:]
    /// The delay that jitter added to each claimed scheduled time, if any.
    package var jitter: [Instant: Duration] = [:]
    /// The parameters that the job declares.
    package var parameters: [String: JobParameter] = [:]
    /// The parameter values that the job's schedules set for each claimed scheduled time.
    package var scheduled: [Instant: [String: String]] = [:]
    /// Whether the job's runs must be given their inputs.
    package var needsInputs = false
    /// Whether the job's task is an approval, whose wait continues when it moves to another node.
    package var isApproval = false
    /// Set if the claim may restart a run that was given back, and is too late for that.
    package var lateStartLimit: LateStartLimit?

    package init() {}
}
