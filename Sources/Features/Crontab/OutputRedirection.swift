// Recognizes the end of a crontab's line that sends its output elsewhere.

/// A final `> /dev/null 2>&1` or `>> app.log`, which would leave the run's log empty.
struct OutputRedirection {
    /// The command without it.
    let command: String
    let target: String
    /// Whether standard error goes there too.
    let includesErrors: Bool

    /// Returns `nil` if there is none, or the file may be the command's result, as in `> dump.sql`.
    init?(in text: String) {
        let pattern =
            #/
            (?: \s+ (&|1)? | \b ) >>? \s*
            ( (?: \$\( [^()]* \) | `[^`]*` | [^\s|;&<>()`"'] )+ )
            ( \s+ 2> \s* (?: &1 | /dev/null ) )? \s* $
            /#
        guard let match = text.suffix(300).firstMatch(of: pattern.wordBoundaryKind(.simple)) else {
            return nil
        }
        (command, target) = (String(text[..<match.range.lowerBound]), String(match.2))
        includesErrors = match.1 == "&" || match.3 != nil
        let isMerged = match.1 == "&" || match.3?.hasSuffix("&1") == true
        // In `2>file` the digit is part of the redirection, and in a comment nothing is one.
        guard !command.isEmpty, !command.hasSuffix(" 2"), !command.contains(" #"),
            isMerged || target == "/dev/null" || target.hasSuffix(".log")
        else { return nil }
    }
}
