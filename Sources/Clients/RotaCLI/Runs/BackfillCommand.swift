internal import API
internal import CommandTable
internal import Vocabulary

/// The `job backfill` command: shows the plan, asks for confirmation, and submits it in batches.
struct BackfillCommand: CommandHandler {
    static let start = TimeOption.past(
        "from",
        "The start of the period to backfill, as a time or a day"
    )
    static let end = TimeOption.past(
        "to",
        "The end of the period to backfill, as a time or a day (meaning 00:00); now if not given"
    )
    static let parallel = Option.flag(
        "parallel",
        "Let the job and its downstream jobs run for several scheduled times at once"
    )

    /// The number of scheduled times per request, limited so that progress can be reported.
    private static let batchSize = 500

    let session: Session

    func run() async throws(Failure) -> ExitCode {
        let name = given.job
        var options = BackfillRequest()
        options.from = try session.time(Self.start)
        guard options.from != nil else {
            throw .usage(
                "--from is missing. Use --from 2026-11-20, or --from 2026-11-20T03:00:00+08:00"
            )
        }
        options.to = try session.time(Self.end, from: options.from) ?? session.system.clock.now
        options.limit = given.number("limit")
        options.isRerun = given.flag("again")
        options.isParallel = given.has(Self.parallel)
        options.isDryRun = true
        let plan = try await api.changeOnce(Endpoints.backfillJob(name, body: options)).response
        session.printWarnings(plan.warnings.map(\.text), about: "job/\(name)")
        // Mark these options as read, so they are not reported as unused when nothing is due.
        if !given.flag("plan"), given.has(Backfills.wait) { _ = given.has(StartCommands.timeout) }
        if given.flag("plan") || plan.starts == 0 {
            session.print(plan.value, as: "job/\(name)") { table(plan.content) }
            return .done
        }
        if !given.has(RotaTable.confirmed) {
            session.printNote(String(table(plan.content).dropLast()))  // Drops the newline.
        } else if options.limit != nil, let next = plan.next {
            session.warn(
                "--limit reached, so later scheduled times are left out. For those, repeat the "
                    + "command with --from \(times.iso(next))"
            )
        }
        try session.confirm(
            "Run job/\(name) for \(plan.starts.counted("scheduled time")) in the past"
        )
        options.isDryRun = false
        return try await submit(options, timeCount: plan.items.count, for: name)
    }

    /// Requests the backfill in batches, until it covers the plan's `timeCount` times.
    ///
    /// If a batch fails, the earlier ones stay, and rerunning the command continues from there.
    /// With `--wait`, this also waits for the backfill to finish.
    private func submit(
        _ options: BackfillRequest,
        timeCount: Int,
        for name: String
    ) async throws(Failure) -> ExitCode {
        var options = options
        var submitted: Encoded<BackfillView>?
        while true {
            let done = submitted?.items.count ?? 0
            options.limit = min(Self.batchSize, timeCount - done)
            var total: Encoded<BackfillView>
            do throws(Failure) {
                total = try await api.changeOnce(Endpoints.backfillJob(name, body: options))
                    .response
            } catch {
                if let submitted {
                    session.printNote(
                        "\(submitted.starts.counted("run")) had already been requested when "
                            + "the backfill failed"
                    )
                    session.printDocument(submitted.value, as: ["job/\(name)"])
                }
                throw error
            }
            if let submitted { total = total.changed { $0.include(earlier: submitted.content) } }
            options.continued = options.continued ?? total.id  // Later batches extend the first.
            total = total.changed { $0.id = options.continued }
            submitted = total
            let count = total.items.count
            if timeCount > Self.batchSize {
                session.printNote("\(count) of \(timeCount) scheduled times")
            }
            // Stop on a response with no scheduled times, to avoid an endless loop.
            if let next = total.next, count < timeCount, count > done {
                options.from = next
                continue
            }
            let paused = total.pause == nil ? "" : " once it is resumed"
            let message =
                "job/\(name) will run for \(total.starts.counted("scheduled time"))\(paused)"
            if let id = total.id, given.has(Backfills.wait) {
                session.printNote("\(message): backfill/\(id)".sanitized)
                return try await Backfills(session: session).follow(id)
            }
            session.report(message, object: total.value, as: "job/\(name)")
            if let id = total.id, format.isForPeople {
                session.printNote("To follow it: rota backfill show \(id.sanitized) --wait")
            }
            return .done
        }
    }

    /// Summarizes the plan: its time range, and the number of scheduled times per outcome.
    private func table(_ plan: BackfillView) -> String {
        guard let first = plan.items.first?.scheduledTime, let last = plan.items.last?.scheduledTime
        else {
            return "job/\(plan.job.sanitized): nothing was due in that period\n"
        }
        let range = "\(times.iso(first)) … \(times.iso(last))"
        var text = "job/\(plan.job.sanitized)  \(plan.items.count) due in \(range)\n"
        for outcome in BackfillView.Outcome.allCases {
            let count = plan.counts[outcome.word] ?? 0
            if count > 0 { text += "  \(count)".rightPadded(to: 8) + "\(outcome.meaning)\n" }
        }
        if let next = plan.next {
            text += "  --limit reached; the next scheduled time is \(times.iso(next))\n"
        }
        if !plan.preconditions.isEmpty {
            let jobs = plan.preconditions.joined(separator: ", ").sanitized
            text +=
                "  each scheduled time runs only if its precondition on these jobs was met: "
                + "\(jobs)\n"
        }
        if let isSerial = plan.isSerial {
            let order =
                isSerial ? "one scheduled time after another" : "several scheduled times at once"
            text += "  downstream jobs run too, \(order)\n"
        }
        if !plan.pausedFollowers.isEmpty {
            let jobs = plan.pausedFollowers.joined(separator: ", ").sanitized
            text +=
                "  paused downstream jobs: each chain stops at \(jobs), and the next "
                + "scheduled time starts anyway\n"
        }
        if plan.pause != nil { text += "  paused: nothing starts until the job is resumed\n" }
        return text
    }
}

extension BackfillView.Outcome {
    fileprivate var meaning: String {
        switch self {
        case .start: "will run"
        case .startAgain: "will run, although they already ran or may have"
        case .hasRun: "left out: they already ran; --again reruns them"
        case .underWay: "left out: running, or waiting to start"
        case .toCome: "left out: the regular schedule has not processed them yet"
        case .unknown: "left out: no record of them is kept, so they may have run; see --again"
        }
    }
}
