package import CronEval
internal import Fields
internal import Messages
package import Vocabulary

/// Validates manifests without a cluster, by a master's code, singly and against each other.
///
/// A reference to an object without a manifest is an error only if the apply would delete (prune)
/// that object, since the cluster may have it.
package struct ManifestCheck {
    /// Something that a master would refuse.
    package struct ManifestError: Equatable, Sendable {
        /// The index of the manifest; `nil` if the error concerns all of them together.
        package let index: Int?
        /// The location in the manifest, as in `#/spec/timeout`.
        package let pointer: String
        package let detail: String
    }

    /// The errors found, in the order of the manifests.
    package private(set) var errors: [ManifestError] = []
    /// The sorted titles (such as `job/etl`) of the referenced objects that have no manifest.
    package private(set) var externalReferences: [String] = []
    /// The titles of the manifests with a placeholder for a secret that only a cluster has.
    package private(set) var withHiddenSecrets: [String] = []

    private let zones: ZoneCatalog
    /// The kinds whose objects are deleted unless they have a manifest.
    private let pruned: Set<ManifestKind>
    private let assignment: SetAssignment
    /// The index of each manifest by title, whether or not its spec is valid.
    private var indices: [String: Int] = [:]
    private var validSpecsByTitle: [String: Value] = [:]
    private var settings = TenantSpec.blank
    private var calendars: [String: DayCalendar] = [:]
    private var jobs: [String: JobSpec] = [:]

    /// Validates `items` as one apply would.
    ///
    /// If `tenant` is `nil`, the first tenant that an item names is used. `pruned` holds the kinds
    /// whose objects are deleted unless a manifest names them.
    package init(
        _ items: [Value],
        for tenant: String?,
        pruning pruned: Set<ManifestKind> = [],
        assignment: SetAssignment = SetAssignment(),
        zones: ZoneCatalog,
        at time: Instant
    ) {
        self.zones = zones
        // A set prunes only its own objects, and a referenced object may be outside it.
        self.pruned = assignment.applySet == nil ? pruned : []
        self.assignment = assignment
        if items.count > Limits.manifestEntries {
            let detail =
                "found \(items.count) manifests; at most \(Limits.manifestEntries) can be applied "
                + "at once"
            add(detail, of: nil)
        }
        let subjects = Set(items.compactMap(Manifest.Subject.init(of:)))
        for refusal in Problem.problems(toPrune: pruned, beside: subjects, assignment) {
            add("\(refusal.detail) \(refusal.hint)", of: nil)
        }
        let tenant = tenant ?? items.lazy.compactMap(Manifest.tenant).first ?? ""
        var manifests: [(index: Int, manifest: Manifest)] = []
        for (index, item) in items.enumerated() {
            do throws(Problem) {
                let manifest = try Manifest(item, for: tenant, from: time, at: "#")
                guard indices[manifest.title] == nil else {
                    throw .invalid(Problems.manifests.namedTwice([manifest.title]), at: "#/name")
                }
                indices[manifest.title] = index
                manifests.append((index, manifest))
            } catch { add(error, of: index) }
        }
        // The subjects are in dependency order, so a spec is known before it is referred to.
        for subject in Manifest.Subject.allCases {
            for (index, manifest) in manifests where manifest.subject == subject {
                do throws(Problem) { try check(manifest) } catch { add(error, of: index) }
            }
        }
        var formerNames: Set<String> = []
        for (index, manifest) in manifests {
            guard let name = manifest.formerName else { continue }
            if formerNames.insert(name).inserted { continue }
            let pointer = "#/\(Manifest.Key.renamedFrom.rawValue)"
            add(.invalid(Problems.renames.formerNameInUse(name), at: pointer), of: index)
        }
        checkGraph()
        externalReferences = Set(externalReferences).sorted()
        errors.sort { ($0.index ?? -1) < ($1.index ?? -1) }
    }

    private mutating func add(_ problem: Problem, of index: Int?) {
        for error in problem.errors { add(error.detail, at: error.pointer, of: index) }
        if problem.errors.isEmpty { add(problem.detail, of: index) }
    }

    private mutating func add(_ detail: String, at pointer: String = "#", of index: Int?) {
        errors.append(ManifestError(index: index, pointer: pointer, detail: detail))
    }

    /// Validates one manifest, and records its spec for checking the manifests that depend on it.
    private mutating func check(_ manifest: Manifest) throws(Problem) {
        guard case .object(let kind) = manifest.subject, let name = manifest.name else {
            settings = try TenantSpec(manifest.spec, zones: zones)
            return
        }
        do throws(Problem) { try ObjectName.check(name) } catch {
            add(error, of: indices[manifest.title])
        }
        _ = try assignment.set(of: manifest, in: nil, at: "#")  // Throws if it names another set.
        var spec = manifest.spec(under: settings, replacing: nil)
        let hidesField = kind == .channel && !Channel.encryptedFields(in: spec).isEmpty
        let hidesUUID = kind == .job && PingUUID.text(in: spec) == PingUUID.placeholder
        if hidesField || hidesUUID { withHiddenSecrets.append(manifest.title) }
        if hidesUUID { spec = PingUUID.withDummyUUID(spec) }
        spec = try kind.checked(spec, zones: zones, at: "#/spec")
        validSpecsByTitle[manifest.title] = spec
        let references = kind.references(in: spec)
        recordExternal(references, of: manifest)
        switch kind {
        case .calendar: calendars[name] = CalendarSpec(lenient: spec).calendar
        case .job: try check(job: name, spec)
        case .channel:
            if let error = Channel(spec)?.errorInHost {
                throw .invalid(.relaying(error.detail), at: "#/spec/\(error.field)")
            }
        case .pool, .secret, .template, .policy: break
        }
        for reference in references where reference.kind == .channel {
            if let error = validSpecsByTitle[reference.title].flatMap(reference.errorInRecipients) {
                throw .invalid(.relaying(error), at: "#/spec")
            }
        }
    }

    /// Records references that have no manifest; those of a pruned kind are errors.
    private mutating func recordExternal(_ references: [Reference], of manifest: Manifest) {
        var seen: Set<String> = []
        for reference in references where indices[reference.title] == nil {
            guard seen.insert(reference.title).inserted else { continue }
            guard pruned.contains(reference.kind) else {
                externalReferences.append(reference.title)
                continue
            }
            let detail =
                "this refers to \(reference.title), which has no manifest and would be pruned; add "
                + "its manifest, or do not prune \(reference.kind.plural)"
            add(detail, at: "#/spec", of: indices[manifest.title])
        }
    }

    private mutating func check(job name: String, _ value: Value) throws(Problem) {
        let spec = try JobSpec(checking: value, zones: zones, at: "#/spec")
        jobs[name] = spec
        guard let used = spec.rules.calendar?.names else { return }
        guard used.allSatisfy(calendars.keys.contains) else { return }
        let errors = CalendarCheck.errors(of: spec, calendars: calendars, known: [], zones: zones)
        guard errors.isEmpty else { throw Problem(FieldErrors(errors)) }
    }

    /// Reports every cycle, and other errors in chains that lie entirely within the manifests.
    private mutating func checkGraph() {
        for _ in 0..<Problem.errorLimit {
            do throws(JobGraph.LinkError) {
                _ = try JobGraph(checking: members)
                return
            } catch {
                add(error.problem, of: indices[Reference(.job, error.job).title])
                // Leave out the faulty job, so that the next check finds the next error.
                guard jobs.removeValue(forKey: error.job) != nil else { return }
            }
        }
    }

    /// The jobs as a self-contained graph.
    ///
    /// If a chain begins outside the manifests, its first job is unknown. Each of its jobs is then
    /// treated as having its own schedule, so that only cycles are reported.
    private var members: [String: JobGraph.Member] {
        var followers: [String: [String]] = [:]
        for (name, spec) in jobs {
            for other in spec.flow.after.keys { followers[other, default: []].append(name) }
        }
        var known = jobs
        var unvisited = followers.keys.filter { jobs[$0] == nil }
        while let name = unvisited.popLast() {
            for follower in followers.removeValue(forKey: name) ?? [] {
                known[follower]?.schedule = "@daily"
                if jobs[name] == nil { known[follower]?.flow.after[name] = nil }
                unvisited.append(follower)
            }
        }
        return known.mapValues { (UID(""), Job(spec: $0)) }
    }
}
