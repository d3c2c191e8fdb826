/// What `rota help` explains besides commands.
package enum HelpTopic: String, CaseIterable {
    case exitCodes = "exit-codes"
    case environment, formats, schedules, times

    package var text: String {
        switch self {
        case .exitCodes: Self.exitCodesText
        case .environment: Self.environmentText
        case .formats: Self.formatsText
        case .schedules: Self.schedulesText
        case .times: Self.timesText
        }
    }

    private static var exitCodesText: String {
        let lines = ExitCode.allCases.map { "  \($0.rawValue)".rightPadded(to: 7) + $0.meaning }
        return "Exit codes of rota:\n\n" + lines.joined(separator: "\n") + "\n"
    }

    private static let environmentText = """
        Options override the environment. The environment overrides the context, and the context
        overrides the built-in defaults.

          ROTA_CONTEXT     the context to use instead of the current one
          ROTA_URL         master URLs to try in order, separated by commas
          ROTA_TENANT      the tenant to act in
          ROTA_TOKEN_FILE  a file of mode 0600 with the token
          ROTA_TOKEN       the token itself; a file is safer
          ROTA_AUTHORITY_FILE
                           a file with the CA certificate used to verify masters
          TZ               the zone times are shown in
          NO_COLOR         no colours; CLICOLOR_FORCE and FORCE_COLOR force colours
          VISUAL, EDITOR   the editor for job edit and other edit commands
          XDG_CONFIG_HOME  where contexts are kept: rota/contexts.json
          XDG_STATE_HOME   where drafts of failed edits are kept: rota/
          HOME             the default base of both; if unset, the user's home folder

        Without any of them the master is http://127.0.0.1:8470.

        """

    private static let formatsText = """
        Output formats, chosen with -o:

          table  for people; columns may change with any release
          wide   the same with more columns
          json   exactly what the API returns; lists under "items"
          jsonl  one object per line
          yaml   the same data as YAML
          name   kind/name, one per line

        With json or jsonl, run logs prints each line of the log as an object. When job run
        --follow uses a machine-readable format, the log goes to standard error.

        If standard output is not a terminal, rota uses no colours, shortens nothing, and prints
        times in full. Data goes to standard output, everything else to standard error.

        """

    private static let schedulesText = """
        Schedules:

          0 3 * * *            minute, hour, day of month, month, day of week
          30 0 3 * * *         with seconds before them
          0 0 9 * * MON 2027   and with a year after them
          H 3 * * *            a fixed minute chosen per job, to spread load
          0 9 L * *            L: last day; LW: last weekday; 15W: weekday nearest the 15th
          0 9 * * MON#1        the first Monday; FRIL: the last Friday
          @daily               @hourly, @weekly, @monthly, @yearly
          @every 90s           a fixed interval, without drift
          @at 2026-11-21T03:00:00Z
          weekdays at 9:30     a sentence; stored as a cron expression

        Options of job add, job next --expr and job explain:

          --jitter 5m          delay each job by its own fixed time, under five minutes
          --dst-gap skip       skipped times: next (the default for fixed times), skip
          --dst-overlap both   repeated times: first (the default for fixed times), last, both

        A job's spec may have calendar: {only: NAME, except: [NAME], shift: next}; calendars
        come from rota calendar import, or from manifests of kind calendar.

        If both day fields are restricted, a day needs to match only one of them, as in cron.
        With a plus, as in +FRI, it must match both. @reboot is not supported.

        Try a schedule: rota job next --expr '0 9 L * *' --tz Asia/Shanghai

        """

    private static let timesText = """
        Options that take a TIME accept:

          06:00                 the next 06:00; for --since, the most recent one
          tomorrow              the start of that day; also today, yesterday and 2026-11-21
          tomorrow 06:00        a time on any such day
          2h                    from now; for --since, ago. To be explicit: in 2h, or 2h ago
          now
          2026-11-21T03:00:00Z  or with an offset, as in +08:00

        These options look back: --since, the --at of why and job graph, and the --from and --to
        of run list and job backfill. All others look forward. A time of day in --to is the first
        one after --from.

        Times are read in --zone, or else in this machine's zone. With --tz, job add and job next
        --expr use that zone; without it, job next --expr uses UTC.

        """
}
