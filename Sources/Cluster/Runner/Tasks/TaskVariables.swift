internal import LockLease
internal import Platform
internal import Vocabulary

/// The environment variables and headers that describe a run to its task.
enum TaskVariables {
    /// The variable that names the folder with a run's script and files.
    static let folder = EnvironmentVariable.files.rawValue
    /// The variable that stops Python from buffering piped output, which it would lose if killed.
    static let unbuffered = "PYTHONUNBUFFERED"

    /// Where a task looks for programs unless its job says otherwise.
    static var searchPath: String {
        ProcessVariables.value(of: "PATH") ?? "/usr/local/bin:/usr/bin:/bin"
    }

    /// The variables of a shell task that its job may override; `user` is the one it names, if any.
    static func defaults(of task: ShellTask, user: HostUser?) -> [String: String] {
        let home = ProcessVariables.value(of: "HOME") ?? "/"
        let language = ProcessVariables.value(of: "LANG") ?? "C.UTF-8"
        var variables = ["PATH": searchPath, "HOME": home, "LANG": language, "SHELL": task.shell]
        if let user {
            variables["HOME"] = user.home.isEmpty ? "/" : user.home
            variables["USER"] = user.name
            variables["LOGNAME"] = user.name
            if case .program = task.form, !user.shell.isEmpty { variables["SHELL"] = user.shell }
        }
        return variables
    }

    /// The variables that every program gets: the job's own, its secrets, and Rota's.
    static func given(
        to task: some ProgramTask,
        for order: RunOrder,
        secrets: [String: String]
    ) -> [String: String] {
        // The capacity leaves room for the defaults of a shell task.
        var variables = [String: String](minimumCapacity: 20 + task.environment.count)
        variables[TraceContext.variable] = order.grant.trace.traceparent
        variables[unbuffered] = "1"
        variables.merge(task.environment) { _, own in own }
        variables.merge(secrets) { _, secret in secret }
        for fact in RunVariable.allCases {
            if let name = fact.variable, let value = order[fact] { variables[name] = value }
        }
        return variables
    }

    /// The headers of an HTTP task: the job's own, overridden by Rota's.
    static func headers(for order: RunOrder, task: HTTPTask) -> [(name: String, value: String)] {
        var ours = [
            (name: "Idempotency-Key", value: order.idempotencyKey),
            (name: "Rota-Fence", value: "\(order.grant.fence.rawValue)"),
            (name: "Rota-Run-ID", value: order.grant.run.text),
        ]
        if let timer = order.timerKey {
            ours.append((name: "Rota-Timer", value: TaskTemplate.escapedForURL(timer)))
        }
        let defaults = [
            // Some servers reject requests without a user agent; RFC 9110, section 10.1.5.
            (name: "User-Agent", value: "rota/\(rotaVersion)"),
            (name: TraceContext.header, value: order.grant.trace.traceparent),
            (name: "Rota-Attempt", value: "\(order.grant.key.attempt)"),
        ]
        guard !task.headers.isEmpty else { return defaults + ours }
        let reserved = ours.map { $0.name.lowercased() }
        let own = task.headers.sorted { $0.key < $1.key }
            .filter { !reserved.contains($0.key.lowercased()) }
        let ownNames = own.map { $0.key.lowercased() }
        let keptDefaults = defaults.filter { !ownNames.contains($0.name.lowercased()) }
        return own.map { (name: $0.key, value: $0.value) } + keptDefaults + ours
    }
}
