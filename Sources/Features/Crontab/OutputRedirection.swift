/// The end of a line such as `> /dev/null 2>&1` or `>> app.log`, which leaves the run's log empty.
struct OutputRedirection {
    /// Only so many characters are searched, which bounds the time that the pattern takes.
    private static let searchedLength = 300

    /// The command without it.
    let command: String
    let target: String
    /// Whether standard error goes there too.
    let includesErrors: Bool
    /// Whether the command does the same without it; `> app.log` may be there to empty that file.
    let isRemovable: Bool

    /// Returns `nil` if there is none, or the file is probably the result, as in `> dump.sql`.
    init?(in text: String) {
        // The groups are `&` or `1`, the arrow, the file, and a redirection of standard error.
        let pattern =
            #/
            (?: \s+ (&|1)? | \b ) (>>?) \s*
            ( (?: \$\( [^()]* \) | `[^`]*` | [^\s|;&<>()`"'] )+ )
            ( \s+ 2> \s* (?: &1 | /dev/null ) )? \s* $
            /#
        let end = text.suffix(Self.searchedLength)
        guard let match = end.firstMatch(of: pattern.wordBoundaryKind(.simple)) else {
            return nil
        }
        let (_, stream, arrow, file, errorRedirection) = match.output
        (command, target) = (String(text[..<match.range.lowerBound]), String(file))
        includesErrors = stream == "&" || errorRedirection != nil
        isRemovable = target == "/dev/null" || arrow == ">>"
        let isMerged = stream == "&" || errorRedirection?.hasSuffix("&1") == true
        // In `2>file` the digit is part of the redirection, and in a comment nothing is one.
        let lastWord = command.split(whereSeparator: \.isWhitespace).last ?? ""
        let isOtherStream = lastWord.allSatisfy(\.isNumber) && text[match.range].first == ">"
        guard let last = lastWord.last, !"&|;\\".contains(last), !isOtherStream,
            !command.contains(/\s#/), isMerged || target == "/dev/null" || target.hasSuffix(".log")
        else { return nil }
    }
}
