// Error messages for crontab imports.

package import Vocabulary

extension Problems {
    package static let crontabs = CrontabProblems()
}

/// The errors for an import that exceeds its size limits.
package final class CrontabProblems: Catalogue {
    package let crontabTooLong = ProblemType<Int>(
        "crontab-too-long",
        .tooLarge,
        "The crontab has more than {limit} lines.",
        hint: "Remove unneeded lines, or import it in parts: rota job import crontab"
    )
    package let crontabTooLarge = ProblemType<Int, String>(
        "crontab-too-large",
        .tooLarge,
        """
        At line {line}, the jobs exceed {size} in total: each has its own copy of the variables \
        above it.
        """,
        hint: "Move long values into files, or import it in parts: rota job import crontab"
    )
}
