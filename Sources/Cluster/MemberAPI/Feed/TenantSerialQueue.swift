/// Runs each tenant's work one piece at a time, in order, so that none takes all processors.
actor TenantSerialQueue {
    /// The queued work of each tenant; a tenant has an entry only while its work is running.
    private var waiting: [String?: [CheckedContinuation<Void, Never>]] = [:]

    /// Runs `work` in the tenant's turn; it must not wait for anything slow, such as a client.
    nonisolated func run<Result, Failure>(
        for tenant: String?,
        _ work: () async throws(Failure) -> Result
    ) async throws(Failure) -> Result {
        await begin(tenant)
        do {
            let result = try await work()
            await end(tenant)
            return result
        } catch {
            await end(tenant)
            throw error
        }
    }

    private func begin(_ tenant: String?) async {
        if waiting[tenant] == nil {
            waiting[tenant] = []
        } else {
            await withCheckedContinuation { waiting[tenant]?.append($0) }
        }
    }

    private func end(_ tenant: String?) {
        if waiting[tenant]?.isEmpty == false {
            waiting[tenant]?.removeFirst().resume()
        } else {
            waiting[tenant] = nil
        }
    }
}
