import CronEval
import Platform
import Synchronization
import Testing
import Vocabulary

@testable import JobIndex
@testable import Master

@Suite struct `Time zone data that is installed while a master runs` {
    /// The first 09:00 in Berlin after 2026-01-01T00:00:00Z.
    private func next(_ zones: ZoneCatalog) throws -> String? {
        try Schedule(parsing: "0 9 * * *", zone: "Europe/Berlin", in: zones, seed: "a")
            .next(after: Instant(unixSeconds: 1_767_225_600))?.description
    }

    @Test func `counts once it has been there for three seconds`() throws {
        let isNew = Mutex(false)
        let zones = ZoneCatalog(release: "2025a") { name in
            // In this release Berlin has taken Tokyo's time.
            ZoneInfoFiles.bytes(named: isNew.withLock { $0 } ? "Asia/Tokyo" : name)
        }
        var manager = ZoneManager(zones)
        let start = MonotonicInstant(sinceBoot: .seconds(10))
        /// Reports `release` as installed at the given time; returns whether it is now adopted.
        func switchesTo(_ release: String, _ milliseconds: Int) -> Bool {
            manager.update(found: release, at: start.advanced(by: .milliseconds(milliseconds)))
        }
        #expect(try next(zones) == "2026-01-01T08:00:00Z")
        #expect(!switchesTo("2025a", 0))
        isNew.withLock { $0 = true }
        // The new release is first seen at 1 s, and so takes effect at 4 s.
        #expect(!switchesTo("2025b", 1_000) && !switchesTo("2025b", 3_999))
        #expect(try next(zones) == "2026-01-01T08:00:00Z")
        #expect(switchesTo("2025b", 4_000))
        #expect(try next(zones) == "2026-01-02T00:00:00Z")
        // 2025b is in use already. 2025c is first seen at 9.5 s, but its files vanish at 12 s
        // ("unknown"), so its three seconds start again at 12.6 s.
        #expect(
            !switchesTo("2025b", 9_000) && !switchesTo("2025c", 9_500)
                && !switchesTo("unknown", 12_000)
        )
        #expect(!switchesTo("2025c", 12_600) && zones.release == "2025b")
    }

    @Test func `causes every job's next time to be recomputed`() {
        var table = UpcomingTable()
        let now = Instant(unixSeconds: 100)
        table.put("a", due: Instant(unixSeconds: 200), hasCalendar: false)
        table.put("never", due: nil, hasCalendar: false)
        table.put("gone", due: nil, hasCalendar: false)
        table.remove("gone")
        #expect(table.firstOutdated(at: now) == nil)
        table.invalidateAll()
        var outdated: [String] = []
        while let name = table.firstOutdated(at: now) {
            outdated.append(name)
            table.put(name, due: Instant(unixSeconds: 300), hasCalendar: false)
        }
        #expect(outdated.sorted() == ["a", "never"])
    }
}
