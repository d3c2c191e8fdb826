// Helpers for building requests to the store.

package import LockLease
package import Vocabulary

extension RunFilter {
    /// The filter for the runs that match all the given criteria.
    package static func matching(
        tenant: String? = nil,
        job: UID? = nil,
        states: Set<RunState> = [],
        from: Instant? = nil,
        through: Instant? = nil,
        before: RunID? = nil,
        limit: Int = RunFilter().limit
    ) -> Self {
        var filter = Self()
        (filter.tenant, filter.job, filter.states) = (tenant, job, states)
        (filter.from, filter.through) = (from, through)
        (filter.before, filter.limit) = (before, limit)
        return filter
    }
}
