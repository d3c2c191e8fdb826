import API
import Testing
import Vocabulary

@testable import Operations

/// The rules are those of `SpecConflict`.
///
/// A new spec applies at once. If the earlier spec is sent again, it wins over the known rivals
/// until it has not been sent for 100 s. A conflict is listed after ten minutes.
@Suite struct `A job that one build declares in several ways` {
    private let shop: ServiceFixture

    init() throws { shop = try ServiceFixture() }

    /// Declares each of `hours` once a minute; returns the job's hour after each declaration.
    @discardableResult
    private func declare(_ hours: [Int], minutes: Int = 1, build: Int = 0) async throws -> [Int] {
        var seen: [Int] = []
        for _ in 0..<minutes {
            for hour in hours {
                _ = try await shop.operations.apps.declare(
                    [["name": "nightly", "spec": ["schedule": .string("0 \(hour) * * *")]]],
                    of: "billing",
                    build: build,
                    newestLiveBuild: build,
                    as: .editor
                )
                let spec = try await shop.operations.editor.job("nightly", tenant: "acme").job.spec
                seen += (0..<24).filter { spec.schedule == "0 \($0) * * *" }
            }
            try await shop.operations.rejections.saveRefusals()
            shop.clock.advance(by: .seconds(60))
        }
        return seen
    }

    private func listed() async throws -> [String] {
        try await shop.operations.rejections.listedRefusals().map(\.reason.code)
    }

    /// `count` processes declare the hours 1 to `count`, and then only the hour `left` remains.
    @Test(arguments: [2, 20], [1, 2])
    func `keeps its earlier spec, and is listed until one is left`(
        count: Int,
        left: Int
    ) async throws {
        try await declare(Array(1...count))
        #expect(try await Set(declare(Array(1...count), minutes: 11)) == [1])
        #expect(try await listed() == ["job-contested"])
        #expect(
            try await shop.operations.rejections.listedRefusals().first?.summary.code
                == "app-contested"
        )
        // After two minutes the other side has been silent for 100 s, which ends the conflict.
        #expect(try await declare([left], minutes: 2).last == left)
        #expect(try await listed() == [])
    }

    @Test func `follows restarts and a rollback at once`() async throws {
        // Each hour is new, or is the earlier spec, so every declaration applies.
        #expect(try await declare([1, 2, 1, 3, 4]) == [1, 2, 1, 3, 4])
    }

    @Test func `follows a rolling deploy, and is not listed`() async throws {
        // Eight minutes are too short for a listing. Hour 1 wins until 100 s after its last time.
        try await declare([1, 2], minutes: 8)
        #expect(try await listed() == [])
        // Hour 1 was last declared 60 s before the first of these, and 120 s before the second.
        #expect(try await declare([2], minutes: 3) == [1, 2, 2])
    }

    @Test func `follows a higher build at once`() async throws {
        try await declare([1, 2], minutes: 12)
        #expect(try await declare([2], build: 1) == [2])
        #expect(try await listed() == [])
    }

    @Test(arguments: [false, true])
    func `reports the fields it keeps, but none for the only worker`(isOnly: Bool) async throws {
        try await declare([1, 2, 1])
        // Hour 2 is now a known rival of hour 1, so it applies only if no other worker exists.
        let answer = try await shop.operations.apps.declare(
            [["name": "nightly", "spec": ["schedule": "0 2 * * *"]]],
            of: "billing",
            build: 0,
            newestLiveBuild: 0,
            isOnlyWorker: isOnly,
            as: .editor
        )
        #expect(answer.results.first?.kept == (isOnly ? [] : ["schedule"]))
        #expect(answer.results.first?.action.known == (isOnly ? .update : .unchanged))
    }

    /// `back` has the hours that are declared after the outage, and `end` is the job's last hour.
    @Test(arguments: [([2, 1], 1), ([2], 2)])
    func `stays contested over an outage, if both sides return`(back: [Int], end: Int) async throws
    {
        try await declare([1, 2], minutes: 2)
        shop.clock.advance(by: .seconds(300))
        // Silence during an outage does not count, so hour 1 is kept. That applies to the second
        // outage only if both hours were declared in between.
        #expect(try await Set(declare(back)) == [1])
        shop.clock.advance(by: .seconds(300))
        #expect(try await declare([2]) == [end])
    }
}
