// Ids and times as people type them.

internal import CommandTable
internal import Vocabulary

extension Invocation {
    /// The argument RUN, without the kind that `-o name` puts before it.
    var run: String {
        let text = argument("RUN") ?? ""
        let kind = ["run/", "start/"].first(where: text.hasPrefix)
        return String(text.dropFirst(kind?.count ?? 0))
    }

    /// The time that an option gives by RFC 3339; `nil` if it is left out.
    func instant(_ option: String) throws(Failure) -> Instant? {
        guard let text = text(option) else { return nil }
        if let instant = Instant(rfc3339: text) { return instant }
        throw .usage("--\(option) is \(text.quoted). Write a time such as 2026-11-21T03:00:00Z")
    }
}
