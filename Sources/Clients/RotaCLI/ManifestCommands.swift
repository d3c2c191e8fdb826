// Making the list what files say.

internal import ClusterAccess
internal import CommandTable
internal import Platform
internal import Vocabulary

/// The commands `apply` and `diff`.
enum ManifestCommands {
    static func apply(_ session: Session) async throws(Failure) -> ExitCode {
        if session.invocation.flag("check") { return try ManifestChecking.run(session) }
        guard session.invocation.flag("plan") else {
            return try await apply(try ManifestFiles.read(session), session)
        }
        do throws(Failure) {
            return try await apply(try ManifestFiles.read(session), session)
        } catch {
            throw error.asTrouble
        }
    }

    /// Shows what `items` would change, asks, and changes it.
    static func apply(_ items: [Value], _ session: Session) async throws(Failure) -> ExitCode {
        let given = session.invocation
        let body: Value = ["items": .array(items)]
        let prune = pruning(by: given)
        let plan = ApplyAnswer(try await dryRun(body, prune, session))
        if given.flag("plan") { return show(plan, session) }
        if session.settings.format.isForPeople { session.print(plan.text(session.settings.paint)) }
        plan.noteWarnings(session)
        guard plan.failed.isEmpty else {
            throw Failure(
                .failed,
                "Nothing was applied: \(plan.failed.count) of the above cannot be"
            )
        }
        guard plan.changedCount > 0 else {
            session.report("nothing to change", revision: nil, object: plan.value, as: [])
            return .done
        }
        let deleted = plan.count(of: "delete")
        if deleted > 0 || session.canAsk {
            let tail = deleted > 0 ? ", \(deleted) of them deleting" : ""
            let tenant = session.settings.cluster.tenant.map { " to tenant \($0)" } ?? ""
            try session.confirm("Apply \(plan.changedCount.counted("change"))\(tail)\(tenant)")
        }
        let (object, revision) = try await session.api.change(
            "POST",
            "/v1/apply",
            prune,
            body: body
        )
        let answer = ApplyAnswer(object)
        session.report(
            "\(answer.changedCount) changed",
            revision: revision,
            object: object,
            as: answer.changed
        )
        if answer.failed.isEmpty { return .done }
        for failed in answer.failed { session.note("✕ \(failed.title): \(failed.problem)".plain) }
        return .failed
    }

    static func diff(_ session: Session) async throws(Failure) -> ExitCode {
        do throws(Failure) {
            let body: Value = ["items": .array(try ManifestFiles.read(session))]
            let prune = pruning(by: session.invocation)
            return show(ApplyAnswer(try await dryRun(body, prune, session)), session)
        } catch {
            throw error.asTrouble
        }
    }

    /// The parameters that say what is to be pruned.
    private static func pruning(by given: Invocation) -> [(String, String)] {
        (given.flag("prune") ? [("prune", "1")] : [])
            + given.texts("prune-kind").map { ("prune_kinds", $0) }
    }

    /// What the master answers that `body` would change.
    static func dryRun(
        _ body: Value,
        _ prune: [(String, String)],
        _ session: Session
    ) async throws(Failure) -> Value {
        if let refusal = ApplySize.refusal(of: body.items("items")) { throw refusal }
        do throws(Failure) {
            let query = prune + [("dry_run", "1")]
            return try await session.api.change("POST", "/v1/apply", query, body: body).object
        } catch {
            throw error.naming(body["items"]?.array ?? [])
        }
    }

    /// Prints a plan; 0: nothing, 1: something would change, 2: some of it cannot.
    private static func show(_ plan: ApplyAnswer, _ session: Session) -> ExitCode {
        session.print(
            session.settings.format.text(of: plan.value, as: plan.changed)
                ?? plan.text(session.settings.paint)
        )
        plan.noteWarnings(session)
        if !plan.failed.isEmpty { return .usage }
        return plan.changedCount == 0 ? .done : .failed
    }
}

/// What `POST /v1/apply` did or would do.
struct ApplyAnswer {
    struct Result {
        let kind: String
        let name: String
        let action: String
        let diff: [String]
        let problem: String

        var title: String { "\(kind)/\(name)" }
    }

    let value: Value
    let results: [Result]

    /// The results of several answers, of which `value` is the last.
    init(_ value: Value, _ results: [Result]) {
        self.value = value
        self.results = results
    }

    init(_ value: Value) {
        self.value = value
        results = (value["results"]?.array ?? []).map { result in
            let problem = result["problem"] ?? .null
            let detail = Failure.reason(in: problem)
            return Result(
                kind: result.text("kind"),
                name: result.text("name"),
                action: result.text("action"),
                diff: (result["diff"]?.array ?? []).compactMap(\.string),
                problem: detail.isEmpty ? problem.text("title") : detail
            )
        }
    }

    var failed: [Result] { results.filter { $0.action == "failed" } }
    /// The titles of what changes.
    var changed: [String] {
        results.filter { ["create", "update", "delete"].contains($0.action) }.map(\.title)
    }
    var changedCount: Int { changed.count }

    func count(of action: String) -> Int { results.filter { $0.action == action }.count }

    func noteWarnings(_ session: Session) {
        for result in value.items("results") {
            let title = "\(result.text("kind"))/\(result.text("name"))"
            session.noteWarnings(result.texts("warnings"), about: title)
        }
    }

    /// `+ job/a`, `~ job/b  timeout 10m → 20m`, `- job/c`, `✕ job/d  why`, `= 41 unchanged`.
    func text(_ paint: Paint) -> String {
        let width = results.map(\.title.count).max() ?? 0
        var text = ""
        for result in results {
            let look: (sign: String, style: Paint.Style)
            switch result.action {
            case "create": look = ("+", .good)
            case "update": look = ("~", .warning)
            case "delete": look = ("-", .bad)
            case "failed": look = ("✕", .bad)
            case _: continue
            }
            let details = result.action == "failed" ? [result.problem] : result.diff
            var line = "  \(paint.apply(look.style, look.sign)) \(result.title.plain)"
            if let first = details.first, !first.isEmpty {
                line += String(repeating: " ", count: width - result.title.count + 2) + first.plain
            }
            text += line + "\n"
            for more in details.dropFirst() {
                text += String(repeating: " ", count: width + 6) + more.plain + "\n"
            }
        }
        let unchanged = count(of: "unchanged")
        return unchanged > 0 ? text + "  = \(unchanged) unchanged\n" : text
    }
}
