// Schedules in words, cycles, and the notes on common mistakes.

import CronEval
import Fields
import Manifests
import Platform
import Testing
import Vocabulary

/// A Monday.
private let start = Instant(unixSeconds: 1_799_020_800)

private func fires(of cron: String, count: Int = 1_500) throws -> [Instant] {
    let schedule = try Schedule(parsing: cron, in: zones)
    return Array(schedule.fires(after: start.advanced(by: .seconds(-1))).prefix(count))
}

@Suite struct `A schedule in words` {
    private func rows(_ name: String) throws -> [(sentence: String, meaning: String)] {
        let folder = #filePath.split(separator: "/").dropLast().map { "/\($0)" }.joined()
        let text = String(decoding: try FileStore.read("\(folder)/Golden/\(name)"), as: UTF8.self)
        return text.split(separator: "\n").filter { !$0.hasPrefix("#") }.map { line in
            let cells = line.split(separator: "\t")
            return (String(cells[0]), String(cells[1]))
        }
    }

    @Test func `becomes cron text, or is refused for its reason`() throws {
        for (sentence, meaning) in try rows("sentences.tsv") {
            let found: String
            do { found = try ScheduleSentence.cron(of: sentence) } catch {
                found = error.reason.code
            }
            #expect(found == meaning, "\(sentence)")
        }
    }

    @Test func `is either read correctly or refused, for a corpus of sample requests`() throws {
        let wishes = try rows("wishes.tsv")
        var read = 0
        for (sentence, meaning) in wishes {
            guard let cron = ifValid({ try ScheduleSentence.cron(of: sentence) }) else { continue }
            read += 1
            // An ambiguous request has several meanings, and firing like any of them is right.
            let readings = meaning.split(separator: " OR ").map { text in
                ifValid { try fires(of: String(text)) }
            }
            let isRight = readings.contains(try fires(of: cron))
            #expect(isRight, "\(sentence) is read as \(cron)")
        }
        #expect(wishes.count >= 100 && read >= wishes.count / 2)
    }

    /// Phrases for days, each with a test of whether it covers the day that is a given number of
    /// days after `start`, which is Monday, 4 January 2027.
    private static let days: [(words: String, has: @Sendable (Int) -> Bool)] = [
        ("daily", { _ in true }), ("weekdays", { $0 % 7 < 5 }), ("on weekends", { $0 % 7 >= 5 }),
        ("monday", { $0 % 7 == 0 }), ("on tue and thu", { [1, 3].contains($0 % 7) }),
        ("fri to mon", { !(1...3).contains($0 % 7) }),
        // Day 0 is the 4th, so 1 is the 5th, 11 the 15th, 16 the 20th, and 27 the 31st.
        ("on the 5th and 20th", { [1, 16].contains($0) }),
        ("the last day of the month", { $0 == 27 }), ("on the third friday", { $0 == 11 }),
        ("daily except sunday", { $0 % 7 != 6 }), ("daily in june", { _ in false }),
    ]
    /// Phrases for times of day, each with its minutes after midnight.
    private static let times: [(words: String, minutes: [Int])] = [
        ("at 9", [540]), ("at 17:30", [1_050]), ("at noon", [720]), ("at 12am", [0]),
        ("11pm", [1_380]),
        ("at 6 and 18:15", [360, 1_095]), ("every 8 hours", [0, 480, 960]),
        ("every 45 minutes from 9 to 11", [540, 585, 630]),
    ]

    @Test(arguments: 1...4 as ClosedRange<UInt64>)
    func `fires at the union of its clauses, or is refused`(seed: UInt64) throws {
        var chance = SeededGenerator(seed: seed)
        var read = 0
        for _ in 0..<500 {
            var clauses: [String] = []
            // The expected times of the first 28 days, in minutes after `start`.
            var expected: Set<Int> = []
            for _ in 0..<Int.random(in: 1...3, using: &chance) {
                let day = Self.days.shuffled(using: &chance)[0]
                let time = Self.times.shuffled(using: &chance)[0]
                clauses.append(
                    [day.words, time.words].shuffled(using: &chance).joined(separator: " ")
                )
                expected.formUnion(
                    (0..<28).filter(day.has).flatMap { day in time.minutes.map { day * 1_440 + $0 }
                    }
                )
            }
            let sentence = clauses.joined(
                separator: [" and ", ", ", "; "].shuffled(using: &chance)[0]
            )
            guard let cron = ifValid({ try ScheduleSentence.cron(of: sentence) }) else { continue }
            read += 1
            let minutes = try fires(of: cron, count: 300).map {
                Int($0.unixSeconds - start.unixSeconds) / 60
            }
            let isRight = Set(minutes.filter { $0 < 28 * 1_440 }) == expected
            #expect(isRight, "\(sentence) is read as \(cron)")
        }
        // Many of the 500 sentences are read, and some are refused.
        #expect((200..<500).contains(read))
    }

    @Test func `keeps its schedules apart in Chinese`() throws {
        let schedule = try Schedule(parsing: "0 9 * * MON | 0 11 * * SAT,SUN", in: zones)
        #expect(schedule.explanation(at: start, in: .chinese).sentence.contains("；"))
    }

    @Test func `gives its parameters to each of its schedules in a manifest`() throws {
        let entries: Value = [["cron": "at 9:30 and 17:00", "parameters": ["a": "x"]], "@daily"]
        let spec = try JobSpec(
            checking: [
                "shell": "true", "schedule": entries, "parameters": ["a": ["default": "y"]],
            ],
            zones: zones
        )
        #expect(spec.schedule == "30 9 * * * | 0 17 * * * | @daily")
        #expect(spec.flow.scheduleParameters == [["a": "x"], ["a": "x"], [:]])
    }
}

@Suite struct `An interval` {
    private func spec(_ schedule: String, from first: String) throws -> JobSpec {
        try JobSpec(
            checking: [
                "shell": "true", "schedule": .string(schedule), "first_day": .string(first),
            ],
            zones: zones
        )
    }

    @Test(arguments: [
        // Each row has a schedule, its first day, and its first three times as month, day and UTC
        // hour. The zone is Berlin, which is at UTC+1, and at UTC+2 from 28 March to 31 October.
        ("every second monday at 9", "2027-03-10", ["03-15T08", "03-29T07", "04-12T07"]),
        ("every second monday at 9", "2027-03-22", ["03-22T08", "04-05T07", "04-19T07"]),
        ("every 3 days at 9", "2027-01-29", ["01-29T08", "02-01T08", "02-04T08"]),
        ("every 5 months on the 2nd at 9", "2027-01-03", ["02-02T08", "07-02T07", "12-02T08"]),
        ("@every 14d", "2027-01-04T09:00:00+01:00", ["01-04T08", "01-18T08", "02-01T08"]),
        ("@every 5h | @every 7h", "2027-01-05", ["01-04T23", "01-05T04", "01-05T06"]),
    ])
    func `begins at the first day of a new job`(text: String, first: String, hours: [String]) throws
    {
        var spec = try spec(text, from: first)
        spec.chooseAnchor(replacing: nil)
        let schedule = try Schedule(
            parsing: spec.schedule ?? "",
            zone: "Europe/Berlin",
            in: zones,
            seed: nil,
            rules: spec.rules
        )
        let found = Array(schedule.fires(after: .epoch).prefix(3))
        #expect(found.map(\.description) == hours.map { "2027-\($0):00:00Z" })
        #expect(
            schedule.previous(before: found[2]) == found[1]
                && schedule.count(in: .epoch..<found[2]) == 2
        )
    }

    @Test(arguments: [nil, .epoch, .firstDay] as [ScheduleBounds.Anchor?])
    func `keeps its times when its manifest is applied again`(anchor: ScheduleBounds.Anchor?) throws
    {
        var applied = try spec("@every 14d", from: "2027-01-04")
        var stored = applied
        stored.rules.bounds.anchor = anchor
        applied.chooseAnchor(replacing: stored)
        #expect(applied == stored)
        // An export or a rollback, over the job itself and as a new one.
        for former in [stored, nil] {
            var copy = try JobSpec(
                checking: JobDocument.keepingTimes(of: stored.encoded),
                zones: zones
            )
            copy.chooseAnchor(replacing: former)
            // A new job gets the anchor that the old one had in effect, which is the epoch for
            // none.
            #expect(copy.rules.bounds.anchor == (former == nil ? anchor ?? .epoch : anchor))
        }
    }
}

@Suite struct `A common mistake` {
    @Test(arguments: [
        ("* 2 * * *", "every-minute"), ("* */2 * * *", "every-minute"),
        ("* * 1 * *", "every-minute"),
        ("* */5 * * * *", "every-second"), ("0 0 1-7 * MON", "either-day"),
        ("*/45 * * * *", "uneven-step"), ("0 0 */2 * *", "uneven-step"),
        ("*/90 * * * *", "step-exceeds-field"),
        ("@every 7d", "ignores-wall-clock counts-from-epoch"),
        ("@daily | * 2 * * *", "every-minute"),
        // These are usually intended, and get no note.
        ("* * * * *", ""), ("* 9-17 * * 1-5", ""), ("*/10 * * * * *", ""), ("@every 5m", ""),
        ("@weekly", ""),
    ])
    func `in a schedule gets the matching note`(text: String, codes: String) throws {
        #expect(
            try Schedule(parsing: text, in: zones).notes.map(\.code).joined(separator: " ") == codes
        )
    }
}
