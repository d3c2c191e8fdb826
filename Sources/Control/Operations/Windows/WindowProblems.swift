// Error messages and warnings for maintenance windows.

package import Vocabulary

extension Problems {
    package static let windows = WindowProblems()
}

/// The errors and warnings of maintenance windows, which pause jobs for a planned period.
package final class WindowProblems: Catalogue {
    package let namesWrong = Sentence<Int>(
        "window-names-wrong",
        "list 1 to {limit} names, patterns, labels or owners of jobs"
    )
    package let nameUnmatched = ProblemType<String>(
        "window-name-idle",
        .notFound,
        "No job matches {name}.",
        hint: "A * matches any text. To see all jobs: rota job list"
    )
    package let tooLong = Sentence<Int>(
        "window-too-long",
        "a window lasts at most {days} days; for longer, pause the jobs"
    )
    package let tooLarge = PlainProblemType(
        "window-too-large",
        .tooLarge,
        "The window covers more jobs than the store can change at once, so nothing was planned.",
        hint: "Plan several windows, each for some of the jobs"
    )
    package let tooManyInterruptions = ProblemType<String, Int, Int, String>(
        "window-too-many-cuts",
        .conflict,
        """
        The window pauses {job} but not the first job of its chain, so {count} runs of the chain \
        would stop midway. At most {limit} can be resumed after the window.
        """,
        hint: "Add the chain's first job to the window: {first}"
    )
    package let chainStops = Sentence<String, String, Int>(
        "window-chain-stops",
        """
        {first} keeps running, but its chain will stop at {job}, which the window pauses (runs \
        affected: {count})
        """
    )
    package let preconditionPaused = Sentence<String>(
        "window-precondition-paused",
        """
        {job} is not in the window but depends on a job that is, so its runs may be skipped and \
        never caught up
        """
    )
    package let awaitsPause = ProblemType<String>(
        "window-awaits-pause",
        .conflict,
        "The runs that the window skipped cannot be caught up while {job} is paused."
    )
    package let overtaken = ProblemType<String, Instant>(
        "window-overtaken",
        .conflict,
        """
        A later run in the serial chain of {job} has replaced the data for {instant}. To see how \
        to restart the chain: rota job resume {job}
        """
    )
    package let historyUnknown = ProblemType<String, Instant, Instant>(
        "window-in-doubt",
        .conflict,
        """
        It is unknown whether {job} has already run for the times to catch up. If it has not: \
        rota job backfill {job} --from {from} --to {to} --again
        """
    )
    package let skipsUnexplained = ProblemType<String, Instant, Instant>(
        "window-skips-unexplained",
        .conflict,
        """
        The skipped runs of {job} were not caught up, because it may also have been paused for \
        another reason. To run them: rota job backfill {job} --from {from} --to {to}
        """
    )
    package let interruptionUnexplained = ProblemType<String, Instant>(
        "window-cut-unexplained",
        .conflict,
        """
        Rota cannot tell whether this window was the only reason {job} was stopped at {instant}. \
        To see how to continue: rota job resume {job}
        """
    )
    package let unscheduled = ProblemType<String, Instant, Instant>(
        "window-unscheduled",
        .conflict,
        """
        {job} was edited to run after another job, so its scheduled times from {from} to {to} \
        cannot be caught up. Restore its schedule, or abandon the window's catch-up.
        """
    )
    package let tooManyStartsAfterEdit = ProblemType<String, Instant, Instant>(
        "window-outgrown",
        .conflict,
        """
        After an edit, {job} has too many starts to catch up. Abandon the window's catch-up, and \
        run them in batches: rota job backfill {job} --from {from} --to {to}
        """
    )
    package let tooManyStarts = ProblemType<String, Int, Int>(
        "window-too-many-starts",
        .conflict,
        "{job} would have {count} starts to catch up after the window, and the limit is {limit}.",
        hint: "First put that job in a separate window without catch-up"
    )
}
