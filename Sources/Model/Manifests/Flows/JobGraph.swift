package import Vocabulary

/// A validated graph of jobs that are connected by `after`, in topological order.
///
/// A chain is one first job, and the jobs without a schedule (followers) that run after it.
package struct JobGraph: Sendable {
    package typealias Member = (uid: UID, job: Job)

    /// The reason that the jobs do not form a valid graph, and the job where it was detected.
    struct LinkError: Error {
        let job: String
        let problem: Problem

        init(_ job: String, _ cause: Problem) {
            self.job = job
            let reason = Reasons.validation.singleError(cause.reason)
            problem = Problem(.fieldInvalid, reason, hint: cause.hint)
                .at("#/spec/after", cause.reason)
        }
    }

    /// The most jobs in a chain, since one run's end may update them all in one commit.
    package static let limit = 200

    /// The jobs by name, each with its links recomputed.
    package private(set) var members: [String: Member]
    /// The job names in topological order: each after all of its upstream jobs.
    package private(set) var order: [String] = []
    /// For each job, the first job of its chain, whose scheduled times it shares.
    package private(set) var chainRoots: [String: String] = [:]

    /// Builds and validates the graph.
    ///
    /// - Throws: A problem for an unknown upstream job, a cycle, or a job in two chains.
    package init(_ members: [String: Member]) throws(Problem) {
        do { try self.init(checking: members) } catch { throw error.problem }
    }

    init(checking members: [String: Member]) throws(LinkError) {
        self.members = members
        for name in members.keys { self.members[name]?.job.links = JobLinks() }
        for name in members.keys.sorted() { try visit(name, from: []) }
        for (first, chain) in Dictionary(grouping: chainRoots.values, by: \.self)
        where chain.count > Self.limit {
            throw LinkError(first, Problems.manifests.chainTooLong(first, Self.limit))
        }
    }

    /// Validates and links the job `name`, and appends it to ``order`` after its upstream jobs.
    ///
    /// `path` holds the downstream jobs that led here, to detect cycles. A job is visited once.
    private mutating func visit(_ name: String, from path: [String]) throws(LinkError) {
        guard chainRoots[name] == nil, let (uid, job) = members[name] else { return }
        if let start = path.firstIndex(of: name) {
            throw LinkError(name, Problems.manifests.chainCycle(path[start...] + [name]))
        }
        guard path.count <= Self.limit else {
            throw LinkError(name, Problems.manifests.chainTooLong(name, Self.limit))
        }
        let upstream = job.spec.flow.after.keys.sorted()
        for other in upstream {
            guard let upstreamUID = members[other]?.uid else {
                throw LinkError(name, Problems.manifests.chainBroken(name, other))
            }
            try visit(other, from: path + [name])
            // Only a job with a schedule of its own records the first job of each upstream chain.
            let first = job.spec.isFollower ? nil : chainRoots[other].flatMap { members[$0]?.uid }
            members[name]?.job.links.after[other] = upstreamUID
            members[name]?.job.links.chainRoots[other] = first
            members[other]?.job.links.followers[name] = uid
        }
        if job.spec.isFollower,
            let mismatched = upstream.first(where: { chainRoots[$0] != chainRoots[upstream[0]] })
        {
            let paths = [upstream[0], mismatched].map { [name] + pathToRoot(from: $0) }
            throw LinkError(name, Problems.manifests.chainForked(name, paths[0], paths[1]))
        }
        chainRoots[name] = job.spec.isFollower ? chainRoots[upstream[0]] : name
        order.append(name)
    }

    private func pathToRoot(from name: String) -> [String] {
        guard chainRoots[name] != name, let next = members[name]?.job.spec.flow.after.keys.min()
        else { return [name] }
        return [name] + pathToRoot(from: next)
    }

    /// The jobs that run after `first` in its chain if every run succeeds, in order.
    ///
    /// The job `skipped`, and jobs that are paused at `time`, do not run.
    package func followers(
        onSuccessOf first: String,
        at time: Instant? = nil,
        skipping skipped: String? = nil
    ) -> [String] {
        var succeeded: Set = [first]
        for name in order where name != first && name != skipped {
            guard chainRoots[name] == first, let job = members[name]?.job else { continue }
            if let time, job.isPaused(at: time) { continue }
            let runs = job.spec.flow.after.allSatisfy { other, required in
                required.isMet(by: succeeded.contains(other) ? .succeeded : .skipped)
            }
            if runs { succeeded.insert(name) }
        }
        return order.filter { $0 != first && succeeded.contains($0) }
    }

    /// The downstream jobs that run at `time` although `name` is paused.
    package func followers(despitePauseOf name: String, at time: Instant) -> [String] {
        guard let first = chainRoots[name], first != name else { return [] }
        let downstream = Set(followers(of: name))
        return followers(onSuccessOf: first, at: time, skipping: name).filter(downstream.contains)
    }

    /// Returns all direct and indirect downstream jobs of `name`, in order.
    package func followers(of name: String) -> [String] {
        var reached: Set = [name]
        for other in order {
            guard let upstream = members[other]?.job.links.after.keys else { continue }
            if !reached.isDisjoint(with: upstream) { reached.insert(other) }
        }
        return order.filter { $0 != name && reached.contains($0) }
    }
}
