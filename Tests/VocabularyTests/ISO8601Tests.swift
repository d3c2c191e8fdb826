// Times and durations as Java writes them.

import Testing
import Vocabulary

@Suite struct `ISO 8601 text` {
    @Test func `is read as a time only with an offset`() {
        let expected = Instant(rfc3339: "2027-01-01T02:00:00Z")
        for time in [
            "10:00+08:00", "02:00Z", "10:00:00.000+0800", "10:00+08:00[Asia/Shanghai]",
            "02:00:00.000000001Z",
        ] {
            #expect(Instant(iso8601: "2027-01-01T" + time) == expected, "\(time)")
        }
        for time in ["10:00", "10:00:00", "10:00[Asia/Shanghai]", "10:00.5Z", "10Z"] {
            #expect(Instant(iso8601: "2027-01-01T" + time) == nil, "\(time)")
        }
    }

    @Test func `is read as no delay if it is negative`() {
        for text in ["PT-5S", "PT-0.5S", "PT-1H-30M-1.25S", "-PT5S", "P-1DT-1H"] {
            #expect(DurationText.parseDelay(text) == .zero, "\(text)")
        }
        // Mixed or doubled signs, months, and a sign in Rota's own notation are refused.
        for text in ["PT1H-5S", "PT-1M90S", "-PT-5S", "P-1M", "-5s"] {
            #expect(DurationText.parseDelay(text) == nil, "\(text)")
        }
        #expect(DurationText.parseDelay("PT5S") == .seconds(5))
    }

    @Test func `is read as a duration only with a fixed length`() {
        let cases = [
            "PT30M": "30m", "PT0S": "0s", "P1DT0.5S": "1d500ms", "PT49H1.0019S": "2d1h1s1ms",
        ]
        for (text, expected) in cases {
            #expect(DurationText.parseAllowingISO8601(text).map(DurationText.format) == expected)
        }
        // These are incomplete, of variable length, negative, out of order, or too large.
        for text in ["P", "PT", "P1M", "P1Y", "P1DT", "PT-5S", "PT1S1M", "PT99999999999999999999H"]
        {
            #expect(DurationText.parseAllowingISO8601(text) == nil, "\(text)")
        }
    }
}
