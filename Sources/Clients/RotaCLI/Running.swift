// Starting runs, and waiting for what becomes of them.

internal import API
internal import CommandTable
internal import Vocabulary

/// Commands that start runs.
enum Running {
    /// Between two looks at something that is waited for.
    private static let pace = Duration.milliseconds(250)
    private static let lostLooks = 120
    /// One in so many looks for a run also asks whether its start still waits.
    private static let looksPerCheck = 8

    static func run(_ session: Session) async throws(Failure) -> ExitCode {
        let given = session.invocation
        let name = given.argument("JOB") ?? ""
        var parameters: [String: Value] = [:]
        for word in given.texts("parameter") {
            guard let sign = word.firstIndex(of: "=") else {
                throw .usage("-p is \(word.quoted). Write KEY=VALUE")
            }
            parameters[String(word[..<sign])] = .string(String(word[sign...].dropFirst()))
        }
        let body = StartRequest { $0.parameters = parameters.isEmpty ? nil : .object(parameters) }
        let start: Written<StartView>
        do throws(Failure) {
            start = try await session.api.change(
                Endpoints.startJob(name, body: body),
                key: session.world.clock.uniqueKey()
            ).answer
        } catch {
            throw await session.suggesting(nearestTo: name, on: error)
        }
        return try await attend(start, job: name, "job/\(name) will run", session)
    }

    /// Tells that a start is ordered, or stays with it until nothing more will come of it.
    private static func attend(
        _ start: Written<StartView>,
        job name: String,
        _ change: String,
        _ session: Session
    ) async throws(Failure) -> ExitCode {
        let given = session.invocation
        guard given.flag("wait") || given.flag("follow") || given.flag("graph") else {
            session.report(
                change,
                revision: nil,
                object: start.value,
                as: [start.run.map { "run/\($0)" } ?? "job/\(name)"]
            )
            return .done
        }
        let deadline = Deadline(given.duration("timeout"), session.world.clock)
        guard var id = try await runID(of: start.content, job: name, deadline, session) else {
            return .done
        }
        while true {
            session.note("run \(id) started")
            if given.flag("follow") {
                let follower = LogFollower(run: id.text, session: session, deadline: deadline)
                // What programs read is the run; the log is for whoever watches them.
                let place: LogForm = session.settings.format.isForPeople ? .output : .errors
                let writer = LogWriter(session, holding: nil, place)
                try await follower.follow(writer, .reached)
            }
            let run = try await end(of: id, deadline, session)
            let isPart = run.origin.cause?.isPart == true
            if given.flag("follow"), isPart {
                session.note("that was one part; the others: rota run list --job \(name)")
            }
            if given.flag("graph") || isPart {
                return try await Chains.attend(
                    id,
                    only: given.flag("graph") ? nil : name,
                    deadline,
                    session
                )
            }
            guard let next = try await attempt(after: run.content, deadline, session) else {
                return tell(run, session)
            }
            id = next
        }
    }

    static func retry(_ session: Session) async throws(Failure) -> ExitCode {
        if session.invocation.flag("graph") { return try await Chains.retry(session) }
        let id = session.invocation.run
        let start = try await session.api.change(
            Endpoints.retryRun(RunID(id)),
            key: session.world.clock.uniqueKey()
        ).answer
        return try await attend(start, job: start.job, "run \(id) will be run again", session)
    }

    /// The id of the run that a start becomes once a node has claimed it.
    ///
    /// `nil`: the job has no parts this time, and so has gone well without a run.
    ///
    /// - Throws: That no run will come of it.
    private static func runID(
        of start: StartView,
        job: String,
        _ deadline: Deadline,
        _ session: Session
    ) async throws(Failure) -> RunID? {
        if let id = start.run { return id }
        guard let instant = start.instant else {
            throw Failure(.failed, "The master did not say which run it will be")
        }
        let search = AttemptSearch(job: job, instant: instant, attempt: start.attempt)
        var asking = PatientAsking(session, deadline)
        var looks = 0
        while true {
            looks += 1
            var finding = AttemptSearch.Finding.unknown
            do throws(Failure) {
                finding =
                    looks % looksPerCheck == 0
                    ? try await search.everywhere(&asking) : try await search.amongRuns(&asking)
            } catch {
                guard error.code == .notFound else { throw error }
                // This throws if the job is deleted; if not, the master is too old to list starts.
                _ = try await asking.get(Endpoints.job(job))
            }
            switch finding {
            case .run(let id): return id
            case .nothing:
                let query = GraphQuery(at: instant)
                let graph = try await asking.get(Endpoints.graph(job, query: query))?.content
                if let graph, try Chains.isOverWithoutRun(job, in: graph, session) { return nil }
            case .start, .unknown: break
            }
            if looks == 1 { session.note("waiting for a node to start it") }
            try await asking.pause(pace, while: "no node has started it: rota why \(job)")
        }
    }

    /// The run that tries the instant of `run` once more; `nil` if none will.
    private static func attempt(
        after run: RunView,
        _ deadline: Deadline,
        _ session: Session
    ) async throws(Failure) -> RunID? {
        guard !run.wentWell else { return nil }
        let number = run.attempt
        let search = AttemptSearch(job: run.job, instant: run.instant, attempt: number + 1)
        var asking = PatientAsking(session, deadline)
        var hasTold = false
        while true {
            let finding: AttemptSearch.Finding
            do throws(Failure) { finding = try await search.everywhere(&asking) } catch {
                // The job is deleted, or the master too old to tell.
                guard error.code == .notFound else { throw error }
                return nil
            }
            switch finding {
            case .run(let id): return id
            case .nothing: return nil
            case .start(let start) where !hasTold:
                let end = "\(run.state.text), \(run.exitWords)"
                session.note("attempt \(number) \(end); waiting \(start.waits)".plain)
                hasTold = true
            case .start, .unknown: break
            }
            try await asking.pause(pace, while: "attempt \(number + 1) has not begun")
        }
    }

    /// The run once it is no longer open.
    ///
    /// A run whose node was lost is told after its verdict, which says whether it is tried again;
    /// if nobody is there to give it, after half a minute without it.
    static func end(
        of id: RunID,
        _ deadline: Deadline,
        _ session: Session
    ) async throws(Failure) -> Written<RunView> {
        var asking = PatientAsking(session, deadline)
        var looks = 0
        while true {
            if let run = try await asking.get(Endpoints.run(id)), run.state != .open {
                let hasVerdict = run.state != .lost || run.finished != nil
                if hasVerdict || looks >= lostLooks { return run }
                looks += 1
            }
            try await asking.pause(pace, while: "run \(id) is still under way")
        }
    }

    private static func tell(_ run: Written<RunView>, _ session: Session) -> ExitCode {
        let isGood = run.wentWell
        if let text = session.settings.format.text(of: run.value, as: [run.title]) {
            session.print(text)
        } else {
            let sign = isGood ? "✓" : "✕"
            var line = session.settings.errorPaint.apply(isGood ? .good : .bad, sign)
            line += " \(run.state.text.plain) in \(run.took)"
            if !isGood { line += ", \(run.exitWords.plain)" }
            session.note(line + (run.reason.isEmpty ? "" : ": \(run.reason.plain)"))
            if let doubt = EndInDoubt(run.content) { session.note(doubt.warning) }
        }
        return isGood ? .done : .runFailed
    }
}
