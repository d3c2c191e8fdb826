// The templates of a job's task, parsed once for all of its runs.

internal import Vocabulary

/// The parsed templates of one spec; an invalid one is left out, for its task to report.
final class CompiledTemplates: Sendable {
    let all: [TaskTemplate]
    /// The variables whose values a run needs.
    let variables: [RunVariable]
    /// The parts of an HTTP task's request.
    let url: TaskTemplate?
    let body: TaskTemplate?
    let headers: [String: TaskTemplate]

    init(_ spec: JobSpec) {
        all = spec.taskTemplates
        let named = all.flatMap(\.runVariables)
        // A process reads the payload from its standard input, without naming it.
        variables = RunVariable.allCases.filter { $0 == .payload || named.contains($0) }
        let request: HTTPTask? = if case .http(let task) = spec.task { task } else { nil }
        func parsed(_ text: String) -> TaskTemplate? { ifValid { try TaskTemplate(text) } }
        url = request.flatMap { parsed($0.url) }
        body = request?.body.flatMap(parsed)
        headers = request?.headers.compactMapValues(parsed) ?? [:]
    }
}

extension RunOrder {
    var templates: CompiledTemplates { shared.templates ?? CompiledTemplates(spec) }
}
