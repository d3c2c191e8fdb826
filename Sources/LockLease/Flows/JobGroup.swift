// Which decisions of one call depend on each other.

package import Vocabulary

/// Jobs and keys of the ledger that were decided about together.
///
/// What a call has made of one group holds whatever has become of the others meanwhile.
package struct JobGroup: Equatable {
    package var jobs: Set<UID>
    package var ledgerKeys: Set<String>

    package init(jobs: Set<UID> = [], ledgerKeys: Set<String> = []) {
        self.jobs = jobs
        self.ledgerKeys = ledgerKeys
    }

    mutating func add(_ fact: StoreFact) {
        switch fact {
        case .ledger(let key): ledgerKeys.insert(key)
        case .job(let job), .work(let job), .past(let job, _): jobs.insert(job)
        }
    }

    package mutating func add(_ other: Self) {
        jobs.formUnion(other.jobs)
        ledgerKeys.formUnion(other.ledgerKeys)
    }

    package func overlaps(_ other: Self) -> Bool {
        !jobs.isDisjoint(with: other.jobs) || !ledgerKeys.isDisjoint(with: other.ledgerKeys)
    }
}

extension SliceFacts {
    /// All that was consulted or is among the `changed` jobs, in groups that have nothing in
    /// common.
    ///
    /// - Complexity: O(subjects²) comparisons of sets.
    package func groups(changing changed: [UID]) -> [JobGroup] {
        let subjects = Set(changed + consulted.keys.compactMap(\.self)).sorted()
        var groups: [JobGroup] = []
        for subject in subjects {
            var group = JobGroup(jobs: [subject])
            for fact in consulted[subject] ?? [] { group.add(fact) }
            let apart = groups.partition(by: group.overlaps)
            for other in groups[apart...] { group.add(other) }
            groups.replaceSubrange(apart..., with: [group])
        }
        // What was looked at for nobody in particular may have decided anything.
        return consulted[nil] == nil ? groups : [whole(changing: changed)]
    }

    /// The same as one group.
    package func whole(changing changed: [UID]) -> JobGroup {
        var group = JobGroup(jobs: Set(changed + consulted.keys.compactMap(\.self)))
        for fact in consulted.values.joined() { group.add(fact) }
        return group
    }
}
