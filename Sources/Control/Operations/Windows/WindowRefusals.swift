// Why a window is not planned.

package import Vocabulary

extension Refusals {
    package static let windows = WindowRefusals()
}

/// The refusals of maintenance windows.
package final class WindowRefusals: Catalogue {
    package let namesWrong = Sentence<Int>(
        "window-names-wrong",
        "write 1 to {limit} names of jobs; a last * stands for any rest"
    )
    package let nameIdle = Refusal<String>(
        "window-name-idle",
        .notFound,
        "No job is called {name}.",
        hint: "A last * stands for any rest of a name. See them all: rota job list"
    )
    package let tooLong = Sentence<Int>(
        "window-too-long",
        "a window lasts at most {days} days; for longer, pause the jobs"
    )
    package let tooLarge = PlainRefusal(
        "window-too-large",
        .tooLarge,
        "The store cannot change so many jobs at once, so nothing was planned.",
        hint: "Plan several windows, each for some of the jobs"
    )
    package let tooManyCuts = Refusal<String, Int, Int, String>(
        "window-too-many-cuts",
        .conflict,
        "The chain would stop at {job} {count} times, and at most {limit} go on afterwards.",
        hint: "Put its first job into the window too: {first}"
    )
    package let inDoubt = Refusal<String, Instant, Instant>(
        "window-in-doubt",
        .conflict,
        """
        Nobody knows whether {job} has run. If it has not: \
        rota job backfill {job} --from {from} --to {to} --again
        """
    )
    package let tooManyStarts = Refusal<String, Int, Int>(
        "window-too-many-starts",
        .conflict,
        "{job} would have {count} starts to catch up, and the limit is {limit}.",
        hint: "First give that job a window of its own, which skips them"
    )
}
