package import API
internal import Documents
internal import Fields
internal import LockLease
internal import Manifests
package import Vocabulary

/// Manages the jobs that applications declare in their code.
///
/// Each worker process of an app regularly sends a declaration: the list of jobs that its code
/// defines, together with its build, the version number of that code.
package struct AppService: OperationService {
    /// The longest name of a host, a worker or a refused job.
    static let nameBytes = 255

    package let editor: Editor
    let rejections: RejectionService

    /// Updates the jobs of `app` to match its code, keeping changes made by users.
    ///
    /// Only the highest build counts, among those that are alive or have declared in the last 15 s.
    /// Jobs that other processes of the app declare are left alone; see `DeclaredSets` and
    /// `DeclarationLog`. `liveWorkers` is called only if the outcome depends on it. `isOnlyWorker`
    /// means that the app has one live worker, and matters only if the caller names no process.
    ///
    /// - Throws: If every job is refused, or if one is and the caller names no process.
    /// - Complexity: One read of the store for each job and each `after`, one commit for each
    ///   rename and each job taken over from a newer build, and at most one for the rest.
    package func declare(
        _ items: [Value],
        of app: String,
        build: Int,
        newestLiveBuild: Int,
        isOnlyWorker: Bool = false,
        liveWorkers: @escaping @Sendable () async -> LiveWorkers = { .unknown },
        timings: Timings = Timings(),
        as caller: Caller
    ) async throws -> DeclarationView {
        try caller.requireWorkerAccess(of: app)
        if caller.role != .worker { try caller.require(.editJob) }
        if let name = caller.process, name.isEmpty || !Self.isValid(workerName: name) {
            throw Problems.apps.workerNameInvalid()
        }
        // Code has a worker's rights, whatever token it has been given.
        let worker = caller.asWorker(of: app)
        do {
            let code = try await read(items, of: app, build: build, as: worker)
            return try await Ledger.retrying {
                var attempt = DeclarationAttempt(
                    service: self,
                    caller: worker,
                    isOnlyWorker: isOnlyWorker,
                    liveWorkers: liveWorkers,
                    grace: timings.contestedJob,
                    code: code,
                    state: try await AppState(of: AppName(app, in: worker.tenant), in: ledger)
                )
                do {
                    return try await attempt.run(beside: newestLiveBuild)
                } catch { throw error.problem.isEditConflict ? Problem.concurrentChange : error }
            }
        } catch {
            rejections.recordRefusal(error.problem, from: .declaration, for: app, in: caller.tenant)
            throw error
        }
    }

    /// Whether `name` is short and plain enough to be stored as a host's or a worker's.
    static func isValid(workerName name: String) -> Bool {
        name.utf8.count <= nameBytes && name == name.sanitized
    }

    /// The recent declarations in `tenant`; enough of them to fill the page of `query`.
    package func declarations(
        _ query: WorkersQuery,
        in tenant: String
    ) async throws -> [AppDeclarationView] {
        let prefix = LedgerKind.workerLog.key(in: tenant)
        let cursor = query.page.cursor ?? ""  // It begins with an app's name and a space.
        func views(_ stored: Value?, of app: String) -> [AppDeclarationView] {
            DeclarationLog(lenient: stored ?? .null).records.map { $1.view($0, of: app) }
                .filter { $0.cursor > cursor }
        }
        let first = query.app ?? String(cursor.prefix { $0 != " " })
        var found: [AppDeclarationView] = []
        var range = LedgerRange(under: prefix)
        if AppName.isValid(first) {
            found = views(try await ledger.value(prefix + first), of: first)
            range.after = prefix + first
        }
        while query.app == nil, found.count <= (query.page.limit ?? PageLimits.items) {
            let entries = try await ledger.entries(in: range, limit: 20)
            guard let last = entries.last else { break }
            found += entries.flatMap {
                views(JSON.parseIfValid($0.value), of: String($0.key.dropFirst(prefix.count)))
            }
            range.after = last.key
        }
        return found
    }
}
