// The reads and checks that maintenance windows, pauses and alert silences share.

internal import API
internal import Fields
internal import Gossip
internal import Messages
internal import Vocabulary

extension Editor {
    /// How far ahead a pause or silence may begin.
    private static let planningHorizon = Duration.seconds(366 * 86_400)

    /// The windows of `tenant` that are not over, earliest first.
    func windows(in tenant: String) async throws -> [MaintenanceWindow] {
        try await ledger.values(under: MaintenanceWindow.prefix(of: tenant))
            .map { MaintenanceWindow(lenient: $0.value) }
            .filter { $0.state(at: clock.now) != .over }
            .sorted { ($0.span.lowerBound, $0.id) < ($1.span.lowerBound, $1.id) }
    }

    /// Throws unless a pause or silence of `subject` can be scheduled to begin at `start`.
    func requirePlannable(_ start: Instant, for subject: String) throws {
        guard start <= clock.now + Self.planningHorizon else {
            throw Problem.field("from", Problems.starts.plannedTooFar(start))
        }
        try requireSupport(for: .scheduledPauses, "a future start time", of: subject)
    }

    /// Throws if `count` more silences would exceed the limit of `tenant`.
    func requireCapacity(forSilences count: Int, in tenant: String) async throws {
        let all = try await MessageLog(store).silences(at: clock.now)
        let present = all.count { $0.tenant == tenant }
        // This checks for room for one more, so count all new silences but the last as present.
        try TenantLimit.silences.requireCapacity(beside: present + count - 1, in: tenant)
    }
}
