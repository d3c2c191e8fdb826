// Backfills and retries after records were pruned, jobs edited or stores restored.

import LockLease
import MemberAPI
import RotaCLI
import TestSupport
import Testing
import Vocabulary

@testable import Master

extension ChainCLI {
    fileprivate static let days = "--from 2020-01-01 --to 2020-01-04 --yes -o json"

    /// Adds the daily job `sync` with `settings`, and backfills it for three days of 2020.
    fileprivate func backfillSync(_ settings: String) async throws {
        await cli.done("job add sync --schedule '0 6 * * *' --shell true")
        await cli.done("job set sync \(settings)")
        await cli.done("job backfill sync \(Self.days)")
        try await runNext(.succeeded, .succeeded, .succeeded)
    }
}

@Suite struct `A backfill that is repeated` {
    private let line = "job backfill sync \(ChainCLI.days)"

    @Test(arguments: TestStore.all)
    func `leaves out the days whose runs are pruned`(_ store: TestStore) async throws {
        try await ChainCLI.with(store) { chain in
            let cli = chain.cli
            try await chain.backfillSync("keep.runs=1")
            _ = try await cli.cluster.store.prune(StoreRetention())
            await cli.done("job set sync keep.runs=50")
            // The pruned days are still known to have run, although the limit was raised again.
            let why = await cli.done("why sync --at 2020-01-01T06:00:00Z -o json")
            #expect(why.document["verdict"] == "pruned" && why.output.contains("--again"))
            await cli.done(line)
            #expect(await chain.waiting() == [])
            await cli.done(line + " --again")
            #expect(await chain.waiting().count == 3)
        }
    }

    @Test(arguments: TestStore.all)
    func `leaves them out after fewer runs were kept for a while`(_ store: TestStore) async throws {
        try await ChainCLI.with(store) { chain in
            try await chain.backfillSync("keep.runs=40")
            await chain.cli.done("job set sync keep.runs=1")
            _ = try await chain.cli.cluster.store.prune(StoreRetention())
            await chain.cli.done("job set sync keep.runs=50")
            // The backfill gives a verdict for each of the three days, but starts none of them.
            #expect(await chain.cli.done(line).document.column("verdict").count == 3)
            #expect(await chain.waiting() == [])
        }
    }

    @Test(arguments: TestStore.all)
    func `leaves out the days that may have run since the backup`(_ store: TestStore) async throws {
        try await ChainCLI.with(store) { chain in
            await chain.cli.done("job add sync --schedule '0 6 * * *' --shell true")
            await chain.cli.done(line)
            let store = chain.cli.cluster.store
            for start in try await store.pendingStarts(.tenant(nil), limit: 9).pendingStarts {
                _ = try await store.cancel(start.id, of: start.key.job, by: "ann")
            }
            // This is the record of accepting a restored store, which would also stop the master.
            let note = HistoryAcceptance(ofEpoch: 1, at: chain.cli.cluster.master.context.clock.now)
            try await store.post([.put(HistoryAcceptance.key, note.bytes)])
            #expect(await chain.cli.done(line).document.column("verdict").count == 3)
            #expect(await chain.waiting() == [])
        }
    }

    @Test(arguments: TestStore.all)
    func `starts the days that were cancelled`(_ store: TestStore) async throws {
        try await ChainCLI.with(store) { chain in
            await chain.cli.done("job add sync --schedule '0 6 * * *' --shell true")
            let id = await chain.cli.done(line).document.text("id")
            try await chain.runNext(.succeeded)
            await chain.cli.done("backfill cancel \(id) --yes")
            await chain.cli.done("job set sync timeout=20m")
            await chain.cli.done(line)
            // The first of the three days has succeeded, which leaves the two cancelled ones.
            #expect(await chain.waiting().count == 2)
        }
    }

    @Test(arguments: [1, JobSpec.eraLimit + 2])
    func `runs no day again after edits of the jitter`(_ edits: Int) async throws {
        try await ChainCLI.with { chain in
            try await chain.backfillSync("jitter=30m")
            // Many jitter edits are refused while a run may be waiting out its delay. This schedule
            // keeps the three days, but has no time near the present.
            await chain.cli.done("job set sync 'schedule=0 0 6 1-3 1 ? 2020,2199'")
            for edit in 1...edits { await chain.cli.done("job set sync jitter=\(edit + 40)m") }
            #expect(await chain.cli.done(line).document.column("verdict").count == 3)
            #expect(await chain.waiting() == [])
        }
    }

    /// The job was created without jitter, which nodes rely on to find the day of a precondition.
    @Test(arguments: TestStore.all)
    func `gives days before the job the jitter that it was made with`(
        _ store: TestStore
    ) async throws {
        try await ChainCLI.with(store) { chain in
            try await chain.backfillSync("jitter=30m")
            let run = await chain.cli.done("run show sync -o json").document
            #expect(run["instant"] == "2020-01-03T06:00:00Z")
        }
    }

    @Test(arguments: TestStore.all)
    func `says that the end of a precondition is not known`(_ store: TestStore) async throws {
        try await ChainCLI.with(store) { chain in
            let spec: Value = ["schedule": "0 9 * * *", "after": "extract", "shell": "true"]
            try await chain.cli.cluster.putJob("pay", spec)
            await chain.cli.done("job backfill pay \(ChainCLI.days)")
            #expect(try await chain.runs.claimDue() == [])
            let why = await chain.cli.done("why pay --at 2020-01-01T09:00:00Z").output
            #expect(why.contains("no end of extract is known"), "\(why)")
        }
    }
}

@Suite struct `A repair after a backfill` {
    @Test(arguments: TestStore.all)
    func `retries the latest failed time, and names it`(_ store: TestStore) async throws {
        try await ChainCLI.with(store) { chain in
            let cli = chain.cli
            await cli.done("job add sync --schedule '0 6 * * *' --shell true")
            await cli.done("job backfill sync --from 2021-05-05 --to 2021-05-06 --yes")
            try await chain.runNext(.failed)
            await cli.done("job backfill sync --from 2020-01-01 --to 2020-01-02 --yes")
            try await chain.runNext(.succeeded)
            let retry = await cli.done("run retry sync --utc")
            #expect((retry.output + retry.errors).contains("2021-05-05"))
            let starts = await cli.done("run list --state waiting -o json").document
            #expect(starts.column("instant") == ["2021-05-05T06:00:00Z"])
        }
    }

    @Test(arguments: TestStore.all)
    func `is refused for an overtaken instant, also after a restore`(
        _ store: TestStore
    ) async throws {
        try await ChainCLI.with(store) { chain in
            let cli = chain.cli
            await cli.done("job set extract serial=true")
            await cli.done("job backfill extract --from 2020-01-01 --to 2020-01-03 --yes")
            // On each of the two days, `extract` succeeds and `load` fails.
            let runs = try await chain.runNext(.succeeded, .failed, .succeeded, .failed)
            // Removing the chain's steps imitates a restore, since a backup has only the runs.
            let steps = try await cli.cluster.store.ledger(under: "local/flow/")
            try await cli.cluster.store.post(steps.map { .remove($0.key) })
            // This is the first day's `load`, which the second day's has overtaken.
            let old = runs[1]
            for line in [
                "retry \(old) --graph --plan", "retry \(old)", "retry \(old) --graph",
                "mark \(old) succeeded",
            ] {
                let refusal = await cli.rota("run \(line)").errors
                try #require(refusal.contains("ran after this one in the serial chain"), "\(line)")
            }
            await cli.done("run retry \(runs[3])")  // The second day's `load` may be retried.
        }
    }

    @Test(arguments: TestStore.all)
    func `suggests rerunning from the first job if a later time has passed the interrupted one`(
        _ store: TestStore
    ) async throws {
        try await ChainCLI.with(store) { chain in
            let cli = chain.cli
            await cli.done("job set extract serial=true")
            await cli.done("job pause report")
            await cli.done("job backfill extract --from 2020-01-01 --to 2020-01-03 --yes")
            // `extract` and `load` run for both days; `report` is paused.
            let runs = try await chain.runNext(.succeeded, .succeeded, .succeeded, .succeeded)
            // Only the second day can continue, because it has overtaken the first in the chain.
            #expect(await cli.rota("job resume report --continue").code == .conflict)
            try await chain.runNext(.succeeded)
            let advice = await cli.done("job resume report").errors
            #expect(advice.contains("rota run retry \(runs[0]) --again"), "\(advice)")
            #expect(!advice.contains("--continue"))
            // Once the first day's run is pruned, it cannot be retried, so a backfill is suggested.
            await cli.done("job set extract keep.runs=1")
            _ = try await cli.cluster.store.prune(StoreRetention())
            let later = await cli.done("job resume report").errors
            #expect(later.contains("rota job backfill extract --from 2020-01-01T02"), "\(later)")
        }
    }
}
