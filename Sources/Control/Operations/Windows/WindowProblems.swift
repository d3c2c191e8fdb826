// Error messages and warnings for maintenance windows.

package import Vocabulary

extension Problems {
    package static let windows = WindowProblems()
}

/// The refusals of maintenance windows.
package final class WindowProblems: Catalogue {
    package let namesWrong = Sentence<Int>(
        "window-names-wrong",
        "write 1 to {limit} names of jobs; a last * stands for any rest"
    )
    package let nameUnmatched = ProblemType<String>(
        "window-name-idle",
        .notFound,
        "No job is called {name}.",
        hint: "A last * stands for any rest of a name. See them all: rota job list"
    )
    package let tooLong = Sentence<Int>(
        "window-too-long",
        "a window lasts at most {days} days; for longer, pause the jobs"
    )
    package let tooLarge = PlainProblemType(
        "window-too-large",
        .tooLarge,
        "The store cannot change so many jobs at once, so nothing was planned.",
        hint: "Plan several windows, each for some of the jobs"
    )
    package let tooManyInterruptions = ProblemType<String, Int, Int, String>(
        "window-too-many-cuts",
        .conflict,
        "The chain would stop at {job} {count} times, and at most {limit} could go on afterwards.",
        hint: "Put its first job into the window too: {first}"
    )
    package let chainStops = Sentence<String, String, Int>(
        "window-chain-stops",
        "{first} goes on starting, and its chain stops at {job}; times: {count}"
    )
    package let preconditionPaused = Sentence<String>(
        "window-precondition-paused",
        "{job} is not in the window, and needs a job that is: its starts may be skipped for good"
    )
    package let awaitsPause = ProblemType<String>(
        "window-awaits-pause",
        .conflict,
        "The catch-up waits while {job} is paused."
    )
    package let overtaken = ProblemType<String, Instant>(
        "window-overtaken",
        .conflict,
        """
        The serial chain of {job} has lost the data of {instant}. \
        This says how to begin it anew: rota job resume {job}
        """
    )
    package let historyUnknown = ProblemType<String, Instant, Instant>(
        "window-in-doubt",
        .conflict,
        """
        Nobody knows whether {job} has run. If it has not: \
        rota job backfill {job} --from {from} --to {to} --again
        """
    )
    package let skipsUnexplained = ProblemType<String, Instant, Instant>(
        "window-skips-unexplained",
        .conflict,
        """
        Rota no longer knows whether only this window has paused {job}. If so: \
        rota job backfill {job} --from {from} --to {to}
        """
    )
    package let interruptionUnexplained = ProblemType<String, Instant>(
        "window-cut-unexplained",
        .conflict,
        """
        Rota no longer knows whether only this window has stopped {job} at {instant}. \
        This offers to go on: rota job resume {job}
        """
    )
    package let unscheduled = ProblemType<String, Instant, Instant>(
        "window-unscheduled",
        .conflict,
        """
        Since an edit, {job} follows another job, so its own times from {from} to {to} cannot be \
        caught up. Give it its schedule back, or give the window up.
        """
    )
    package let tooManyStartsAfterEdit = ProblemType<String, Instant, Instant>(
        "window-outgrown",
        .conflict,
        """
        Since an edit, {job} has too many starts to catch up. Give the window up, and run them \
        in parts: rota job backfill {job} --from {from} --to {to}
        """
    )
    package let tooManyStarts = ProblemType<String, Int, Int>(
        "window-too-many-starts",
        .conflict,
        "{job} would have {count} starts to catch up, and the limit is {limit}.",
        hint: "First give that job a window of its own, which skips them"
    )
}
