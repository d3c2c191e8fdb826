internal import API
internal import CommandTable
internal import Fields
internal import Vocabulary

/// The command `doctor`, which runs the health checks and prints each finding with its fix.
struct Doctor: CommandHandler {
    private static let statusWidth = 6
    private static let checkWidth = 13
    /// The most members that a check which has passed lists by name.
    private static let namedLimit = 3

    let session: Session

    func run() async throws(Failure) -> ExitCode {
        let isLocal = given.flag("local") || given.flag("config-folder")
        let results = isLocal ? try checkThisHost() : try await checkCluster()
        let text = format.text(ofAll: results) { "check/\($0.check.text)" }
        session.print(text ?? report(results.map(\.content)))
        return results.contains { $0.status == .fail } ? .failed : .done
    }

    private func checkCluster() async throws(Failure) -> [Encoded<FindingView>] {
        if session.canPrompt { session.printNote("Checking every member …") }
        do {
            return try await session.longTimeoutAPI.get(Endpoints.checks()).items
        } catch {
            guard error.code == .unreachable else { throw error }
            let next = "on a member's host: rota doctor --local"
            throw Failure(.unreachable, error.what, why: error.why, next: next)
        }
    }

    /// Runs `rota-master doctor` and `rota-node doctor` on this host and collects their findings.
    private func checkThisHost() throws(Failure) -> [Encoded<FindingView>] {
        let results = ["master", "node"].flatMap { role -> [Encoded<FindingView>] in
            var words = ["doctor"]
            if let folder = given.text("config-folder") {
                let path = "\(folder)/\(role).conf"
                guard session.system.files.mode(of: path) != nil else { return [] }
                words += ["--config", path]
            }
            let output = Wire.value(session.system.output("rota-\(role)", words))
            return HostFindingsView(lenient: output ?? .null).items
        }
        guard !results.isEmpty else {
            throw Failure(
                .notFound,
                "There is no node or master to check on this host",
                why: "No configured rota-node or rota-master was found on this host.",
                next: "rota doctor, which checks the whole cluster"
            )
        }
        return results
    }

    /// Formats the findings, with one line for all members that share a finding.
    private func report(_ results: [FindingView]) -> String {
        var lines: [String] = []
        var counts: [String] = []
        let margin = "".rightPadded(to: Self.statusWidth + Self.checkWidth)
        // The worst comes last, where it stays on the screen.
        for status in FindingView.Status.allCases {
            let groups = Dictionary(grouping: results.filter { $0.status == status }) {
                [$0.check.text, $0.detail, $0.fix].map(\.sanitized)
            }
            for (words, group) in groups.sorted(by: { $0.key.lexicographicallyPrecedes($1.key) }) {
                let (check, detail, fix) = (words[0], words[1], words[2])
                let names = group.map { $0.member.sanitized }.filter { !$0.isEmpty }
                let isBrief = status == .ok && names.count > Self.namedLimit && format != .wide
                let who = isBrief ? "\(names.count) members" : names.joined(separator: ", ")
                let head =
                    styler.apply(status.style, status.word.rightPadded(to: Self.statusWidth))
                    + check.rightPadded(to: Self.checkWidth)
                lines.append(head + detail + (who.isEmpty ? "" : styler.apply(.dim, " (\(who))")))
                if !fix.isEmpty { lines.append(margin + "Try: " + fix) }
            }
            counts.append("\(groups.count) \(status.word)")
        }
        return (lines + ["", counts.joined(separator: ", ")]).joined(separator: "\n") + "\n"
    }
}

extension FindingView.Status {
    fileprivate var style: Styler.Style {
        switch self {
        case .ok: .good
        case .warn: .warning
        case .fail: .bad
        }
    }
}
