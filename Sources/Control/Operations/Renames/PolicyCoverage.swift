internal import Documents
internal import Fields
internal import Manifests
internal import Messages
internal import Vocabulary

/// The job names that one alert policy selects, in which renamed jobs must stay; pure.
struct PolicyCoverage {
    private let name: String
    private let document: Value

    init(_ name: String, body: [UInt8]) {
        self.name = name
        document = JSON.parseIfValid(body) ?? .null
    }

    private var spec: Value { document[Manifest.Key.spec] ?? .null }
    private var patterns: [String] { PolicySpec(lenient: spec).jobs ?? [] }

    /// The new names of the jobs that the policy selects only by their old names, sorted.
    func namesLost(by renames: JobRenames) -> [String] {
        let selector = JobSelector(patterns)
        return renames.newNames.filter { old, new in
            selector.matches(.init(old)) && !selector.matches(.init(new))
                && !selector.excludes(.init(new))
        }.values.sorted()
    }

    /// Refuses `renames` if the policy, whose manifest cannot be changed here, would lose a job.
    func requireNoLoss(by renames: JobRenames) throws {
        guard let lost = namesLost(by: renames).first else { return }
        throw Problems.renames.policyInManifest(name, lost)
    }

    /// The planned edit that adds the new names to the stored `policy`; `nil` if it needs none.
    ///
    /// The old names stay, for their open incidents and for later jobs of those names.
    ///
    /// - Throws: If the policy lists too many jobs, or the next `rota apply` would undo the edit.
    static func step(
        adapting policy: ObjectRecord,
        to renames: JobRenames
    ) throws -> ManifestStep? {
        let old = Self(policy.key.name, body: policy.body)
        let lost = old.namesLost(by: renames)
        guard let first = lost.first else { return nil }
        if ObjectDocument.applySet(of: policy.body) != nil { try old.requireNoLoss(by: renames) }
        let patterns = old.patterns + lost
        guard patterns.count <= PolicySpec.jobLimit else {
            throw Problems.renames.policyFull(old.name, first)
        }
        let spec = old.spec.with([PolicySpec.name(of: \.jobs): .of(patterns)])
        let body = JSON.bytes(old.document.with([Manifest.Key.spec.rawValue: spec]))
        let edit = Editor.put(body, as: policy.key, expecting: .unchanged(policy))
        var step = ManifestStep(.policy, edit, from: old.spec, to: spec)
        step.warnings = lost.map { Problems.renames.extendsPolicy(old.name, $0) }
        return step
    }
}
