// Splits the data that one store call used into independent groups, to limit write conflicts.

package import Vocabulary

/// Jobs and ledger entries that were read or written for related decisions.
///
/// A call's result for one group stays valid regardless of concurrent changes to the others.
package struct JobGroup: Equatable {
    package var jobs: Set<UID>
    package var ledgerKeys: Set<String>

    package init(jobs: Set<UID> = [], ledgerKeys: Set<String> = []) {
        self.jobs = jobs
        self.ledgerKeys = ledgerKeys
    }

    mutating func add(_ fact: FlowDataKey) {
        switch fact {
        case .ledger(let key): ledgerKeys.insert(key)
        case .job(let job), .work(let job), .history(let job, _): jobs.insert(job)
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
    /// Groups the `changed` jobs with the data read for them, merging groups that share any.
    ///
    /// - Complexity: O(jobs²) comparisons of sets.
    package func groups(changing changed: [UID]) -> [JobGroup] {
        let subjects = Set(changed + consulted.keys.compactMap(\.self)).sorted()
        var groups: [JobGroup] = []
        for subject in subjects {
            var group = JobGroup(jobs: [subject])
            for fact in consulted[subject] ?? [] { group.add(fact) }
            let firstOverlapping = groups.partition(by: group.overlaps)
            for other in groups[firstOverlapping...] { group.add(other) }
            groups.replaceSubrange(firstOverlapping..., with: [group])
        }
        // Data that was not read for one particular job may have affected any decision.
        return consulted[nil] == nil ? groups : [whole(changing: changed)]
    }

    /// Returns all data that the call read and the `changed` jobs as a single group.
    package func whole(changing changed: [UID]) -> JobGroup {
        var group = JobGroup(jobs: Set(changed + consulted.keys.compactMap(\.self)))
        for fact in consulted.values.joined() { group.add(fact) }
        return group
    }
}
