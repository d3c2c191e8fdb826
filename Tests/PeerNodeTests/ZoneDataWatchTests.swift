// Nodes whose time zone databases differ are reported once.

import PeerNode
import Testing
import Vocabulary

@Suite struct `Time zone databases` {
    private func node(_ name: String, _ release: String?) -> (NodeName, [String: String]) {
        (NodeName(name), release.map { [ZoneDataWatch.tag: $0] } ?? [:])
    }

    @Test func `a release that was installed counts once all its files are there`() {
        var watch = ZoneDataWatch(own: "2025b")
        func at(_ seconds: Int, _ found: String) -> String? {
            watch.renewal(found: found, at: MonotonicInstant(sinceBoot: .seconds(seconds)))
        }
        // A new release is returned once, when it has been found unchanged for three seconds.
        #expect(at(0, "2025b") == nil)
        #expect(at(1, "2025c") == nil)
        // A package is half unpacked.
        #expect(at(2, "unknown") == nil)
        #expect(at(3, "2025c") == nil)
        #expect(at(5, "2025c") == nil)
        #expect(at(6, "2025c") == "2025c")
        #expect(at(7, "2025c") == nil)
        #expect(at(8, "2025b") == nil)
        #expect(at(11, "2025b") == "2025b")
    }

    @Test func `a missing zone is reported once, and rechecked periodically`() {
        var watch = MissingZoneWatch()
        #expect(watch.newlyMissing(among: ["US/Pacific", "GB"]) == ["GB", "US/Pacific"])
        #expect(watch.newlyMissing(among: ["US/Pacific"]).isEmpty)
        // `GB` was not missing at the last check, so it is reported again.
        #expect(watch.newlyMissing(among: ["GB", "US/Pacific"]) == ["GB"])
        // A check is due every ten seconds.
        let looks = [0, 5, 10, 19, 20].map { second in
            watch.isCheckDue(at: MonotonicInstant(sinceBoot: .seconds(second)))
        }
        #expect(looks == [true, false, true, false, true])
    }

    @Test func `a node that differs is reported once, and again when it changes`() {
        var watch = ZoneDataWatch(own: "2026b")
        let alive = [
            node("n1", "2026b"), node("n3", "2025b"), node("n2", "2025a"), node("n4", nil),
        ]
        #expect(watch.newlyDiffering(among: alive).map(\.name.text) == ["n2", "n3"])
        #expect(watch.newlyDiffering(among: alive).isEmpty)
        let updated = [node("n2", "2026a"), node("n3", "2026b")]
        #expect(watch.newlyDiffering(among: updated).map(\.release) == ["2026a"])
        // Once `n2` has agreed with this node, its earlier release is reported again.
        #expect(watch.newlyDiffering(among: [node("n2", "2026b")]).isEmpty)
        #expect(watch.newlyDiffering(among: [node("n2", "2026a")]).map(\.name.text) == ["n2"])
    }
}
