import TestSupport
import Testing
import Vocabulary

@testable import EtcdStore
@testable import LockLease

@Suite struct `The choice of an endpoint` {
    private func at(_ seconds: Double) -> MonotonicInstant {
        MonotonicInstant(sinceBoot: .milliseconds(Int64(seconds * 1_000)))
    }

    @Test func `stays with the one that responds`() {
        var selector = EndpointSelector(["a", "b", "c"], first: 1)
        for _ in 0..<3 { #expect(selector.next(at: at(0)).name == "b") }
        // An endpoint is known once a response has shown that it is in the expected cluster.
        #expect(selector.next(at: at(0)).isKnown == false)
        _ = selector.recordSuccess("b", cluster: 7)
        #expect(selector.next(at: at(0)) == ("b", true))
    }

    @Test func `fails over, and retries the failed one only after a back-off`() {
        var selector = EndpointSelector(["a", "b"], first: 0)
        _ = selector.recordSuccess("a", cluster: 7)
        // The jitter scales the first back-off of 50 ms: `a` rests for 50 ms, and `b` for 25 ms.
        selector.recordFailure("a", at: at(0), jitter: 1)
        #expect(selector.next(at: at(0)).name == "b")
        selector.recordFailure("b", at: at(0), jitter: 0.5)
        // While all are backing off, it takes the one whose back-off ends first.
        #expect(selector.next(at: at(0)).name == "b")
        #expect(selector.next(at: at(1)) == ("b", false))
    }

    @Test func `backs off longer with each consecutive failure, up to a limit`() {
        var selector = EndpointSelector(["a", "b"], first: 0)
        // The back-off doubles from 50 ms up to 5 s, so `a` rests until 105 s.
        for _ in 0..<30 { selector.recordFailure("a", at: at(100), jitter: 1) }
        selector.recordFailure("b", at: at(100), jitter: 1)
        #expect(selector.next(at: at(101)).name == "b")
        selector.recordFailure("b", at: at(101), jitter: 1)
        #expect(selector.next(at: at(101)).name == "b")
        selector.recordFailure("b", at: at(104), jitter: 1)
        selector.recordFailure("b", at: at(104), jitter: 1)
        // The fifth failure of `b` makes it rest for 800 ms, and so beyond the end for `a`.
        selector.recordFailure("b", at: at(104.9), jitter: 1)
        #expect(selector.next(at: at(105.1)).name == "a")
    }

    @Test func `rejects a response from another cluster`() {
        var selector = EndpointSelector(["a", "b"], first: 0)
        let answers = [
            selector.recordSuccess("a", cluster: 7), selector.recordSuccess("b", cluster: 8),
        ]
        #expect(answers == [true, false])
        #expect(selector.cluster == 7)
    }
}

@Suite struct `The check of the gateway's clock` {
    let date = Instant(unixSeconds: 1_800_000_000)
    let sent = MonotonicInstant(sinceBoot: .seconds(50))

    @Test func `accepts a clock that is behind or barely ahead`() {
        var bound = ServerClockBound()
        // Before the first response there is no bound.
        #expect(
            bound.bounded(date.advanced(by: .seconds(99)), at: sent)
                == date.advanced(by: .seconds(99))
        )
        bound.record(date, ofRequestSentAt: sent)
        // The date names a whole second, so a clock may be up to 1,000 ms ahead of it.
        for ahead in [-3_600_000, 0, 999, 1_000] {
            let wall = date.advanced(by: .milliseconds(ahead))
            #expect(bound.bounded(wall, at: sent) == wall)
        }
    }

    @Test func `caps a clock that is further ahead than the response allows`() {
        var bound = ServerClockBound()
        bound.record(date, ofRequestSentAt: sent)
        let later = sent.advanced(by: .seconds(10))
        let wall = date.advanced(by: .seconds(86_400))
        // The date names a whole second, so the clock was at most 1 s later; 10 s have passed
        // since.
        #expect(bound.bounded(wall, at: later) == date.advanced(by: .seconds(11)))
    }

    @Test func `reads dates as HTTP writes them, and nothing else`() {
        #expect(
            Instant(httpDate: "Thu, 26 Nov 2026 01:05:41 GMT")
                == Instant(unixSeconds: 1_795_655_141)
        )
        #expect(Instant(httpDate: "Thu, 01 Jan 1970 00:00:00 GMT") == .epoch)
        for text in [
            "", "Thu, 26 Nov 2026 01:05:41 CET", "Thu, 31 Feb 2026 01:05:41 GMT",
            "Thu, 26 Nov 2026 25:05:41 GMT", "Thursday, 26-Nov-26 01:05:41 GMT",
            "Thu, 26 Now 2026 01:05:41 GMT", "Thu, 26 Nov 99999 01:05:41 GMT",
        ] { #expect(Instant(httpDate: text) == nil, "\(text)") }
    }
}

@Suite struct `The setting of an etcd store` {
    @Test func `names members, prefix, user and files`() throws {
        let settings = try EtcdSettings(
            url: "etcd://ann:p%40ss:w@10.0.0.1:2379,host-b:9999,[::1]:7/rota/two"
                + "?tls=true&ca=/etc/ca.pem&cert=/etc/c.pem&key=/etc/k.pem&quota=1000000"
        )
        #expect(settings.endpoints == ["10.0.0.1:2379", "host-b:9999", "[::1]:7"])
        #expect(settings.prefix == "rota/two")
        #expect(settings.user == "ann" && settings.password == "p@ss:w")
        #expect(settings.isEncrypted && settings.quotaBytes == 1_000_000)
        #expect(settings.url(of: "[::1]:7", "/v3") == "https://[::1]:7/v3")
        #expect(settings.caFile == "/etc/ca.pem" && settings.keyFile == "/etc/k.pem")
    }

    @Test func `has defaults, and etcds for encryption`() throws {
        let plain = try EtcdSettings(url: "etcd://localhost/rota")
        #expect(plain.endpoints == ["localhost:2379"])
        #expect(!plain.isEncrypted && plain.user == nil)
        #expect(try EtcdSettings(url: "etcds://h:1/rota").isEncrypted)
        #expect(plain.historyRetention == .seconds(300))
        #expect(try EtcdSettings(url: "etcd://h:1/rota?compact=false").historyRetention == nil)
    }

    @Test(arguments: [
        ("etcd://h:2379", "followed by a key prefix"),
        ("etcd://h:2379/", "followed by a key prefix"),
        ("etcd://h:2379/a//b", "followed by a key prefix"),
        ("etcd://h:2379/a b", "followed by a key prefix"),
        ("etcd:///rota", "is not a valid host:port"),
        ("etcd://h:0/rota", "must be from 1 to 65535"),
        ("etcd://h:70000/rota", "must be from 1 to 65535"),
        ("etcd://h:x/rota", "must be from 1 to 65535"),
        ("etcd://a,,b/rota", "is not a valid host:port"),
        ("etcd://a b:1/rota", "is not a valid host:port"),
        ("etcd://h/rota?tls=maybe", "write true or false"),
        ("etcd://h/rota?x=1", "unknown option x"),
        ("etcd://h/rota?ca=/a.pem", "need encryption"),
        ("etcds://h/rota?ca=a.pem", "absolute path"),
        ("etcds://h/rota?key=/k.pem", "requires the cert option"),
        ("etcd://h/rota?tls", "name=value"),
        ("etcd://h/rota?quota=-1", "in bytes"),
        ("http://u:secret@h/rota", "not an etcd:// URL"),
    ])
    func `that is invalid is reported without its password`(url: String, part: String) {
        do {
            _ = try EtcdSettings(url: url)
            Issue.record("\(url) was read")
        } catch {
            #expect(error.description.contains(part), "\(error)")
            #expect(error.description.contains("Example: etcd://"))
            #expect(!error.description.contains("secret"))
        }
    }
}

@Suite struct `Keys and values of the etcd store` {
    let keys = StoreKeys(prefix: "p")

    @Test func `sort in the order of the values that they encode`() {
        let numbers: [Int64] = [.min, -5, -1, 0, 1, 255, 256, .max]
        let instants = numbers.map {
            keys.skip(of: UID("u"), through: Instant(unixMilliseconds: $0))
        }
        #expect(instants == instants.sorted())
        let ids = ["run-1", "run-12", "run-2", "s"].map { RunID($0) }
        // Newest first.
        #expect(ids.map(keys.run) == ids.map(keys.run).sorted().reversed())
        let later = keys.due(PendingStartID(0), at: Instant(unixMilliseconds: 1))
        #expect(keys.due(PendingStartID(9), at: .epoch) < later)
    }

    @Test func `round-trip`() throws {
        #expect(try keys.runID(of: keys.run(RunID("01ABC"))) == RunID("01ABC"))
        let (uid, rest) = try keys.jobAndRest(
            keys.closed(RunID("x"), of: UID("u")),
            under: keys.closed
        )
        #expect(uid == UID("u"))
        #expect(try keys.runID(rest) == RunID("x"))
        #expect(try keys.lastNumber(keys.liveSession(SessionID(77))) == 77)
        #expect(throws: UnreadableValue.self) { try keys.lastNumber(EtcdKey("p/s/xyz")) }
        #expect(throws: UnreadableValue.self) {
            try keys.jobAndRest(EtcdKey("p/j/u"), under: keys.jobs)
        }
    }

    @Test func `encode small numbers in few bytes, and decode all numbers`() throws {
        var writer = ByteWriter()
        let numbers: [Int64] = [0, 1, -1, 63, -64, 64, 300, .max, .min]
        for number in numbers { writer.put(number) }
        // Zigzag encoding: 0, 1, -1, 63 and -64 take one byte each.
        #expect(writer.bytes.prefix(5) == [0, 2, 1, 126, 127])
        var reader = ByteReader(writer.bytes)
        let read = try numbers.map { _ in try reader.number() }
        #expect(read == numbers)
        #expect(reader.isAtEnd)
    }

    @Test(.tags(.randomized))
    func `that are truncated or corrupt are refused or decoded, and never trap`() throws {
        let run = StoredRun(
            record: RunRecord(
                id: RunID("r"),
                key: RunKey(job: UID("u"), scheduledTime: .epoch, attempt: 2),
                name: StoreFixture.key("job"),
                cause: .retry(of: RunID("q")),
                fence: FencingToken(7),
                revision: Revision(epoch: 1, sequence: 2),
                node: NodeName("n"),
                session: SessionID(3),
                state: .failed,
                claimedAt: .epoch,
                finishedAt: StoreFixture.start,
                exit: .code(3),
                ending: RunEnding(legacyText: "because"),
                kill: KillOrder(
                    run: RunID("r"),
                    author: "a",
                    grace: .seconds(1),
                    requestedAt: .epoch
                )
            ),
            lineage: Lineage(isManual: true, retries: 1, losses: 0),
            retry: PendingStartID(9)
        )
        #expect(try StoredRun(RunID("r"), run.bytes) == run)
        var random = SeededGenerator(seed: 2)
        for length in run.bytes.indices {
            let part = Array(run.bytes[..<length])
            #expect(throws: UnreadableValue.self) { try StoredRun(RunID("r"), part) }
        }
        for _ in 0..<20_000 {
            var bytes = run.bytes
            bytes[Int.random(in: 0..<bytes.count, using: &random)] = .random(
                in: 0...255,
                using: &random
            )
            _ = try? StoredRun(RunID("r"), bytes)
            _ = try? JobHeaderValue(bytes)
            _ = try? CursorValue(bytes)
            _ = try? ChangeBatch(bytes)
            _ = try? RequestOutcomeValue(bytes)
        }
    }

    @Test func `of a claim are split only by jobs and runs, so that a retry is split alike`() {
        func item(_ job: Int, runs: Int) -> ClaimItem {
            ClaimItem(
                job: UID("\(job)"),
                revision: .zero,
                subject: .scheduledTimes(
                    from: .epoch,
                    to: StoreFixture.start,
                    runs: (0..<runs).map {
                        PlannedRun(scheduledTime: .epoch, run: RunID("\($0)"), cause: .schedule)
                    },
                    skips: []
                )
            )
        }
        // A batch has at most 100 jobs and 700 runs, and the jobs are spread evenly.
        #expect(ClaimBatches([]).ranges == [0..<0])
        #expect(
            ClaimBatches((0..<250).map { item($0, runs: 1) }).ranges == [
                0..<84, 84..<168, 168..<250,
            ]
        )
        // Many items of one job stay together as long as their runs fit.
        #expect(ClaimBatches((0..<250).map { _ in item(1, runs: 1) }).ranges == [0..<250])
        // `shareJobs` is true if a job has items in several batches.
        let apart = (0..<250).map { item($0, runs: 1) }
        #expect(!ClaimBatches(apart).shareJobs)
        #expect(ClaimBatches(apart + [item(0, runs: 1)]).shareJobs)
        // An item is never split, so one with too many runs gets a batch of its own.
        #expect(ClaimBatches([item(1, runs: 5_000), item(2, runs: 1)]).ranges == [0..<1, 1..<2])
    }
}
