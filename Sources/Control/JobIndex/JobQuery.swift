// The grammar of filters: `state:failed label:billing node:n2 next<1h text`.

package import Vocabulary

/// A job with what is known of its runs.
package struct JobFacts {
    package let job: JobSummary
    package var last: LastRuns.Run?
    /// The nodes on which the job is running now.
    package var running: [NodeName]

    package init(job: JobSummary, last: LastRuns.Run? = nil, running: [NodeName] = []) {
        (self.job, self.last, self.running) = (job, last, running)
    }
}

/// A job filter whose terms must all match; `a,b` matches either, and `-` negates a term; pure.
package struct JobQuery: Sendable {
    /// The longest text to search for.
    private static let textBytes = 500

    private typealias Test = @Sendable (JobFacts) -> Bool

    private let now: Instant
    private var tests: [Test] = []
    package private(set) var needsRuns = false
    /// Whether a term tests the next due time, so that the caller must bring it up to date.
    package private(set) var needsNext = false

    /// Parses `text`, in which quotation marks protect spaces and colons.
    package init(_ text: String, at now: Instant) throws {
        self.now = now
        guard text.utf8.count <= Self.textBytes else {
            throw Problems.search.filterTooLong(text.utf8.count)
        }
        var isQuoted = false
        let words = text.lowercased().split { character in
            if character == "\"" { isQuoted.toggle() }
            return character.isWhitespace && !isQuoted
        }
        for word in words {
            let isNegated = word.count > 1 && word.hasPrefix("-")
            let alternatives = try term(word.dropFirst(isNegated ? 1 : 0))
            tests.append { facts in alternatives.contains { $0(facts) } != isNegated }
        }
    }

    /// Adds a term for the search parameter `q`.
    package mutating func require(text: String) { tests.append(Self.mentions(text.lowercased())) }

    package func matches(_ facts: JobFacts) -> Bool { tests.allSatisfy { $0(facts) } }

    private static func mentions(_ text: String) -> Test {
        let needle = Needle(text.utf8)
        return {
            needle.isIn($0.job.key.name.utf8) || needle.isIn($0.job.description.utf8)
                || $0.job.labels.contains(text)
        }
    }

    private static func test(_ term: JobSelector.Term) -> Test {
        { term.matches($0.job.candidate) }
    }

    /// The tests of which one must match: for the values of a word like `key:a,b`, or for text.
    private mutating func term(_ word: Substring) throws -> [Test] {
        guard let sign = word.firstIndex(where: { !$0.isLetter }), ":<>".contains(word[sign]) else {
            let text = String(word.filter { $0 != "\"" })
            // An unquoted pattern, such as `*-backup`, also selects jobs by name. Any other word,
            // even `!important`, is only searched for as text.
            let isNamePattern =
                !word.contains("\"") && !JobSelector.isName(String(text.trimmingPrefix("!")))
            guard isNamePattern else { return [Self.mentions(text)] }
            let selector = JobSelector([text])
            return [Self.mentions(text), { selector.matches($0.job.candidate) }]
        }
        let list = word[sign...].dropFirst().filter { $0 != "\"" }
        let values = list.split(separator: ",", omittingEmptySubsequences: false)
        return try values.map { value in try test(word[...sign], String(value)) }
    }

    private mutating func test(_ key: Substring, _ value: String) throws -> Test {
        switch key {
        case "label:", "tag:": return Self.test(.label(value))
        case "owner:": return Self.test(.owner(value))
        case "name:": return Self.test(.name(NamePattern(prefixOrPattern: value)))
        case "calendar:": return { $0.job.calendars.contains(value) }
        case "pool:": return { $0.job.pool == value }
        case "state:": return try state(value)
        case "node:":
            needsRuns = true
            let isMatch: @Sendable (NodeName) -> Bool = { $0.text.lowercased() == value }
            return {
                $0.running.contains(where: isMatch) || $0.job.nodes.contains(where: isMatch)
                    || $0.last.map { isMatch($0.node) } == true
            }
        case "next<", "next>":
            guard let span = DurationText.parse(value) else {
                throw Self.invalidTerm(key + value, ["next<90s"], or: "next>1h")
            }
            needsNext = true
            let wantsSooner = key == "next<"
            return { [now] facts in
                guard let next = facts.job.next else { return false }
                let isSooner = now.duration(to: next) < span
                return isSooner == wantsSooner
            }
        default:
            let keys = ["state:", "label:", "owner:", "node:", "name:", "next<"]
            throw Self.invalidTerm(String(key), keys, or: "next>")
        }
    }

    private mutating func state(_ word: String) throws -> Test {
        if word == "paused" { return { [now] in $0.job.isPaused(at: now) } }
        needsRuns = true
        switch (word, RunState(rawValue: word)) {
        case ("running", _): return { !$0.running.isEmpty }
        case ("new", _): return { $0.last == nil && $0.running.isEmpty }
        case (_, let state?) where !state.isOpen: return { $0.last?.state == state }
        default:
            let outcomes = ["succeeded", "skipped", "failed", "timed-out", "killed"]
            let states = ["running", "paused", "new"] + outcomes
            throw Self.invalidTerm("state:" + word, states, or: "lost")
        }
    }

    private static func invalidTerm(_ term: String, _ forms: [String], or last: String) -> Problem {
        Problems.search.filterInvalid(term.escapingInvisibles, forms, last)
    }
}
