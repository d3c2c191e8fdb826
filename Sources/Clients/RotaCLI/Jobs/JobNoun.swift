// The job commands that extend or replace the generic object commands.

internal import API
internal import CommandTable
internal import Manifests
internal import Vocabulary

extension JobSpec: CommandCustomizingSpec {
    static func describe(_ noun: inout ObjectNoun) {
        noun.summary = "What runs, and when"
        noun.name = RotaTable.jobName
        noun.example = ("etl/orders", ["timeout=20m", "retries.limit=3"])
        noun.selectors = [.label, .filter]
        noun.writer = JobWriter()
        noun.ownVerbs = [
            Verb(listCommand, action: JobReading.list),
            Verb(noun.showCommand, action: JobReading.show),
            Verb(addCommand(noun), action: JobEditing.add),
            Verb(noun.removeCommand, action: JobEditing.remove),
        ]
    }

    private static let listCommand = Command(
        "job list",
        "List jobs",
        details: """
            A filter's terms must all hold: state:failed, label:etl, owner:ops, node:n2, \
            name:web1/, next<1h, or a word. a,b means either; - before a term its opposite.
            """,
        options: [
            JobReading.matching, JobReading.labelled, RowFilter.option, JobReading.order,
            RotaTable.limit,
        ],
        examples: [
            Example("rota job list -o wide", "With zone, owner and version."),
            Example("rota job list -o name --match etl", "For scripts."),
        ]
    )

    private static func addCommand(_ noun: ObjectNoun) -> Command {
        Command(
            "job add",
            "Add a job",
            details: "A job without a schedule runs only when asked to. Policies with a number are "
                + "written like allow:3.",
            arguments: [noun.newName],
            options: [noun.file] + RotaTable.jobOptions,
            examples: [
                Example("rota job add hello --every 1m --shell 'echo hello'", "Every minute."),
                Example(
                    "rota job add backup --schedule '0 3 * * *' --tz Asia/Shanghai "
                        + "--shell /opt/backup.sh",
                    "Every night at three, Shanghai time."
                ),
                Example(
                    "rota job add ping --every 5m --http https://example.com/ping --retries 2",
                    "A request instead of a command."
                ),
                Example("rota job add -f job.yaml", "From a manifest."),
            ]
        )
    }
}

extension ObjectSelector {
    /// The jobs with a label.
    static let label = Self(
        option: .repeated("label", "TEXT", "All jobs with this label")
    ) { labels, session async throws(Failure) in
        let jobs = try await session.api.list(Endpoints.jobs())
            .map { (name: $0.head.name, labels: $0.spec.read().labels) }
        var names: [String] = []
        for label in labels {
            let found = jobs.filter { $0.labels.contains(label) }.map(\.name)
            guard !found.isEmpty else {
                throw ObjectNoun(.job).noMatchFailure("No job has the label \(label.quoted)")
            }
            names += found
        }
        return names
    }

    /// The jobs that `job list` shows for a filter.
    static let filter = Self(
        option: .text("filter", "TERMS", "All jobs that job list shows for this filter")
    ) { terms, session async throws(Failure) in
        let terms = terms.joined()
        // An unset variable in a script must not select every job.
        let values = terms.filter { $0 != "\"" }.split(whereSeparator: \.isWhitespace).flatMap {
            $0.split(omittingEmptySubsequences: false) { ":,".contains($0) }
        }
        guard !values.isEmpty, !values.contains("") else {
            throw .usage("--filter is empty, or one of its values is. For all jobs, write '*'")
        }
        let noun = ObjectNoun(.job)
        let hasName = session.invocation.values(noun.names).contains { !$0.contains("=") }
        // In `job list` these selectors intersect, but here they would form a union.
        guard !hasName, !session.invocation.has(label.option) else {
            throw .usage("--filter goes alone. Write name:PREFIX or label:LABEL into it")
        }
        let query = JobsQuery { $0.search.filter = terms }
        let jobs = try await session.api.list(Endpoints.jobs(query: query))
        guard !jobs.isEmpty else {
            throw ObjectNoun(.job).noMatchFailure("No job matches \(terms.quoted)")
        }
        return jobs.map(\.head.name)
    }
}
