// The validated list of jobs that one process of an app has sent.

internal import API
internal import CronEval
internal import Documents
internal import Fields
internal import Manifests
internal import Messages
internal import Vocabulary

/// The jobs that an application's code defines, as one of its worker processes has sent them.
///
/// All dictionaries are keyed by job name.
struct Declaration {
    let app: String
    /// The version number of the app's code; a higher one is newer.
    let build: Int
    /// The worker's name; libraries before 0.4.0 send none.
    let process: String?
    /// A hash that is the same for all processes of the build that send the same jobs.
    let id: String
    /// The specs, in their stored form, of the jobs that are not refused.
    var specs: [String: Value] = [:]
    var refused: [String: Problem] = [:]
    var warnings: [String: [Reason]] = [:]
    /// The names in each job's `formerly` field, which asks to rename an existing job.
    var formerNames: [String: [String]] = [:]
    /// For each job that has been renamed, the outdated name that the process still uses.
    var sentNames: [String: String] = [:]

    /// The jobs that must not be paused as undeclared; refused ones count under former names too.
    var names: Set<String> {
        Set(specs.keys).union(refused.keys.flatMap { [$0] + (formerNames[$0] ?? []) })
    }

    /// The error to respond with, if every job is refused.
    var totalRefusal: Problem? { specs.isEmpty ? refused.min { $0.key < $1.key }?.value : nil }

    /// The first refusal, with the names of its job and of the process.
    var refusalSummary: Problem? {
        refused.min { $0.key < $1.key }.map {
            Problems.apps.jobRefused($0.key, process ?? app, $0.value.shortReason)
        }
    }

    /// Leaves out the job `name` because of `problem`.
    ///
    /// - Throws: `problem`, if it is transient or the library is too old to read a partial result.
    mutating func refuse(_ name: String, _ problem: Problem) throws {
        guard process != nil, !problem.isTransient else { throw problem }
        specs[name] = nil
        refused[name] = problem
    }

    /// Adds refusals and warnings to `results`, and gives them the names that the process uses.
    func completing(_ results: [DeclarationView.Outcome]) -> [DeclarationView.Outcome] {
        let all = results + refused.keys.map { DeclarationView.Outcome($0, .refused) }
        return all.sorted { $0.name < $1.name }.map { result in
            modified(result) {
                $0.name = sentNames[result.name] ?? result.name
                $0.codedDetail = refused[result.name]?.shortReason
                $0.detail = $0.codedDetail?.text
                $0.codedWarnings = warnings[result.name] ?? []
                $0.warnings = $0.codedWarnings.map(\.text)
            }
        }
    }
}

extension Problem {
    /// Whether the same request may succeed if it is only repeated.
    var isTransient: Bool { kind.status >= 500 || self == .concurrentChange || isEditConflict }

    /// The first field error, or else the reason, short enough to be stored.
    var shortReason: Reason {
        let field = errors.first.map { error in
            // Strip `#/items/N/`, since a job's position in the request means nothing to users.
            let path = error.pointer.split(separator: "/", maxSplits: 3)
            let field = path.count == 4 && path[1] == "items" ? String(path[3]) : error.pointer
            let shown = field.truncated(to: RejectionService.pointerBytes)
            return Reasons.overdue.valueRefused(shown, error.reason)
        }
        return (field ?? reason).truncated(to: RejectionService.reasonBytes)
    }
}

extension AppService {
    static let formerNameLimit = 8

    /// Parses the job definitions in `items`, and validates each one separately.
    func read(
        _ items: [Value],
        of app: String,
        build: Int,
        as caller: Caller
    ) async throws -> Declaration {
        let bytes = JSON.bytes(.array(items.sorted { $0.text("name") < $1.text("name") }))
        guard items.count <= Limits.declaredJobs, bytes.count <= Limits.declaredBytes else {
            throw Problems.apps.tooMuchDeclared(Limits.declaredJobs, Limits.declaredBytes >> 10)
        }
        let hash = StableHash.of("\(build) " + String(decoding: bytes, as: UTF8.self))
        let id = String(hash, radix: 36)
        var code = Declaration(app: app, build: build, process: caller.process, id: id)
        let defaults = try await editor.tenant(caller.tenant)
        let names = items.map { $0.text("name") }
        for (index, item) in items.enumerated() {
            let (name, pointer, written) = (names[index], "#/items/\(index)", item["spec"] ?? [:])
            do {
                if let listed = item["formerly"] {
                    let valid = (listed.array ?? [listed]).compactMap(\.string).filter {
                        ObjectKey.isValid(name: $0) && !names.contains($0)
                    }
                    // Even if the list is refused, its valid names keep their jobs from being
                    // paused. It may be refused for its length, so keep up to twice the limit.
                    code.formerNames[name] = Array(valid.prefix(2 * Self.formerNameLimit))
                    let isListOfValidNames = valid.count == listed.array?.count
                    guard isListOfValidNames, valid.count <= Self.formerNameLimit
                    else { throw Problems.apps.formerNamesInvalid(pointer, Self.formerNameLimit) }
                }
                try item.rejectUnknownMembers(["kind", "name", "spec", "formerly"], at: pointer)
                try ObjectName.check(name, at: pointer + "/name")
                guard (item["kind"] ?? "job") == "job" else {
                    throw Problems.apps.codeDeclaresOnlyJobs(name)
                }
                if names[..<index].contains(name) { throw Problems.apps.declaredTwice(name) }
                let implied: Value = ["worker": ["app": .string(app), "handler": .string(name)]]
                let value = implied.patched(by: written)
                // The app's scope is enforced again later. Checking it before parsing reports a
                // forbidden `shell` as such, and not as a conflict with the implied `worker`.
                let fields = JobSpec.table.names.filter { value[$0] != nil }
                try AppScope(caller)?.requireListed(fields, of: name)
                let full = defaults.completing(value, replacing: nil)
                var spec = try await editor.spec(full, tenant: caller.tenant, at: pointer + "/spec")
                // Unless the code sets it, the time that intervals count from is chosen later.
                if written[DeclarationPlan.anchorField] == nil { spec.rules.bounds.anchor = nil }
                if case .worker(var task) = spec.task {
                    // Restore the payload, whose nulls the merge has dropped.
                    task.payload = written["worker"]?["payload"] ?? .null
                    spec.task = .worker(task)
                }
                code.warnings[name] =
                    spec.warnings + spec.ignoredFields(besides: defaults.defaults)
                    + notesOnSchedule(of: spec)
                code.specs[name] = JobDocument.encodeSpec(spec)
            } catch {
                try code.refuse(name.sanitized.truncated(to: Self.nameBytes), error.problem)
            }
        }
        return code
    }

    private func notesOnSchedule(of declared: JobSpec) -> [Reason] {
        let spec = modified(declared) { $0.chooseAnchor(replacing: nil) }
        // The warnings are the same whichever seed hashes the `H` fields.
        let schedule = editor.zones.schedule(spec.schedule, zone: spec.timeZone, seed: "0")
        return schedule?.within(spec.rules.bounds).notes ?? []
    }
}
