package import CronEval
internal import Documents
internal import Manifests
package import Vocabulary

/// A scheduler whose exported jobs can be imported; see `docs/start/imports.md` for the formats.
package enum ImportKind: String, CaseIterable, Sendable {
    case systemd, kubernetes, dkron, cronicle
    case xxlJob = "xxl-job"

    /// The kind of task that a CronJob of Kubernetes becomes.
    package enum CronJobForm: Equatable, Sendable {
        case command, container
        case pod(cluster: String)
    }

    package struct Options: Sendable {
        package var prefix = ""
        /// The time zone for schedules that do not specify one.
        package var zone: String?
        /// The node selector for jobs without their own `where` field.
        package var selector: Value?
        /// XXL-JOB app names by group number; `*` matches all other groups.
        package var apps: [String: String] = [:]
        /// The accepted differences, which do not cause a job to be paused.
        package var accepted: Set<Difference> = []
        package var form = CronJobForm.command

        package init() {}
    }

    /// The result of translating an export.
    package struct Plan: Equatable, Sendable {
        /// The jobs in export order; each is either refused or has a valid manifest.
        package var jobs: [ImportedJob] = []
        /// Skipped objects that are not jobs, such as `ConfigMap/shop`.
        package var skipped: [String] = []
    }

    /// The label added to every job imported from this scheduler.
    var label: String { "imported-from-\(rawValue)" }

    /// The fields that this scheduler can express, by parent path; `""` is the spec itself.
    var ownedFields: OwnedFields {
        let fields: [String: String] =
            switch self {
            case .systemd:
                [
                    "": "description jitter overlap misfire catch_up_window timeout kill_grace",
                    "shell":
                        "files success skip user directory umask nice environment limits leftovers",
                ]
            case .kubernetes:
                [
                    "":
                        "labels overlap misfire start_deadline timeout kill_grace shards "
                        + "node_loss pod",
                    "retries": "limit", "where": "tags",
                    "shell": "directory environment limits",
                    "container": "image argv entrypoint directory environment limits pull network",
                ]
            case .dkron:
                [
                    "": DkronJob.specFields.subtracting(["retries", "where", "shell", "http"])
                        .joined(separator: " "),
                    "retries": "limit", "where": "tags", "shell.limits": "memory",
                    "shell": "environment directory input user",
                    "http": "method url body headers expect expect_body",
                ]
            case .cronicle:
                [
                    "": "description owner labels after overlap shards timeout retries misfire "
                        + SpecPath.catchUpWindow,
                    "shell": "input shell user directory environment",
                    "http": "method url body headers redirects expect_body",
                ]
            case .xxlJob: ["": XXLJob.specFields.joined(separator: " ") + " after"]
            }
        return OwnedFields(fields, and: ["schedule", SpecPath.timeZone])
    }

    /// Translates and validates an export.
    ///
    /// `text` is the export, or `nil` to read systemd units in place from `files`. `path` is that
    /// of the export, of a directory of units, or of a timer in such a directory.
    ///
    /// - Throws: If `text` is not in one of this scheduler's formats.
    package func plan(
        of text: String?,
        at path: String,
        among files: UnitFiles = UnitFiles(),
        _ options: Options,
        zones: ZoneCatalog
    ) throws(Problem) -> Plan {
        var plan: Plan
        do throws(Untranslatable) {
            plan = try translate(text, at: path, among: files, options)
        } catch { throw Problem(.badRequest, .relaying(error.reason)) }
        for index in plan.jobs.indices {
            plan.jobs[index].apply(options, label: label)
        }
        plan.jobs.check(zones)
        return plan
    }

    private func translate(
        _ given: String?,
        at path: String,
        among files: UnitFiles,
        _ options: Options
    ) throws(Untranslatable) -> Plan {
        let text = given ?? ""
        switch self {
        case .systemd: return UnitSearch(given, at: path, among: files).plan()
        case .kubernetes:
            return KubernetesCronJob.plan(of: try Self.rows(in: text), as: options.form)
        case .dkron: return Plan(jobs: try Self.rows(in: text).map(DkronJob.translate(forImport:)))
        case .cronicle:
            let jobs = CronicleEvent.translate(
                try Self.rows(in: Self.pages(of: "schedule", in: text) ?? text),
                plugins: try Self.rows(in: Self.pages(of: "plugins", in: text) ?? ""),
                categories: try Self.rows(in: Self.pages(of: "categories", in: text) ?? "")
            )
            return Plan(jobs: jobs)
        case .xxlJob:
            let rows = try SQLDump.isDump(text) ? XXLJob.rows(ofDump: text) : Self.rows(in: text)
            return Plan(jobs: XXLJob.translate(rows, apps: options.apps))
        }
    }

    /// The objects in text tried as JSON Lines, JSON, then YAML; unwraps lists and envelopes.
    private static func rows(in text: String) throws(Untranslatable) -> [Value] {
        func unwrapped(_ value: Value) -> [Value] {
            if let items = value.array { return items.flatMap(unwrapped) }
            // An object with a name or an id is a row itself, and never an envelope.
            let isNamed = (value["metadata"]?["name"] ?? value["name"] ?? value["id"]) != nil
            let envelopeKeys = ["items", "rows", "data", "content", "event"]
            let contents = envelopeKeys.compactMap { value[$0] }.first { $0.scalar == nil }
            if !isNamed, let contents { return unwrapped(contents) }
            return value.object == nil ? [] : [value]
        }
        let bytes = Array(text.utf8)
        let limit = 64 << 20
        let lines = bytes.split(separator: 0x0A).lazy.filter { $0 != [0x0D] }
        let values = lines.map { JSON.parseIfValid(Array($0), limit: limit) }
        if values.allSatisfy({ $0 != nil }) { return values.flatMap { unwrapped($0 ?? .null) } }
        do throws(DocumentError) {
            let isJSON = text.trimmed.hasPrefix("{") || text.trimmed.hasPrefix("[")
            if isJSON { return unwrapped(try JSON.parse(bytes, limit: limit)) }
            return try YAML.parse(foreign: bytes, limit: limit).flatMap(unwrapped)
        } catch { throw Untranslatable("\(error)") }
    }

    /// Extracts `list` from a Cronicle backup, which has a `KEY - JSON` line for each page.
    private static func pages(of list: String, in text: String) -> String? {
        let lines = text.split { $0 == "\n" || $0 == "\r\n" }.filter {
            $0.hasPrefix("global/\(list)/")
        }
        return lines.isEmpty ? nil : lines.map { $0.drop { $0 != "{" } }.joined(separator: "\n")
    }
}

extension ImportedJob {
    fileprivate mutating func apply(_ options: ImportKind.Options, label: String) {
        var members = spec.object ?? [:]
        name = name.isEmpty ? "" : options.prefix + name
        if let parent {
            let prefixed = options.prefix + parent
            members["after"] =
                spec["after"]?[parent].map { .object([prefixed: $0]) } ?? .string(prefixed)
        }
        if members["schedule"] != nil, !spec.text("schedule").contains("TZ=") {
            members[SpecPath.timeZone] =
                members[SpecPath.timeZone] ?? options.zone.map(Value.string)
        }
        accepted = options.accepted
        // If the selector applies, the user has chosen the nodes, which accepts that difference.
        if members["where"] == nil, options.selector != nil { accepted.insert(.nodes) }
        members["where"] = members["where"] ?? options.selector
        members["labels"] = .of(spec.texts("labels") + [label])
        spec = .object(members)
    }
}
