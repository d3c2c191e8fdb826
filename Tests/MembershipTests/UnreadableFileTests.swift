import Foundation
import LockLease
import Platform
import TestSupport
import Testing
import Vocabulary

@testable import Membership

@Suite struct `A file that cannot be read` {
    private let folder: TestFolder

    init() throws { folder = try TestFolder() }

    /// Not even root can read a link to itself, but it can be replaced.
    private func makeUnreadable(_ path: String) throws {
        try FileManager.default.createSymbolicLink(atPath: path, withDestinationPath: path)
    }

    @Test func `is not replaced by a new identity`() throws {
        try makeUnreadable(folder.path("identity"))
        #expect(throws: SystemError.self) { _ = try KeyFiles.identity(in: folder.path("")) }
    }

    @Test func `leaves the boot epoch to the clock`() throws {
        try makeUnreadable(folder.path("epoch"))
        let before = UInt64(SystemClock.wall.unixMilliseconds)
        #expect(try GossipFiles.nextBootEpoch(folder.path("epoch")) >= before)
    }

    @Test func `does not end the hold of a session, unlike a missing file`() throws {
        let term = HoldDeadline(ofHoldFile: folder.path("hold"))
        #expect(term.hasPassed(at: SystemClock.monotonic))
        try makeUnreadable(term.path)
        #expect(!term.hasPassed(at: SystemClock.monotonic))
    }
}
