// Installing a snapshot in one call.

internal import Gossip
package import JobList
package import Vocabulary

extension ReplicatedList {
    /// Replaces the whole copy by `records`, which are in key order.
    package func install(
        _ records: [ObjectRecord],
        at position: Position
    ) async throws(ReplicaError) {
        await dropInstallation()
        let installation = try await beginInstallation()
        do throws(ReplicaError) {
            try await installation.add(SnapshotChunk(records, at: position, isLast: true))
            _ = try await finishInstallation()
        } catch {
            await dropInstallation()
            throw error
        }
    }
}
