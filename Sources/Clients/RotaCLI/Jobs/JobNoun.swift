// The job commands that extend or replace the generic object commands.

internal import API
internal import CommandTable
internal import Manifests
internal import Vocabulary

extension JobSpec: CommandCustomizingSpec {
    static func describe(_ noun: inout ObjectNoun) {
        noun.summary = "Jobs and their schedules"
        noun.name = RotaTable.jobName
        noun.example = ("etl/orders", ["timeout=20m", "retries.limit=3"])
        noun.selectors = [.label, .filter]
        noun.ownVerbs = [
            listCommand.handled(by: JobReading.list),
            noun.showCommand.handled(by: JobReading.show),
            addCommand(noun).handled(by: JobEditing.add),
            noun.removeCommand.handled(by: JobEditing.remove),
        ]
    }

    private static let listCommand = Command(
        "job list",
        "List jobs",
        details: """
            A job must match every term of the filter: state:failed, label:etl, owner:ops, \
            node:n2, name:web1/, next<1h, or plain text. a,b matches either value; a leading - \
            negates a term.
            """,
        options: [
            JobReading.matching, JobReading.labelled, RowFilter.option, JobReading.order,
            RotaTable.limit,
        ],
        examples: [
            "rota job list -o wide": "Also show zone, owner and version.",
            "rota job list -o name --match etl": "Print only names, for scripts.",
        ]
    )

    private static func addCommand(_ noun: ObjectNoun) -> Command {
        Command(
            "job add",
            "Add a job",
            details:
                "A job without a schedule runs only on demand. If an option's value includes a "
                + "number, write it after a colon, as in --overlap allow:3.",
            arguments: [noun.newName],
            options: [noun.file] + RotaTable.jobOptions,
            examples: [
                "rota job add hello --every 1m --shell 'echo hello'": "Every minute.",
                "rota job add backup --schedule '0 3 * * *' --tz Asia/Shanghai "
                    + "--shell /opt/backup.sh": "Every night at three, Shanghai time.",
                "rota job add ping --every 5m --http https://example.com/ping --retries 2":
                    "Send an HTTP request instead of running a command.",
                "rota job add -f job.yaml": "From a manifest.",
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
            if found.isEmpty { throw Noun.job.notFound("No job has the label \(label.quoted)") }
            names += found
        }
        return names
    }

    /// The jobs that `job list` shows for a filter.
    static let filter = Self(
        option: .text("filter", "TERMS", "All jobs that match this filter, as in job list")
    ) { terms, session async throws(Failure) in
        let terms = terms.joined()
        // An unset variable in a script must not select every job.
        let values = terms.filter { $0 != "\"" }.split(whereSeparator: \.isWhitespace).flatMap {
            $0.split(omittingEmptySubsequences: false) { ":,".contains($0) }
        }
        guard !values.isEmpty, !values.contains("") else {
            throw .usage("--filter is empty or has an empty value. To select all jobs, use '*'")
        }
        let noun = ObjectNoun(.job)
        let hasName = session.invocation.values(noun.names).contains { !$0.contains("=") }
        // In `job list` these selectors intersect, but here they would form a union.
        guard !hasName, !session.invocation.has(label.option) else {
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
