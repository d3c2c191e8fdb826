// Compares the search with a slow evaluator that is obviously correct.

import CronProof
import FoundationEssentials
import TestSupport
import Testing

/// Random schedules, compared with `CronProof`'s reference; `make prove-cron` does it at length.
///
/// `ROTA_CRON_CASES` sets the total number of schedules, and `ROTA_CRON_SEED` their seed. The
/// tally counts the answers that were checked, so the expected counts are only lower bounds.
@Suite(.tags(.randomized)) struct `The schedule search, compared with a reference` {
    static let environment = ProcessInfo.processInfo.environment
    static let schedules = environment["ROTA_CRON_CASES"].flatMap { Int($0) } ?? 3_000
    static let seed = environment["ROTA_CRON_SEED"].flatMap { UInt64($0) } ?? 20_241_103

    /// Throws at the first difference; the tests check the tally so that they cannot pass idly.
    private func prove(_ kind: ProofKind) throws -> ProofTally {
        let prover = try Prover(seed: Self.seed)
        var tally = ProofTally()
        for batch in 0..<kind.batches(for: Self.schedules) {
            try prover.run(kind, batch: batch, into: &tally)
        }
        return tally
    }

    @Test func `around clock changes all fires are found, from both sides`() throws {
        let tally = try prove(.clockChanges)
        #expect(tally.answers[.forward, default: 0] > 5_000)
    }

    @Test func `where clocks change within a minute all fires are found`() throws {
        let tally = try prove(.oddSeconds)
        #expect(tally.answers[.forward, default: 0] > 200)
    }

    @Test func `on any days, also the first and last, all fires are found`() throws {
        let tally = try prove(.anywhere)
        #expect(tally.answers[.forward, default: 0] > 500)
    }

    @Test func `over several years, fire days match the cron fields and the calendar`() throws {
        let tally = try prove(.years)
        #expect(tally.answers[.forward, default: 0] > 5_000)
    }

    @Test func `intervals fire at multiples of their length, on the calendar's days`() throws {
        let tally = try prove(.intervals)
        #expect(tally.answers[.forward, default: 0] > 1_000)
    }

    @Test func `single instants are moved by whole days`() throws {
        let tally = try prove(.instants)
        #expect(tally.answers[.forward, default: 0] > 20)
    }

    @Test func `next and previous enumerate the same set`() throws {
        let tally = try prove(.laws)
        #expect(tally.answers[.law, default: 0] > 10_000)
    }

    @Test func `a count over decades is what a list would have`() throws {
        let tally = try prove(.decades)
        #expect(tally.answers[.forward, default: 0] > 1_000)
    }
}
