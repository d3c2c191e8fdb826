import API
import LockLease
import Manifests
import StoreFixtures
import Testing
import Vocabulary

@testable import Operations

@Suite struct `A job that an earlier release has saved` {
    private static let indented = "{\n  \"to\": \"a b\",\n  \"amount\": 1.50\n}"
    private static let compact = #"{"amount":1.5,"to":"a b"}"#
    private static let spec: Value = ["shell": "cat", "timers": [:]]
    private static let admin = Caller(
        name: "root",
        tenant: "acme",
        role: .admin,
        clusterRole: .admin
    )

    private let shop: ServiceFixture

    /// Commits the job `old` as releases up to 0.4.0 did, in a cluster that has had a node.
    init() async throws {
        shop = try ServiceFixture()
        // The notifier's record shows that a node has run, and the lack of a node profile
        // shows that its release was older than 0.4.0.
        try await shop.store.post([.put(MessageKeys.notifier, Array("{}".utf8))])
        let editor = shop.operations.editor
        let job = Job(spec: try await editor.spec(Self.spec, tenant: "acme"))
        let edit = Editor.put(job, as: Caller.editor.job("old"), expecting: .absent)
        _ = try await editor.commit([edit], as: .editor)
    }

    /// The payload that the task of a new timer gets.
    private func received(
        _ text: String = indented,
        by job: String = "old",
        in other: ServiceFixture? = nil
    ) async throws -> String {
        let timers = (other ?? shop).operations.timers
        var request = TimerRequest()
        request.delay = .seconds(60)
        request.payload = .verbatim(text)
        let key = RequestID.random.text
        _ = try await timers.changeTimers(of: job, [TimerItem(.set, key, request)], as: .editor)
        return try await timers.timer(key, of: job, as: .editor).plan.data.payload
    }

    @Test(arguments: [
        (indented, compact),
        ("[\n 0.12345678901234567890123\n]", "[0.12345678901234567890123]"),
        ("[\n12345678901234567890123\n]", "[12345678901234567890123]"),
    ])
    func `gets a payload on one line, with all its digits`(
        sent: String,
        wanted: String
    ) async throws {
        #expect(try await received(sent) == wanted)
    }

    /// A node profile is the trace of release 0.4.0; the form stays after the profile is pruned.
    @Test func `gets it as it was sent if the cluster has already passed exact payloads`()
        async throws
    {
        try await shop.store.post([NodeProfile.blank.write(for: SessionID(1))])
        #expect(try await received() == Self.indented)
        try await shop.store.pruneNodeProfiles()
        let edited = try await shop.operations.jobs
            .patchJob("old", with: ["timeout": "1m"], expecting: .anything, as: .editor)
        #expect(edited.warnings.isEmpty)
        #expect(try await received() == Self.indented)
    }

    @Test func `gets it as it was sent if no node has ever run`() async throws {
        try await shop.store.post([.remove(MessageKeys.notifier)])
        #expect(try await received() == Self.indented)
    }

    @Test func `says that this changes when it is brought back after its deletion`() async throws {
        let jobs = shop.operations.jobs
        _ = try await jobs.remove("old", expecting: .anything, as: .editor)
        let restored = try await jobs.rollBack("old", to: "1", as: .editor)
        #expect(restored.warnings == [Reasons.warnings.payloadNowExact()])
        #expect(try await received() == Self.indented)
    }

    @Test func `keeps one line through all that does not edit its spec`() async throws {
        let operations = shop.operations
        try await operations.payloadForms.recordDefault()
        try await shop.store.post([NodeProfile.blank.write(for: SessionID(1))])
        _ = try await operations.pauses.pause("old", as: .editor)
        let saved = try await operations.jobs
            .replace("old", with: Self.spec, expecting: .anything, as: .editor)
        #expect(saved.warnings.isEmpty)
        _ = try await operations.renames.renameJob("old", to: "renamed", as: .editor)
        try await shop.makeJob("new", Self.spec)
        #expect(try await received(by: "renamed") == Self.compact)
        #expect(try await received(by: "new") == Self.indented)
    }

    @Test(arguments: ["patch", "replace", "apply"])
    func `says at its next edit that this changes`(way: String) async throws {
        func edit(timeout: Value, _ intent: Intent) async throws -> Bool {
            let (operations, spec) = (shop.operations, Self.spec.with(["timeout": timeout]))
            let warnings =
                switch way {
                case "patch":
                    try await operations.jobs
                        .patchJob("old", with: spec, expecting: .anything, as: .editor, intent)
                        .warnings
                case "replace":
                    try await operations.jobs
                        .replace("old", with: spec, expecting: .anything, as: .editor, intent)
                        .warnings
                default:
                    try await operations.manifests
                        .apply([["name": "old", "spec": spec]], as: .editor, intent)
                        .steps.flatMap(\.warnings)
                }
            return warnings.contains(Reasons.warnings.payloadNowExact())
        }
        // A dry run warns but keeps the form. The first real edit warns and changes it, and the
        // second has nothing to warn about. Deleting the job removes the record of its form.
        #expect(try await edit(timeout: "1m", .dryRun))
        #expect(try await received() == Self.compact)
        #expect(try await edit(timeout: "1m", .once))
        #expect(try await received() == Self.indented)
        #expect(try await !edit(timeout: "2m", .once))
        _ = try await shop.operations.jobs.remove("old", expecting: .anything, as: .editor)
        #expect(try await shop.store.ledger(under: LedgerKind.payloadForm.prefix).isEmpty)
    }

    /// A row has the release that made the backup, and the payload after the restore.
    ///
    /// A backup of 0.3.0 implies the compact form. One of 0.4.0 has no default form, so the new
    /// cluster's applies. One of this release carries the default form of its own cluster.
    @Test(arguments: [("0.3.0", compact), ("0.4.0", indented), (rotaVersion, compact)])
    func `is restored with the form that it had`(release: String, wanted: String) async throws {
        let new = try ServiceFixture()
        try await new.operations.payloadForms.recordDefault()
        let backup = try shop.operations.backups.backup(as: Self.admin)
        let restore = try new.operations.backups.restore(as: Self.admin)
        let mark = try await backup.begin()
        try await restore.begin(mark, release: release)
        if release == rotaVersion {
            try await restore.add(backup.ledger(after: "") + backup.additionalEntries())
        }
        let objects = try await backup.objects(after: nil, since: mark.revision).objects
        _ = try await restore.add(objects, from: mark)
        _ = try await restore.finish(mark.id)
        #expect(try await received(in: new) == wanted)
        // The backup has not written the default form, since it must work in a store that is full.
        #expect(try await shop.store.ledger(LedgerKind.payloadDefault.prefix) == nil)
    }
}
