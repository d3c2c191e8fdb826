// What the rules of flows ask for, in etcd, and how what they decide is written as a whole.

internal import Vocabulary

extension EtcdLeaseStore {
    package func steer(
        _ order: FlowOrder,
        posting writes: [LedgerWrite]
    ) async throws(StoreError) -> [String] {
        try await ready()
        var rounds = 0
        while true {
            let first = try await read([.one(keys.counters)])
            var slice = slice()
            try add(counters: first.answers[0], in: &slice)
            slice.revision = first.revision
            var (model, names) = try await decide(on: &slice) { $0.steer(order, at: gateway.clock) }
            try await post(writes, &slice, &model)
            if try await write(slice, model) == [] { return names }
            rounds += 1
            try await rest(rounds, "steering a chain")
        }
    }

    /// Makes `call` until the slice has all that it asks for; answers the model after it.
    func decide<Answer>(
        on slice: inout EtcdSlice,
        _ call: (inout StoreModel) throws(StoreError) -> Answer
    ) async throws(StoreError) -> (StoreModel, Answer) {
        while true {
            var model = slice.model
            let answer = try call(&model)
            guard let lacking = model.facts?.lacking, !lacking.isEmpty else {
                return (model, answer)
            }
            try await load(lacking, into: &slice)
        }
    }

    private func load(_ facts: Set<StoreFact>, into slice: inout EtcdSlice) async throws(StoreError)
    {
        let (names, jobs, revision) = (
            facts.ledgerKeys, facts.jobs(besides: slice.model), slice.revision
        )
        let single = ([keys.head] + names.map(keys.ledger)).map(KeyRange.one)
        let answers = try await read(single + jobs.map { .all(under: keys.job($0)) }, at: revision)
            .answers
        slice.add(keys.head, answers[0])
        for (name, answer) in zip(names, answers[1...]) {
            slice.model.ledger[name] = answer.entries.first?.value
        }
        try add(jobs, Array(answers[single.count...]), in: &slice)
        var open: [RunID] = []
        for job in facts.works { open += try await openRuns(of: job, in: slice, at: revision) }
        try await load(runs: open, at: revision, into: &slice)
        let queues = facts.works.filter { slice.rooms[$0]?.cursor?.waiting ?? 0 > 0 }.map {
            KeyRange.all(under: keys.waiting(of: $0))
        }
        if !queues.isEmpty {
            for entry in try await read(queues, at: revision).answers.flatMap(\.entries) {
                try add(waiting: entry, in: &slice)
            }
        }
        for key in facts.pasts {
            guard let name = slice.rooms[key.job]?.gate?.name else { continue }
            try await load(
                BackfillOrder(job: name, instants: [key.instant]),
                of: key.job,
                at: revision,
                into: &slice
            )
        }
        slice.model.facts?.add(facts)
    }

    /// Sends `transaction` with the writes of `jobs`, all or nothing; answers its revision.
    ///
    /// etcd takes too few conditions to compare all that was read. But every change to a job with a
    /// flow moves the counters, which `transaction` compares, and every edit moves the head.
    func send(
        _ transaction: EtcdTransaction,
        wholly jobs: [JobWrite],
        of slice: EtcdSlice
    ) async throws(StoreError) -> Int64? {
        var whole = transaction
        whole.conditions.append(slice.unchanged(keys.head))
        for write in jobs where write.after.gate?.gate.flow == nil {
            whole.conditions.append(
                .modified(keys.cursor(write.job), at: slice.rooms[write.job]?.cursorRevision ?? 0)
            )
        }
        whole.success = EtcdTransaction.grouped(
            whole.success + jobs.flatMap(\.operations),
            width: max(2, EtcdTransaction.width - whole.conditions.count)
        )
        cache.forget(jobs.map(\.job), session: nil)
        let answer = try await send(whole)
        return answer.isSuccess ? answer.header.revision ?? 0 : nil
    }
}

extension EtcdSlice {
    var isInFlow: Bool { model.facts?.loaded.isEmpty == false }
}
