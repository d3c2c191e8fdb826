// Selects a command's objects by name, by patterns such as 'web1/*', or by options.

internal import API
internal import CommandTable
internal import Manifests
internal import Vocabulary

extension ObjectNoun {
    static let label = Option.repeated("label", "TEXT", "All jobs with this label")
    static let filter = Option.text(
        "filter",
        "TERMS",
        "All jobs that match this filter, as in job list"
    )

    /// Returns the object names that the command's arguments and options such as `--label` select.
    ///
    /// - Throws: If any of several objects does not exist, so that a command does all or nothing.
    func chosenNames(_ session: Session) async throws(Failure) -> [String] {
        let arguments = session.invocation.values(names)
        let chosen = try await chosenNames(by: arguments, session)
        guard chosen.count > 1 else { return chosen }
        for name in arguments where JobSelector.isName(name) {
            _ = try await session.object(kind, name)  // Throws if there is no such object.
        }
        return chosen
    }

    /// Fetches the objects that `arguments` and the ``selectors`` select; all must exist.
    func objects(
        calledBy arguments: [String],
        _ session: Session
    ) async throws(Failure) -> [(name: String, object: Object)] {
        var found: [(name: String, object: Object)] = []
        for name in try await chosenNames(by: arguments, session) {
            found.append((name, try await session.object(kind, name)))
        }
        return found
    }

    /// Formats `names` for a confirmation prompt, as in `job/a, job/b and 38 more`.
    func titles(_ names: [String]) -> String { names.map(title).listed(atMost: 20) }

    /// Returns the selected names without duplicates, in the order of `arguments`.
    ///
    /// - Throws: If nothing is named, or a pattern or selector matches no object.
    func chosenNames(by arguments: [String], _ session: Session) async throws(Failure) -> [String] {
        let given = session.invocation
        let labels = selectors.isEmpty ? [] : given.texts(Self.label).map { "label:" + $0 }
        if !selectors.isEmpty, let terms = given.text(Self.filter) {
            return try await Self.jobs(matching: terms, besides: arguments + labels, session)
        }
        guard !arguments.isEmpty || !labels.isEmpty else {
            throw .usage("\(names.name) is missing: \(names.summary)")
        }
        return try await expanding(arguments + labels, session)
    }

    /// Returns the names that the terms of a selector mean; a plain name is not looked up.
    func expanding(_ words: [String], _ session: Session) async throws(Failure) -> [String] {
        guard !words.allSatisfy(JobSelector.isName) else { return words.withoutDuplicates }
        let (selector, noun) = (JobSelector(words), Noun.object(kind))
        // Whole jobs are fetched only if a term needs more than their names.
        var all: [JobSelector.Candidate]?
        if kind == .job, !selector.isByName {
            all = try await session.api.list(Endpoints.jobs()).map(\.content.candidate)
        }
        // Throw if an excluded name does not exist, since a typo would leave its object selected.
        for term in selector.excludedNames { _ = try await session.object(kind, "\(term)") }
        var chosen: [JobSelector.Candidate] = []
        for term in selector.included {
            if let name = term.pattern?.text, JobSelector.isName(name) {
                chosen.append(all?.first(where: term.matches) ?? .init(name))
                continue
            }
            let candidates: [JobSelector.Candidate] =
                if let all { all } else {
                    try await noun.names(with: term.pattern?.literal ?? "", session).map {
                        .init($0.word)
                    }
                }
            let found = candidates.filter(term.matches)
            if found.isEmpty, case .label(let label) = term {
                throw noun.notFound("No \(noun.word) has the label \(label.quoted)")
            }
            if found.isEmpty { throw noun.notFound("No \(noun.word) matches \("\(term)".quoted)") }
            chosen += found
        }
        chosen.removeAll(where: selector.excludes)
        if chosen.isEmpty { throw noun.notFound("Every \(noun.word) that matches is excluded") }
        return chosen.map(\.name).withoutDuplicates
    }

    /// The jobs that `job list` shows for a filter.
    private static func jobs(
        matching terms: String,
        besides others: [String],
        _ session: Session
    ) async throws(Failure) -> [String] {
        // An unset variable in a script must not select every job.
        let values = terms.filter { $0 != "\"" }.split(whereSeparator: \.isWhitespace).flatMap {
            $0.split(omittingEmptySubsequences: false) { ":,".contains($0) }
        }
        guard !values.isEmpty, !values.contains("") else {
            throw .usage("--filter is empty or has an empty value. To select all jobs, use '*'")
        }
        // In `job list` these intersect, but here they would form a union.
        guard others.isEmpty else {
            throw .usage(
                """
                --filter cannot be used with job names or --label. Put name:PREFIX or label:LABEL \
                in the filter
                """
            )
        }
        let query = JobsQuery { $0.search.filter = terms }
        let jobs = try await session.api.list(Endpoints.jobs(query: query))
        if jobs.isEmpty { throw Noun.job.notFound("No job matches \(terms.quoted)") }
        return jobs.map(\.head.name)
    }
}

extension JobView {
    var candidate: JobSelector.Candidate { .init(head.name, spec.read()) }
}

extension SelectionView {
    /// A phrase such as `3 jobs: a, b, c`.
    var text: String {
        let more = count > names.count ? " and \(count - names.count) more" : ""
        return "\(count.counted("job")): \(names.joined(separator: ", "))\(more)".sanitized
    }
}
