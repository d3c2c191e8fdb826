import Foundation
import Gossip
import LockLease
import SQLite
import TestSupport
import Testing
import Vocabulary

@testable import JobList
@testable import ListFixtures

/// The state on disk after a process dies while one list replaces another.
///
/// Guards against a partial copy that is used as the list, a list that is lost between closing and
/// renaming, and a log that is read with another file.
@Suite struct InstallationCrashTests {
    private let folder: ListFolder
    private let replica: Replica
    private let old: History
    private let new: History

    init() async throws {
        folder = try ListFolder()
        replica = try Replica(ReplicaSettings(path: folder.database))
        var old = History()
        old.commitJobs(50)
        var new = old
        new.commitJobs(30)
        new.commit([(History.key("job-000003"), nil)])
        (self.old, self.new) = (old, new)
        _ = try await replica.apply(old.batches)
    }

    /// Loads all of the new list beside the old one, without putting it in use.
    private func loaded() async throws -> ReplicaBuilder {
        let installation = try await replica.beginInstallation()
        try await installation.add(SnapshotChunk(new.records, at: new.head, isLast: true))
        return try #require(installation as? ReplicaBuilder)
    }

    /// A copy of the folder as a crash at this moment would leave it.
    private func crashImage() throws -> ListFolder {
        let image = try ListFolder()
        try folder.image(to: image)
        return image
    }

    /// Expects that the next process finds `history` in `image`, and can continue it.
    private func expectList(
        _ history: History,
        in image: ListFolder,
        sourceLocation: SourceLocation = #_sourceLocation
    ) async throws {
        var history = history
        let revived = try Replica(ReplicaSettings(path: image.database))
        #expect(await revived.filesSetAside.isEmpty, sourceLocation: sourceLocation)
        #expect(await revived.position() == history.head, sourceLocation: sourceLocation)
        let records = try await revived.everything()
        #expect(records == history.records, sourceLocation: sourceLocation)
        // The new list is built under this name, and no such file may remain after the restart.
        #expect(
            try !image.files.contains { $0.hasPrefix("replica.db.fresh") },
            sourceLocation: sourceLocation
        )
        let next = history.commit([(History.key("later"), "later")])
        #expect(
            try await revived.apply([next]) == .applied(next.position),
            sourceLocation: sourceLocation
        )
        await revived.close()
        let again = try Replica(ReplicaSettings(path: image.database))
        #expect(await again.position() == next.position, sourceLocation: sourceLocation)
        #expect(await again.filesSetAside.isEmpty, sourceLocation: sourceLocation)
    }

    @Test func `is the old list while the new one is being loaded, indexed and synced`()
        async throws
    {
        let installation = try await replica.beginInstallation()
        let copy = try #require(installation as? ReplicaBuilder)
        try await expectList(old, in: try crashImage())
        let half = Array(new.records.prefix(40))
        try await copy.add(SnapshotChunk(half, at: new.head, isLast: false))
        try await expectList(old, in: try crashImage())
        let rest = Array(new.records.dropFirst(40))
        try await copy.add(SnapshotChunk(rest, at: new.head, isLast: true))
        try await expectList(old, in: try crashImage())
        _ = try await copy.finalize()
        // The new list is complete and synced, but is not used until it has been renamed.
        try await expectList(old, in: try crashImage())
    }

    @Test func `is the old list between its closing and the renaming`() async throws {
        let (path, _) = try await loaded().finalize()
        let fresh = try crashImage()
        await replica.close()
        let closed = try crashImage()
        #expect(try !closed.files.contains("replica.db-wal"))
        // Build the state just before the renaming: the closed old list, and the new one beside it.
        try FileManager.default.copyItem(
            atPath: "\(fresh.path)/\((path as NSString).lastPathComponent)",
            toPath: "\(closed.path)/\((path as NSString).lastPathComponent)"
        )
        try await expectList(old, in: closed)
    }

    @Test func `is the new list from the renaming on`() async throws {
        let (path, position) = try await loaded().finalize()
        #expect(position == new.head)
        let fresh = try crashImage()
        await replica.close()
        let renamed = try crashImage()
        // Do the renaming by hand: the new list takes the place of the closed old one.
        try FileManager.default.removeItem(atPath: renamed.database)
        try FileManager.default.copyItem(
            atPath: "\(fresh.path)/\((path as NSString).lastPathComponent)",
            toPath: renamed.database
        )
        try await expectList(new, in: renamed)
    }

    @Test func `is the new list once it is in use, and with what came after it`() async throws {
        _ = try await loaded()
        #expect(try await replica.finishInstallation() == new.head)
        try await expectList(new, in: try crashImage())
        var later = new
        later.commitJobs(3)
        _ = try await replica.apply(Array(later.batches.suffix(3)))
        try await expectList(later, in: try crashImage())
    }

    @Test func `never combines the new list with the old write-ahead log`() async throws {
        _ = try await loaded()
        // A reader of the old file keeps its log from being removed when it is closed.
        do {
            let guest = try Connection(path: folder.database)
            try guest.run("BEGIN")
            _ = try guest.query("SELECT count(*) FROM object") { $0.integer(0) }
            await #expect(throws: ReplicaError.self) { _ = try await replica.finishInstallation() }
            try await expectList(old, in: try crashImage())
            #expect(try await replica.everything() == old.records)
            try guest.run("COMMIT")
        }
        // The complete new list was kept, so the next installation needs no more chunks.
        _ = try await replica.beginInstallation()
        #expect(try await replica.finishInstallation() == new.head)
        try await expectList(new, in: try crashImage())
    }
}
