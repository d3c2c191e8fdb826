import CronEval
import TestSupport
import Testing
import Vocabulary

@Suite struct `The hashed terms of H` {
    private let zones = ZoneCatalog(load: { _ in nil })
    private let texts = [
        "H * * * *", "H H * * *", "H/15 * * * *", "H(0-29)/10 H(1-5) * * *", "H H H * *",
        "H,H/7 0 * * H", "H H 3 H * *",
    ]

    private func hash(_ seed: String) -> StableHash {
        var hash = StableHash()
        hash.add(seed)
        return hash
    }

    @Test func `give the same schedule for equal values, and more than one in all`() throws {
        for text in texts {
            let terms = try #require(try HashTerms(of: text))
            let count = try #require(terms.count)
            var known: [UInt64: Schedule] = [:]
            var distinct: [Schedule] = []
            for number in 0..<600 {
                let seed = "job-\(number)"
                let variant = terms.variant(after: hash(seed))
                #expect(variant < count, "\(text)")
                let schedule = try Schedule(parsing: text, in: zones, seed: seed)
                if let earlier = known[variant] { #expect(earlier == schedule, "\(text), \(seed)") }
                if known[variant] == nil, !distinct.contains(schedule) { distinct.append(schedule) }
                known[variant] = schedule
            }
            #expect(distinct.count > 1, "\(text)")
        }
    }

    @Test func `are empty without an H, and errors come from the parser`() throws {
        for text in ["0 3 * * THU", "@hourly", "@every 5m", "CRON_TZ=Asia/Tokyo 0 3 * MAR *"] {
            #expect(try HashTerms(of: text) == nil, "\(text)")
        }
        #expect(throws: ScheduleError.self) { try HashTerms(of: "H(9-3) * * * *") }
        #expect(try HashTerms(of: "CRON_TZ=Asia/Tokyo H(0-9) 3 * * *")?.count == 10)
    }

    @Test func `too many combinations to count are reported as such`() throws {
        let minutes = (2...60).map { "H/\($0)" }.joined(separator: ",")
        let hours = (2...23).map { "H/\($0)" }.joined(separator: ",")
        let terms = try #require(try HashTerms(of: "\(minutes) \(hours) * * *"))
        #expect(terms.count == nil)
    }

    @Test func `a delay that is applied later equals the jitter at parse time`() throws {
        let jitter = Duration.seconds(7_200)
        for text in texts + ["0 3 * * *", "@every 90s"] {
            for number in 0..<20 {
                let seed = "job-\(number)"
                let read = try Schedule(parsing: text, in: zones, seed: seed, jitter: jitter)
                let plain = try Schedule(parsing: text, in: zones, seed: seed)
                #expect(plain.delayed(upTo: jitter, seed: seed) == read, "\(text), \(seed)")
            }
        }
    }
}
