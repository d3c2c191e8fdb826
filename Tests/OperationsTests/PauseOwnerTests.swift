import Manifests
import Synchronization
import Testing
import Vocabulary

@testable import Operations

@Suite struct `The pauses of a job` {
    private static let end = ServiceFixture.start.advanced(by: .seconds(3_600))
    private static let owned: [Pause.Part] = [
        .disabledByClient, .ofApp("billing"), .undeclared(by: "billing"),
        .ofWindow("w1", reason: "new disks", until: end, catchesUp: true),
        .ofWindow("w2", reason: "", until: end, catchesUp: false),
    ]

    private let shop: ServiceFixture

    init() async throws {
        shop = try ServiceFixture()
        try await post(disabled: false)
    }

    /// Saves the job as another scheduler's client does, which may pause it with `disabled`.
    private func post(disabled: Bool) async throws {
        _ = try await shop.operations.foreignJobs.putForeignJob(
            "pay",
            ["shell": "true"],
            replacing: ["shell"],
            isPaused: disabled,
            as: .editor
        )
    }

    private var parts: [Pause.Part] {
        get async throws { try await shop.pause(of: "pay")?.parts ?? [] }
    }

    /// The last two reasons imitate the texts of a client's pause and of a window's.
    @Test(arguments: ["wrong amounts", "disabled", "x (window w1, catches up)"], [nil, end])
    func `of a user are left alone by a client, whatever they say`(
        reason: String,
        until: Instant?
    ) async throws {
        let users = Pause.Part(reason: reason, until: until)
        _ = try await shop.operations.pauses.pause("pay", reason: reason, until: until, as: .editor)
        try await post(disabled: false)
        #expect(try await parts == [users])
        try await post(disabled: true)
        #expect(try await parts == [users, .disabledByClient])
        let rest = try await shop.operations.pauses.setDisabled(false, job: "pay", as: .editor)
        #expect(rest?.parts == [users])
    }

    @Test func `each have room for a long reason`() async throws {
        let reasons = ["a", "b", "c"].map { String(repeating: $0, count: 1_000) }
        for reason in reasons {
            _ = try await shop.operations.pauses.pause("pay", reason: reason, as: .editor)
        }
        _ = try await shop.operations.pauses.resume("pay", from: reasons[1], as: .editor)
        #expect(try await parts.map(\.reason) == [reasons[0], reasons[2]])
    }

    @Test func `are stored as text while a member is too old for their owners`() async throws {
        shop.fleet.outdated.withLock { $0 = [NodeName("n2")] }
        _ = try await shop.operations.pauses.pause("pay", reason: "wrong amounts", as: .editor)
        try await post(disabled: true)
        #expect(try await shop.pause(of: "pay")?.storedParts == [])
        try await post(disabled: false)
        #expect(try await parts == [Pause.Part(reason: "wrong amounts")])
    }

    @Test(arguments: owned.map { [$0] } + [owned])
    func `keep their owners in the list, and get them back from old text`(all: [Pause.Part]) throws
    {
        var pause = Pause(all, since: ServiceFixture.start)
        let job = Job(spec: JobSpec(task: .shell(ShellTask(command: "true"))), pause: pause)
        #expect(try JobDocument.decodeBody(JobDocument.encodeBody(job)).pause?.storedParts == all)
        // Without stored parts, as from an old release, they are parsed from the reason's text.
        pause.storedParts = []
        #expect(pause.parts == all)
    }

    @Test func `keep their owners in a text that had to be shortened`() {
        let long = String(repeating: "x", count: 900)
        let all: [Pause.Part] = [
            .init(reason: long), .ofWindow("w1", reason: long, until: Self.end, catchesUp: true),
        ]
        let text = Pause(all, since: .epoch).reason
        // Earlier releases limit a reason to 1,024 bytes.
        #expect(text.utf8.count <= 1_024)
        #expect(Pause(reason: text, since: .epoch).parts.map(\.owner) == all.map(\.owner))
    }
}
