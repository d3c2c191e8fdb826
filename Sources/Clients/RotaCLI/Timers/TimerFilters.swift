import API
import CommandTable
import Fields
import Vocabulary

/// The filters for time, reason, key and group, which all commands for several timers share.
enum TimerFilters {
    private static let since = TimeOption.past(
        "since",
        "Only timers that ended at this time or later; for waiting ones, their next start counts"
    )
    private static let until = TimeOption.past("until", "Only timers up to this time")
    private static let reason = Option.text(
        "reason",
        "WORDS",
        "Only timers whose last failure has these words, such as 'HTTP 429'"
    )
    private static let prefix = Option.text(
        "prefix",
        "TEXT",
        "Only timers whose key begins with this text"
    )

    private static let group = Option.text("group", "NAME", "Only timers in this group")
    static let options = [since.option, until.option, reason, prefix, group]

    /// Returns the query for the given filters and `--state`.
    static func query(in session: Session) throws(Failure) -> TimersQuery {
        let given = session.invocation
        var query = TimersQuery()
        query.state = given.text(Timers.state).map(OpenEnum.init(text:))
        query.since = try session.time(since)
        query.until = try session.time(until)
        query.reason = given.text(reason)
        query.prefix = given.text(prefix)
        query.group = given.text(group)
        // An unset variable in a script must not select every timer.
        guard query.reason != "", query.prefix != "" else {
            throw .usage("--reason and --prefix cannot be empty. Give a text, or omit the option")
        }
        return query
    }
}
