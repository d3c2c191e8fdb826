import Testing

@testable import Crontab

@Suite struct OutputRedirectionTests {
    /// Each row has a line, and its command without the redirection, or `nil` if that must stay.
    ///
    /// Standard output's redirection is removed if it goes to /dev/null or appends to a log: a
    /// `.log` file, or one that also gets the errors. `>` may be there to empty or produce a file.
    @Test(
        arguments: [
            ("job >/dev/null 2>&1", "job"), ("job -n 5 >> /var/log/a.log", "job -n 5"),
            ("job &> /dev/null", "job"), ("job>>a-$(date +%F).txt 2>&1 ", "job"),
            ("cat /dev/null > app.log", nil), ("export > out.csv 2>&1", nil),
            ("dump >> all.csv", nil),
            ("true && >> a.log", nil), ("job\t2>/dev/null", nil), ("job 3>>x.log", nil),
            ("sh -c 'job >/dev/null'", nil), ("job # >/dev/null", nil),
        ] as [(String, String?)]
    )
    func `is removed only where the command does the same without it`(line: String, bare: String?) {
        #expect(OutputRedirection(in: line).flatMap { $0.isRemovable ? $0.command : nil } == bare)
    }
}
