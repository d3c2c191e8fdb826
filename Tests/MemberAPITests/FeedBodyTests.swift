import Documents
import JobList
import LockLease
import Manifests
import TestSupport
import Testing
import Vocabulary

@testable import ListFixtures
@testable import MemberAPI

@Suite struct FeedBodyTests {
    let folder: ListFolder
    let replica: Replica
    let feed: ChangeFeed

    init() throws {
        folder = try ListFolder()
        replica = try Replica(ReplicaSettings(path: folder.database, keptBatches: 5))
        feed = ChangeFeed(replica)
    }

    func text(_ body: FeedBody, chunks: Int) async -> String {
        var bytes: [UInt8] = []
        for _ in 0..<chunks { bytes += await body.next() ?? Array("(end)".utf8) }
        return String(decoding: bytes, as: UTF8.self)
    }

    @Test func `the feed reads the same as lines and as events`() async throws {
        var history = History()
        history.commit([(History.key("a"), "one"), (History.key("b"), "two")])
        _ = try await replica.apply(history.batches)
        let later = history.commit([(History.key("a"), nil), (History.key("c"), "three")])
        var transcript = ""
        // The lines begin with a listing, in two chunks, before `later` is applied. The events
        // resume after the first commit, and their first chunk is the `retry` preamble.
        for form in [FeedFormat.lines, .serverSentEvents] {
            let start = form == .lines ? nil : history.batches[0].position.revision
            let body = try await FeedBody.open(feed, since: start, form: form)
            if form == .lines { transcript += await text(body, chunks: 2) }
            _ = try await replica.apply([later])
            transcript += "-- \(form.contentType)\n"
            transcript += await text(body, chunks: form == .lines ? 1 : 2)
        }
        try expectGolden(transcript, named: "feed.txt")
    }

    @Test func `an idle feed sends keep-alives and periodic bookmarks`() async throws {
        // `pause` is the time between bookmarks; until one is due, `:` is sent as a keep-alive.
        for (pause, expected) in [
            (Duration.seconds(3_600), ":\n\n:\n\n"),
            (
                .zero,
                String(
                    repeating: "id: 0.0\ndata: {\"rev\":\"0.0\",\"type\":\"bookmark\"}\n\n",
                    count: 2
                )
            ),
        ] {
            var intervals = FeedIntervals()
            intervals.keepAlive = .milliseconds(5)
            intervals.bookmark = pause
            let body = try await FeedBody.open(
                feed,
                since: .zero,
                form: .serverSentEvents,
                intervals: intervals
            )
            #expect(await text(body, chunks: 3) == "retry: 1000\n\n" + expected)
        }
    }

    @Test func `a watcher that fell behind the history is reset, and the body ends`() async throws {
        var history = History()
        history.commitJobs(1)
        _ = try await replica.apply(history.batches)
        let body = try await FeedBody.open(feed, since: history.head.revision, form: .lines)
        history.commitJobs(20)  // The replica keeps only five batches.
        _ = try await replica.apply(history.batches)
        let transcript = await text(body, chunks: 2)
        #expect(transcript.contains("\"type\":\"reset\""))
        #expect(transcript.hasSuffix("(end)"))
        // A new watcher that starts before the retained history is refused at once.
        await #expect(throws: FeedError.self) {
            _ = try await FeedBody.open(feed, since: .zero, form: .lines)
        }
    }

    @Test func `a reader that left ends the body`() async throws {
        let body = try await FeedBody.open(feed, since: .zero, form: .lines)
        let chunk = Task { await body.next() }
        while feed.waiting == 0 { await Task.yield() }
        body.cancel()
        #expect(await chunk.value == nil)
    }
}

@Suite struct FeedEventFormTests {
    let record = ObjectRecord(
        key: History.key("a"),
        uid: UID("u"),
        version: Version(3),
        revision: Revision(epoch: 2, sequence: 19),
        isDeleted: false,
        body: [],
        digest: .zero,
        createdAt: Instant(unixMilliseconds: 1_800_000_000_000),
        updatedAt: Instant(unixMilliseconds: 1_800_000_003_007),
        author: "kim"
    )

    /// The event as the feed encodes it, by copying the record's JSON.
    func copied(_ record: ObjectRecord) -> String {
        var form = FeedEventEncoder()
        var bytes: [UInt8] = []
        form.append(record, type: "put", resumable: FeedPosition(list: record.revision), to: &bytes)
        return String(decoding: bytes, as: UTF8.self)
    }

    /// The same event, built by parsing the record and writing it again.
    func written(_ record: ObjectRecord) -> String {
        let value: Value = .object([
            "type": "put", "kind": .string(record.key.kind.rawValue),
            "rev": .string("\(record.revision)"), "object": ObjectDocument.value(of: record),
        ])
        return String(decoding: JSON.bytes(value), as: UTF8.self)
    }

    @Test func `copying a record's JSON gives the same as parsing and writing it`() throws {
        // The bodies include valid, unusual and malformed JSON. An event must stay on one line.
        let bodies = [
            #"{"spec":{"shell":"true"}}"#, #"{"pause":{"until":"x"},"spec":{"a":[1,-2.5e3,null]}}"#,
            #"{"sealed":"c2VhbA","set":"shop","spec":{}}"#,
            #"{"eras":[{}],"spec":{}}"#, "{}", "[]", "", "{", #"{"spec":{"shell":"é\n\"\\"}}"#,
            #"{"spec":1,"spec":2}"#, #"{"spec":01}"#, #"{"spec":{"b":tru}}"#, "{\"spec\":\n1}",
            #"{"spec":{}} "#, #"{"spec":"\ud83d\ude00"}"#, #"{"spec":"\x"}"#, #"{"spec":1.}"#,
            #"{"spec"}"#, #"{"spec":}"#, #"{"spec":{},}"#, "{\"spec\":\"\u{1}\"}",
            String(repeating: "[", count: 10_000), #"{"spec":"#, #"{"spec":"\"#,
        ]
        for body in bodies {
            var some = record
            some.body = Array(body.utf8)
            #expect(copied(some) == written(some), "\(body)")
            #expect(!copied(some).contains("\n"))
        }
        var invalid = record
        invalid.body = Array(#"{"spec":""#.utf8) + [0xFF] + Array(#""}"#.utf8)
        #expect(copied(invalid) == written(invalid))
        var gone = record
        gone.isDeleted = true
        gone.author = "ki\"m\\\u{7F}é"
        // The last two are a leap day (2000-02-29) and the last millisecond of 2099.
        for at in [-5, 0, 1_000, 951_782_400_000, 4_102_444_799_999] as [Int64] {
            gone.updatedAt = Instant(unixMilliseconds: at)
            #expect(copied(gone) == written(gone))
        }
    }
}
