// Finds the jobs that a selector matches now, for everything that stores one.

package import API
internal import Gossip
package import LockLease
package import Vocabulary

extension Editor {
    /// The jobs of `tenant` as they will be after `edits`, with all that `selectors` need of them.
    ///
    /// - Complexity: O(jobs of the tenant); they are decoded only for labels and owners.
    package func candidates(
        for selectors: [JobSelector],
        in tenant: String,
        after edits: [ObjectEdit] = []
    ) async throws -> [JobSelector.Candidate] {
        let isByName = selectors.allSatisfy(\.isByName)
        let edits = edits.filter { $0.key.kind == .job }
        let replaced = Set(edits.map(\.sourceKey))
        var jobs = edits.filter { $0.body != nil }.map {
            JobSelector.Candidate($0.key.name, isByName ? nil : $0.job?.spec)
        }
        try await catchUp()
        try await replica.forEach(.job, in: tenant) { record in
            guard !replaced.contains(record.key) else { return }
            jobs.append(JobSelector.Candidate(record.key.name, isByName ? nil : record.jobSpec))
        }
        return jobs
    }

    /// Refuses to store `selector` while a member would not understand it.
    func requireSupport(for selector: JobSelector, of name: String) throws {
        guard !selector.hasOnlyPrefixes else { return }
        try requireSupport(for: .jobSelectors, GatedFeature.newTerms, of: name)
    }
}

extension SelectionView {
    /// The summary of those of `jobs` that `selector` matches.
    package init(of selector: JobSelector, among jobs: [JobSelector.Candidate]) {
        let names = jobs.filter(selector.matches).map(\.name)
        self.init()
        (count, self.names) = (names.count, Array(names.sorted().prefix(Self.nameLimit)))
    }
}
