// Applies manifest files to the cluster, or compares them with it.

internal import API
internal import ClusterAccess
internal import CommandTable
internal import Fields
internal import Manifests
internal import Vocabulary

/// The commands `apply` and `diff`.
struct ManifestCommands: CommandHandler {
    static let deleteTimers = Option.flag(
        "delete-timers",
        "Also prune jobs that have waiting, running or failed timers"
    )

    let session: Session

    func apply() async throws(Failure) -> ExitCode {
        if given.flag("check") { return try ManifestCheckReport.run(session) }
        let isPlan = given.flag("plan")
        do throws(Failure) {
            return try await apply(try ManifestFiles.read(session))
        } catch {
            throw isPlan ? error.withUsageExitCode : error  // Exit code 1 means differences.
        }
    }

    /// Shows what `items` would change, asks for confirmation, and applies them.
    ///
    /// `more` holds extra fields for the machine-readable output.
    func apply(
        _ items: [Value],
        adding more: [String: Value] = [:]
    ) async throws(Failure) -> ExitCode {
        let query = try ApplyQuery(given)
        let plan = try await dryRun(items, pruning: query)
        if given.flag("plan") { return show(plan) }
        if format.isForPeople { session.printPlan(plan.content) }
        plan.content.printWarnings(session)
        let count = plan.content.changed.count
        guard count > 0 else {
            let response = plan.value.with(more).with([AppliedView.name(of: \.isDryRun): false])
            session.report("nothing to change", object: response, as: [])
            return .done
        }
        try checkTimersMayBeDeleted(by: plan.content)
        let deleted = plan.content.count(of: .delete)
        if deleted > 0 || session.canPrompt {
            let tail = deleted > 0 ? ", including \(deleted) to delete" : ""
            let tenant = session.settings.cluster.tenant.map { " to tenant \($0)" } ?? ""
            try session.confirm("Apply \(count.counted("change"))\(tail)\(tenant)")
        }
        let change = try await api.change(Endpoints.apply(query: query, body: ApplyRequest(items)))
        let changed = change.response.content.changed
        session.report(
            "\(changed.count) changed",
            revision: change.revision,
            object: change.response.value.with(more),
            as: changed
        )
        session.printPreviews(in: change.response.content)
        return .done
    }

    /// Refuses to prune jobs with unfinished timers, since no manifest could bring those back.
    private func checkTimersMayBeDeleted(by plan: AppliedView) throws(Failure) {
        let jobs = plan.results.filter {
            $0.codedWarnings.contains { $0.code == Reasons.warnings.timersAlsoDeleted.code }
        }
        guard !jobs.isEmpty, !given.has(Self.deleteTimers) else { return }
        let titles = jobs.map(\.title).joined(separator: ", ")
        throw Failure(
            .refused,
            "Nothing was applied: pruning would delete timers of \(titles)",
            why: "If you have renamed a job, add renamed_from to its manifest to keep the timers.",
            next: "to delete them, the same command with --delete-timers"
        )
    }

    func diff() async throws(Failure) -> ExitCode {
        do throws(Failure) {
            let items = try ManifestFiles.read(session)
            return show(try await dryRun(items, pruning: ApplyQuery(given)))
        } catch {
            throw error.withUsageExitCode  // Exit code 1 is reserved for differences.
        }
    }

    /// Asks the master what applying `items` would change.
    func dryRun(
        _ items: [Value],
        pruning query: ApplyQuery = ApplyQuery()
    ) async throws(Failure) -> Encoded<AppliedView> {
        if let refusal = ApplySize.refusal(of: items) { throw refusal }
        let query = modified(query) { $0.dryRun.isDryRun = true }
        let plan = try await session.apply(items, query: query).response
        // Release 0.1.0 ignores unknown parameters, and would prune the jobs of all sets.
        guard plan.content.applySet == query.marking.applySet else {
            throw Failure(
                "The master's release is too old to support --set",
                next: "update the master, or leave out --set"
            )
        }
        return plan
    }

    /// Prints a plan, and returns exit code 1 if anything would change or 0 otherwise.
    private func show(_ plan: Encoded<AppliedView>) -> ExitCode {
        let changed = plan.content.changed
        if !session.printDocument(plan.value, as: changed) { session.printPlan(plan.content) }
        plan.content.printWarnings(session)
        session.printPreviews(in: plan.content)
        return changed.isEmpty ? .done : .failed
    }
}

extension ApplyQuery {
    init(_ given: Invocation) throws(Failure) {
        self.init()
        prunes = given.flag("prune")
        prunedKinds = given.texts("prune-kind").map(OpenEnum.init(text:))
        marking = SetAssignment(try given.applySet(), takesOver: given.flag("take-over"))
    }
}

extension Invocation {
    /// Returns the name in `--set`, which groups the objects that are applied and pruned together.
    ///
    /// An empty name, as from an unset variable, is rejected because it would mean all sets.
    func applySet() throws(Failure) -> String? {
        guard let name = text("set") else { return nil }
        guard ObjectKey.isValid(name: name) else {
            throw .usage(
                """
                --set cannot be \"\(name.sanitized)\". Expected a name of a-z and 0-9, such as shop
                """
            )
        }
        return name
    }
}

extension AppliedView {
    /// Prints the jobs that policies select, and each distinct warning once with its objects.
    func printWarnings(_ session: Session) {
        for result in results {
            guard let jobs = result.selection, jobs.count > 0 else { continue }
            session.printNote("  \(result.title.sanitized) selects \(jobs.text)")
        }
        let all = results.flatMap { result in
            result.warnings.map { (text: $0, title: result.title) }
        }
        var groups = Dictionary(grouping: all, by: \.text)
        for (text, _) in all {
            guard let group = groups.removeValue(forKey: text) else { continue }
            session.printWarnings([text], about: group.map(\.title).listed(atMost: 10))
        }
    }

    /// Formats the plan as `+ job/a`, `~ job/b  timeout 10m → 20m`, `- job/c`, `= 41 unchanged`.
    func text(_ styler: Styler) -> String {
        let width = results.map(\.title.count).max() ?? 0
        var text = ""
        for result in results {
            let sign: String
            switch result.action.known {
            case .create?: sign = styler.apply(.good, "+")
            case .update?: sign = styler.apply(.warning, "~")
            case .delete?: sign = styler.apply(.bad, "-")
            case .unchanged?: continue
            case nil: sign = styler.apply(.warning, "?")
            }
            var line = "  \(sign) \(result.title.sanitized)"
            if let first = result.diff.first, !first.isEmpty {
                line +=
                    String(repeating: " ", count: width - result.title.count + 2) + first.sanitized
            }
            text += line + "\n"
            for more in result.diff.dropFirst() {
                text += String(repeating: " ", count: width + 6) + more.sanitized + "\n"
            }
        }
        let unchanged = count(of: .unchanged)
        return unchanged > 0 ? text + "  = \(unchanged) unchanged\n" : text
    }
}
