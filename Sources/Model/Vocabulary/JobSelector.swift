/// Selects jobs by a list of terms, such as `*-backup label:nightly !shop/*`.
///
/// A job is selected if it matches any term and no exclusion. Exclusions alone select all other
/// jobs, and no terms at all select none.
package struct JobSelector: Equatable, Sendable {
    /// What a selector can know of a job.
    package struct Candidate: Equatable, Sendable {
        package let name: String
        package let labels: [String]
        package let owner: String?

        package init(_ name: String, labels: [String] = [], owner: String? = nil) {
            (self.name, self.labels, self.owner) = (name, labels, owner)
        }

        /// A job whose `spec` cannot be read is known only by its name.
        package init(_ name: String, _ spec: JobSpec?) {
            self.init(name, labels: spec?.labels ?? [], owner: spec?.owner)
        }
    }

    package enum Term: Hashable, Sendable, CustomStringConvertible {
        case name(NamePattern)
        case label(String)
        case owner(String)

        package init(_ text: String) {
            self =
                if text.hasPrefix("label:") {
                    .label(String(text.trimmingPrefix("label:")))
                } else if text.hasPrefix("owner:") {
                    .owner(String(text.trimmingPrefix("owner:")))
                } else { .name(NamePattern(text)) }
        }

        package var description: String {
            switch self {
            case .name(let pattern): pattern.text
            case .label(let label): "label:" + label
            case .owner(let owner): "owner:" + owner
            }
        }

        package var pattern: NamePattern? { if case .name(let found) = self { found } else { nil } }

        package func matches(_ job: Candidate) -> Bool {
            switch self {
            case .name(let pattern): pattern.matches(job.name)
            case .label(let label): job.labels.contains(label)
            case .owner(let owner): job.owner == owner
            }
        }
    }

    package static let help =
        "Names, patterns such as `*-backup`, `label:LABEL` or `owner:OWNER`. "
        + "A leading `!` excludes."

    /// The terms of which a job must match one.
    package private(set) var included: [Term] = []
    package private(set) var excluded: [Term] = []
    /// The terms that a job must match in addition, as a policy's `owner` and `labels` demand.
    package var required: [Term] = []

    package init(_ words: [String]) {
        for word in words {
            // An unset shell variable can produce these words. They must select no job, instead of
            // all jobs, so they are taken as name patterns.
            if ["!", "!label:", "!owner:", "owner:"].contains(word) {
                included.append(.name(NamePattern(word)))
            } else if word.hasPrefix("!") {
                excluded.append(Term(String(word.dropFirst())))
            } else {
                included.append(Term(word))
            }
        }
        if included.isEmpty, !excluded.isEmpty { included = [Term("*")] }
    }

    /// Reads terms that are separated by commas, as in a silence's subject.
    package init(list: String) { self.init(list.split(separator: ",").map { String($0.trimmed) }) }

    /// Whether `word` means exactly one name.
    package static func isName(_ word: String) -> Bool {
        !word.hasPrefix("!") && Term(word).pattern?.hasWildcard == false
    }

    /// The selector as a list of terms; `nil` if a job must match two terms, which no list can say.
    package var words: [String]? {
        let terms = required.isEmpty ? included : required
        let isSingleRequirement = required.count == 1 && included == [Term("*")]
        guard required.isEmpty || isSingleRequirement else { return nil }
        return terms.map(\.description) + excluded.map { "!\($0)" }
    }

    /// Whether the names of jobs are enough to decide.
    package var isByName: Bool { (included + excluded + required).allSatisfy { $0.pattern != nil } }

    /// Whether it has only names and prefixes, which is all that releases before 0.5.0 can store.
    package var hasOnlyPrefixes: Bool {
        excluded.isEmpty
            && included.allSatisfy { term in
                guard let text = term.pattern?.text else { return false }
                return Self.isName(text.hasSuffix("*") ? String(text.dropLast()) : text)
            }
    }

    package func matches(_ job: Candidate) -> Bool {
        included.contains { $0.matches(job) } && required.allSatisfy { $0.matches(job) }
            && !excludes(job)
    }

    package func excludes(_ job: Candidate) -> Bool { excluded.contains { $0.matches(job) } }

    /// The exclusions that mean exactly one name.
    package var excludedNames: [Term] { excluded.filter { $0.pattern?.hasWildcard == false } }

    /// The terms that match none of `jobs`, and so are probably mistyped.
    package func idleTerms(among jobs: [Candidate]) -> [Term] {
        (included + required + excludedNames).filter { !jobs.contains(where: $0.matches) }
    }
}
