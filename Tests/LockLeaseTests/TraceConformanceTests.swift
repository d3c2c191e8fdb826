import LockLease
import Testing
import Vocabulary

/// Guards against a task that gets another trace than its run shows, and against a wrong tree.
@Suite struct `The trace of a run` {
    private func chain(_ backEnd: BackEnd, _ specs: [String: Value]) async throws -> FlowFixture {
        var flow = try await FlowFixture(backEnd, specs)
        flow.claimContext.needsInputs = true
        return flow
    }

    private func spans(of grants: [Grant], _ flow: FlowFixture) async throws -> [RunSpan] {
        var spans: [RunSpan] = []
        for grant in grants {
            spans.append(RunSpan(try #require(try await flow.fixture.other.run(grant.run))))
        }
        return spans
    }

    /// The expected ids are by Python's `hashlib.blake2b`, of `job/60000/` and of `run`.
    @Test func `keeps its ids from release to release`() {
        let grant = Grant(
            run: RunID("run"),
            key: RunKey(job: UID("job"), scheduledTime: Instant(unixSeconds: 60)),
            cause: .schedule,
            fence: FencingToken(1),
            digest: .zero
        )
        #expect(grant.trace.traceID == "6f4f8163b4b4e291605c600739e159e2")
        #expect(grant.trace.spanID == "f0ebc31c61313b70")
    }

    @Test(arguments: BackEnd.allCases)
    func `is one for an instant of a chain, also after an edit`(_ backEnd: BackEnd) async throws {
        let specs: [String: Value] = [
            "a": [:], "b": ["after": "a", "retries": 1], "c": ["after": "b"],
        ]
        var flow = try await chain(backEnd, specs)
        // Four runs: `a`, a failed attempt of `b`, its retry, and `c`.
        var grants = try await flow.claimScheduled("a")
        for state in [RunState.succeeded, .failed, .succeeded] {
            try await flow.end(grants.suffix(1), as: state)
            grants += try await flow.claimDue()
        }
        let next = try await flow.claimScheduled("a", minute: 2)
        try await flow.put(["a": [:], "b": [:], "c": ["after": "b"]])
        let spans = try await spans(of: grants, flow)
        #expect(spans.map(\.run.trace) == grants.map(\.trace))
        #expect(Set(grants.map(\.trace.traceID)).count == 1)
        #expect(Set(grants.map(\.trace.spanID)).count == 4)
        #expect(spans.map(\.parent) == [nil] + grants.dropLast().map(\.run))
        #expect(next.map(\.trace.traceID) != [grants[0].trace.traceID])

        // Since the edit, `b` is the first job of a chain, so its claim does not need inputs.
        flow.claimContext.needsInputs = false
        try await flow.end(grants.suffix(1))
        // A rerun after the edit must still be recorded with the trace that its task is given.
        _ = try await flow.rerun("b", .always)
        let again = try #require(try await flow.claimDue("b").first)
        #expect(try await self.spans(of: [again], flow).map(\.run.trace) == [again.trace])
    }

    @Test(arguments: BackEnd.allCases)
    func `continues below the last shard, and past a mark`(_ backEnd: BackEnd) async throws {
        let specs: [String: Value] = ["a": ["shards": 2], "b": ["after": "a"], "c": ["after": "b"]]
        let flow = try await chain(backEnd, specs)
        // This claim only divides the start into shards; the next one starts them.
        try await flow.claimScheduled("a")
        let parts = try await flow.claimDue()
        try await flow.end(parts.reversed())
        let middle = try await flow.claimDue()
        try await flow.end(middle, as: .failed)
        _ = try await flow.mark("b")
        let spans = try await spans(of: parts + middle + flow.claimDue(), flow)
        // The parent of `b` is `parts[0]`, which ended last. The parent of `c` is the failed run of
        // `b`, although it was the mark that let `c` start.
        #expect(spans.map(\.parent) == [nil, nil, parts[0].run, middle[0].run])
        #expect(Set(spans.map(\.run.trace.traceID)).count == 1)
    }

    @Test(arguments: BackEnd.allCases)
    func `of a timer links to the request that set the timer`(_ backEnd: BackEnd) async throws {
        let timers = try await TimerFixture(backEnd, ["retries": 1])
        // The two settings of the timer come from requests that differ in their span ids.
        let links = [1, .max].map { TraceContext(trace: Digest(high: .max, low: 2), span: $0) }
        func set(_ round: Int) async throws {
            var setting = timers.setting(0, "\(round)", replacing: true)
            setting.link = links[round]
            try await timers.change(.set(setting))
        }
        try await set(0)
        var grants: [Grant] = []
        var spans: [RunSpan] = []
        // An attempt, its retry, and the first attempt of the timer that replaces it meanwhile.
        for number in 0..<3 {
            let grant = try #require(try await timers.claimDue().first)
            if number == 1 { try await set(1) }
            let end = Completion(
                run: grant.run,
                fence: grant.fence,
                state: .failed,
                exit: nil,
                ending: .unexplained,
                retryDelay: .zero
            )
            grants.append(grant)
            // The end is sent twice, and the repetition must not yield another span.
            for _ in 0..<2 {
                spans += try await timers.order(.finish([TimerEnd(end, of: TimerKey("k"))])).spans
            }
        }
        #expect(spans.map(\.run.trace) == grants.map(\.trace))
        #expect(spans.map(\.link) == [links[0], links[0], links[1]])
        #expect(spans.map(\.parent) == [nil, grants[0].run, nil])
    }

    @Test(arguments: BackEnd.allCases)
    func `differs for timers that are due together`(_ backEnd: BackEnd) async throws {
        let timers = try await TimerFixture(backEnd)
        for key in ["x", "y"] { try await timers.set(key) }
        #expect(Set(try await timers.claimDue().map(\.trace.traceID)).count == 2)
    }
}
