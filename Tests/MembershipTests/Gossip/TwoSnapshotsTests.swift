import Gossip
import JobList
import ListFixtures
import Platform
import Testing
import Vocabulary

@testable import Membership

@Suite struct `A member that is loading its list from the store` {
    @Test func `reports no error when gossip offers a snapshot too`() async throws {
        let testCluster = try PeerCluster()
        let replica = try Replica(ReplicaSettings(path: testCluster.folder + "/list.db"))
        let driver = try GossipDriver(
            settings: testCluster.settings("a", seeds: []),
            list: replica,
            log: DaemonLog(name: "a", minimumLevel: .error),
            onChange: { _ in }
        )
        await driver.start()
        // An open installation stands for the load from the store; the member then asks itself.
        _ = try await replica.beginInstallation()
        let own = try #require(SocketAddress("127.0.0.1:\(driver.boundPort)"))
        await #expect(throws: ReplicaError.installing) {
            try await driver.fetchList(from: own, above: .zero)
        }
        #expect(SnapshotFetchError(ReplicaError.installing) == .busy)
        await driver.stop()
        await replica.close()
    }
}
