// Passes parameters and results between steps.
//
// Parameters are given when a job starts. Downstream jobs receive results as inputs.

internal import Vocabulary

extension FlowStep {
    /// The size limit in bytes for the results of all shards combined.
    private static let shardResultBytes = 16_384
    /// The size limit for all downstream jobs' copies of shard results, which share one commit.
    static let copiedListBytes = 262_144
    /// The most names recorded of results that were dropped, for example for being too large.
    private static let droppedNameLimit = 128
    /// The most bytes of inputs in the record of an unsharded run or first shard, and of others.
    private static let recordedInputBytes = (first: 65_536, other: 1_024)

    /// Resolves each unset parameter; the value then applies to all of the step's attempts.
    ///
    /// The order of precedence is the chain's start parameters, the schedule's, then the defaults.
    mutating func resolveParameters(by context: ClaimContext?, at time: Instant) {
        for (name, parameter) in context?.parameters ?? [:]
        where inputs[InputName.parameter(name)] == nil {
            startParameters[name] = startParameters[name] ?? context?.scheduled[time]?[name]
            inputs[InputName.parameter(name)] = startParameters[name] ?? parameter.defaultValue
        }
    }

    /// Clears the parameters so that they are resolved again.
    mutating func clearParameters() {
        startParameters = [:]
        inputs = inputs.filter { !$0.key.hasPrefix(InputName.parameterPrefix) }
    }

    /// Merges the results of a final attempt; `shard` is its shard number, if it has one.
    ///
    /// If several shards set the same name, the highest-numbered shard wins.
    mutating func mergeResults(
        _ given: [String: String],
        dropped lost: [String: ResultLoss],
        shard: Int?
    ) {
        var all = results
        for (name, value) in given {
            if let shard, shard < shards.owners[name, default: 0] { continue }
            all[name] = value
            shards.owners[name] = shard
        }
        results = all.forwardedResults
        shards.owners = shards.owners.filter { results[$0.key] != nil }
        // `.total` means that the results together exceed their size limit.
        for name in all.keys.sorted() where results[name] == nil { drop(name, .total) }
        for (name, loss) in lost.sorted(by: { $0.key < $1.key }) { drop(name, loss) }
        if let shard { appendToShardLists(given, of: shard) }
    }

    /// Tracks which of the dropped results `lost` were dropped only by failed shards.
    ///
    /// Rerunning those shards clears such losses. Call this before merging the results of a shard.
    mutating func record(lost: some Sequence<String>, shardSucceeded succeeded: Bool) {
        guard !succeeded else { return shards.lostByFailed.subtract(lost) }
        shards.lostByFailed.formUnion(
            lost.filter { dropped[$0] == nil && dropped.count < Self.droppedNameLimit }
        )
    }

    /// Replaces the results of failed work with a user's; successful shards keep theirs.
    ///
    /// In the list of all shards' values, the user's value replaces that of the first failed shard.
    mutating func replaceResults(manual given: [String: String]) {
        guard let firstFailed = shards.failed.min() else {
            shards = StepShards()  // No shard has failed, so all results are replaced.
            dropped = [:]
            results = given
            return
        }
        clearFailedShardResults()
        for name in given.keys {
            dropped[name] = nil
            shards.owners[name] = nil
        }
        mergeResults(given, dropped: [:], shard: firstFailed)
        // Keep enough state for the user to replace these results again.
        var kept = StepShards()
        kept.results = shards.results
        kept.owners = shards.owners
        kept.failed = [firstFailed]
        shards = kept
    }

    /// Clears the results that failed shards set or dropped, since those shards run again.
    mutating func clearFailedShardResults() {
        let failed = Set(shards.failed)
        for name in exchange(&shards.lostByFailed, with: []) { dropped[name] = nil }
        shards.results = shards.results.mapValues { $0.filter { !failed.contains($0.key) } }
        for (name, owner) in shards.owners where failed.contains(owner) {
            let successor = shards.results[name]?.max { $0.key < $1.key }
            results[name] = successor?.value
            shards.owners[name] = successor?.key
        }
    }

    private mutating func drop(_ name: String, _ loss: ResultLoss) {
        if dropped.count < Self.droppedNameLimit { dropped[name] = dropped[name] ?? loss }
    }

    /// Adds a shard's results to the per-name lists, dropping the largest lists if over the limit.
    private mutating func appendToShardLists(_ given: [String: String], of shard: Int) {
        for name in Set(shards.results.keys).union(given.keys)
        where dropped[ResultName.shardsPrefix + name] == nil {
            shards.results[name, default: [:]][shard] = given[name]
        }
        // In a JSON array, each value also takes two quotes and a comma.
        func size(_ name: String) -> Int {
            (shards.results[name] ?? [:]).values.reduce(name.utf8.count) { $0 + $1.utf8.count + 3 }
        }
        while shards.results.keys.map(size).reduce(0, +) > Self.shardResultBytes,
            let largest = shards.results.keys.max(by: { (size($0), $0) < (size($1), $1) })
        {
            shards.results[largest] = nil
            // `.parts` means that the shards' lists together exceed their size limit.
            // Ignore `droppedNameLimit` here, or the list would restart without its first values.
            dropped[ResultName.shardsPrefix + largest] = .parts
        }
    }

    /// The value of `{{after.JOB.NAME}}` for this step's job, or the reason it may have been lost.
    ///
    /// The name `parts.X` yields a JSON array of the values that the shards reported for `X`, in
    /// shard order. For an unsharded step, the array holds its single value. `state` is how the
    /// step has ended, unless its task has set a result of that name.
    func result(_ name: String) -> (value: String?, loss: ResultLoss?) {
        if let loss = dropped[name] { return (nil, loss) }
        if let value = results[name] { return (value, nil) }
        if name == InputName.stateResult { return (state.rawValue, nil) }
        let lossIfMissing: ResultLoss? = isRebuilt ? .forgotten : nil
        guard name.hasPrefix(ResultName.shardsPrefix) else { return (nil, lossIfMissing) }
        let baseName = String(name.dropFirst(ResultName.shardsPrefix.count))
        if let loss = dropped[baseName] { return (nil, loss) }
        let isUnsharded = shards.count == 0 && shards.results.isEmpty
        let values =
            isUnsharded
            ? results[baseName].map { [$0] } ?? []
            : (shards.results[baseName] ?? [:]).sorted { $0.key < $1.key }.map(\.value)
        guard !values.isEmpty else { return (nil, lossIfMissing) }
        let texts = values.map { "\"" + TaskTemplate.escapedForJSON($0) + "\"" }
        return ("[" + texts.joined(separator: ",") + "]", nil)
    }

    /// The step's values to store in the record of the run `key`.
    ///
    /// Large inputs are stored only with the first shard, since every commit must fit every store.
    func values(for key: RunKey) -> RunValues {
        var values = RunValues()
        values.origin = origin
        let given = inputs.filter { InputName.matches($0.key) }
        let limit =
            key.shard.index == 1 ? Self.recordedInputBytes.first : Self.recordedInputBytes.other
        guard given.byteCount + startParameters.byteCount <= limit else { return values }
        values.inputs = given
        values.startParameters = startParameters
        return values
    }

    /// Rebuilds a step that is not retained from the `runs` of its scheduled time, oldest first.
    ///
    /// `isWaiting` says that another start is pending for that time. A record with
    /// `isMarkedOutcome` is not a real run, but an outcome that was declared, usually by a user.
    init(rebuiltFrom runs: [RunRecord], isWaiting: Bool, under flow: JobFlow) {
        self.init()
        guard let first = runs.first, let last = runs.last else { return }
        // An unsharded run supersedes all earlier shard runs.
        let lastUnsharded = runs.lastIndex { !$0.cause.isShard } ?? 0
        let counted = runs[lastUnsharded...].filter { $0.cause.isShard == last.cause.isShard }
        // Only the newest run of each shard counts.
        let states = Dictionary(counted.map { ($0.key.shard.index, $0.state) }) { $1 }.values
        isRebuilt = true
        origin = last.values.origin
        lastRun = runs.last { !$0.values.isMarkedOutcome }?.id
        attempt = runs.map(\.key.attempt).max() ?? 0
        state = states.reduce(.skipped) { $0.worse($1) }
        phase = isWaiting || states.contains(.open) ? .begun : .ended
        if phase == .ended, last.cause.isShard { rebuildShards(from: Array(counted)) }
        if let given = runs.last(where: { !$0.values.inputs.isEmpty })?.values {
            inputs = given.inputs
        }
        startParameters = runs.map(\.values.startParameters).last { !$0.isEmpty } ?? [:]
        if !last.cause.isShard {
            results = last.values.results
            dropped = last.values.dropped
        }
        if last.values.isMarkedOutcome, runs.contains(where: \.cause.isShard) {
            for name in results.keys { dropped[ResultName.shardsPrefix + name] = .forgotten }
        }
        if case .webhook(let key) = first.cause { inputs[InputName.delivery] = key.text }
        guard flow.isFollower else { return }
        // A downstream job that a user started directly is standalone: it runs outside its chain.
        if case .manual = first.cause {
            isStandalone = first.key.attempt == 1 && !first.values.isMarkedOutcome
        }
        // The job ran, so its upstream jobs must have had the required outcomes.
        for need in flow.needs where !isStandalone {
            upstreamStates[need.name] = need.end == .failed ? .failed : .succeeded
        }
    }

    /// Rebuilds the shards' state; a shard without a record may never have run, and counts as lost.
    private mutating func rebuildShards(from runs: [RunRecord]) {
        guard let count = runs.last?.key.shard.count else { return }
        let own = runs.filter { $0.key.shard.count == count }
        let newest = Dictionary(own.map { ($0.key.shard.index, $0) }) { $1 }
        if newest.count < count { state = state.worse(.lost) }
        let nodes = (1...count).compactMap { number -> NodeName? in
            if case .shard(let node)? = newest[number]?.cause { node } else { nil }
        }
        // The nodes of a broadcast's missing shards are unknown, so it must be sharded again.
        guard nodes.isEmpty || nodes.count == count else { return }
        shards.count = count
        shards.issued = count
        shards.nodes = nodes
        shards.failed = (1...count).filter { newest[$0]?.state.isSuccessful != true }
        for number in newest.keys.sorted() {
            guard let values = newest[number]?.values else { continue }
            mergeResults(values.results, dropped: values.dropped, shard: number)
        }
    }
}
