import CronEval
import Crontab
import Platform
import Testing
import Vocabulary

@Suite struct `An untrusted crontab` {
    /// A text that makes a line count as about 4,300 bytes, so that line 16 exceeds 64 KiB.
    ///
    /// That holds both for a line that assigns it and for a job that inherits it.
    private let long = String(repeating: "x", count: 4_000)

    private func lines(_ count: Int) -> String {
        (0..<count).map { "0 1 * * * /opt/p\($0)\n" }.joined()
    }

    /// The number of jobs that `text` gives within 100 lines and 64 KiB, or why it is refused.
    private func outcome(_ text: String, prefix: String = "", memberBytes: Int = 0) -> String {
        var options = CrontabOptions()
        options.prefix = prefix
        do throws(Problem) {
            let plan = try CrontabPlan(
                reading: text,
                layout: .user,
                options,
                zones: ZoneCatalog { ZoneInfoFiles.bytes(named: $0) },
                within: CrontabPlan.Bounds(lines: 100, bytes: 64 << 10, memberBytes: memberBytes)
            )
            return "\(plan.jobs.count)"
        } catch { return error.detail }
    }

    @Test func `has a limit of lines, blank ones too`() {
        #expect(outcome(lines(100)) == "100")
        #expect(outcome("\n" + lines(100)) == "The crontab has more than 100 lines.")
    }

    @Test(arguments: ["A=", "SHELL=/", "CRON_TZ="])
    func `counts a variable toward the size limit for each job below it`(_ assignment: String) {
        #expect(!outcome(assignment + long + "\n" + lines(10)).hasPrefix("At line"))
        #expect(outcome(assignment + long + "\n" + lines(90)).hasPrefix("At line 16, the jobs"))
    }

    @Test func `counts what the request adds to each job`() {
        #expect(outcome(lines(90), memberBytes: 4_000).hasPrefix("At line 16, "))
        #expect(outcome(lines(90), prefix: long).hasPrefix("At line 16, "))
    }

    @Test func `names a job with thousands of wrapper commands after the first word`() throws {
        let text = "@daily " + String(repeating: "env ", count: 5_000) + "/opt/report"
        let file = try CrontabFile(reading: Array(text.utf8), layout: .user)
        let zones = ZoneCatalog { ZoneInfoFiles.bytes(named: $0) }
        #expect(CrontabPlan(file, CrontabOptions(), zones: zones).jobs.map(\.name) == ["env"])
    }
}
