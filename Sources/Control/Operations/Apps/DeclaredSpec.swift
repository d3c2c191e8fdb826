internal import Fields
internal import Manifests
internal import Vocabulary

/// A job's spec from an app's code, with the oldest build that may run the job; pure.
///
/// That is the build that last changed the job's payload or parameters, which older workers might
/// not understand. It becomes the job's `worker.build`, unless the code sets that field itself.
struct DeclaredSpec: Equatable {
    private static let task = TaskKind.worker.rawValue
    private static let buildField = WorkerTask.name(of: \.build)

    let spec: Value
    /// The build that Rota has chosen, or 0.
    let minimumBuild: Int

    /// The `spec` that `build` declares in place of `former`.
    init(_ spec: Value, of build: Int, replacing former: Self?) {
        self.spec = spec
        let isSame = Self.inputs(of: spec) == Self.inputs(of: former?.spec ?? [:])
        // Unchanged inputs keep the former minimum, which a rollback to an older build lowers.
        let needed = isSame ? min(former?.minimumBuild ?? 0, build) : build
        minimumBuild = spec[Self.task]?[Self.buildField] == nil ? needed : 0
    }

    /// Decodes what ``entry`` has encoded.
    init(entry: Value) {
        minimumBuild = entry.count("minimum_build") ?? 0
        let stored = entry["spec"] ?? [:]
        spec = minimumBuild == 0 ? stored : Self.setting(build: nil, in: stored)
    }

    /// The spec to give the job, with ``minimumBuild`` filled in as `worker.build`.
    var effective: Value { minimumBuild == 0 ? spec : Self.setting(build: minimumBuild, in: spec) }

    /// The stored form; `spec` includes the build, so that no release takes it for a user's change.
    var entry: Value {
        minimumBuild == 0
            ? ["spec": spec] : ["spec": effective, "minimum_build": .of(minimumBuild)]
    }

    /// The name of the function in the app that runs the job.
    static func handler(of spec: Value) -> String {
        spec[task]?.text(WorkerTask.name(of: \.handler)) ?? ""
    }

    private static func setting(build: Int?, in spec: Value) -> Value {
        guard var fields = spec[task]?.object else { return spec }
        fields[buildField] = build.map { .of($0) }
        return spec.with([task: .object(fields)])
    }

    /// The payload, the parameters, and the values that schedules give to the parameters.
    private static func inputs(of spec: Value) -> [Value?] {
        let parameters = FlowSpec.name(of: \.parameters)
        let scheduled = spec.items("schedule").map { $0[parameters] }.filter { $0 != nil }
        return [spec[task]?[WorkerTask.name(of: \.payload)], spec[parameters]] + scheduled
    }
}
