import Platform
import Testing

@Suite struct ZoneInfoTests {
    @Test func `a legacy name resolves to the zone that it links to`() {
        let database = """
            # version 2026a
            Z Asia/Seoul 8:27:52 - LMT 1908 Ap
            L Asia/Seoul ROK
            L America/Los_Angeles US/Pacific
            """
        func target(_ name: String) -> String? {
            ZoneInfoFiles.target(of: name, in: Array(database.utf8))
        }
        #expect(target("US/Pacific") == "America/Los_Angeles")
        #expect(target("ROK") == "Asia/Seoul")
        #expect(target("Asia/Seoul") == nil && target("Pacific") == nil)
    }
}
