// Every check, with what mends it.

internal import CommandTable
internal import Vocabulary

/// The command `doctor`.
enum Doctor {
    /// The worst comes last, where it stays on the screen.
    private static let statuses: [(word: String, style: Paint.Style)] = [
        ("OK", .good), ("WARN", .warning), ("FAIL", .bad),
    ]

    static func run(_ session: Session) async throws(Failure) -> ExitCode {
        let isLocal = session.invocation.flag("local") || session.invocation.flag("config-folder")
        let findings = isLocal ? try ofThisHost(session) : try await ofCluster(session)
        let text = session.settings.format.text(
            ofAll: findings,
            as: OutputFormat.titles("check", by: "check")
        )
        session.print(text ?? report(findings, session.settings))
        return findings.contains { $0["status"] == "FAIL" } ? .failed : .done
    }

    private static func ofCluster(_ session: Session) async throws(Failure) -> [Value] {
        if session.canAsk { session.note("Asking every member …") }
        do {
            return try await session.patientAPI.get("/v1/cluster/checks")["items"]?.array ?? []
        } catch {
            guard error.code == .unreachable else { throw error }
            throw Failure(
                .unreachable,
                error.what,
                why: error.why,
                next: "on a member's host: rota doctor --local"
            )
        }
    }

    private static func ofThisHost(_ session: Session) throws(Failure) -> [Value] {
        let findings = ["master", "node"].flatMap { role -> [Value] in
            var words = ["doctor"]
            if let folder = session.invocation.text("config-folder") {
                let path = "\(folder)/\(role).conf"
                guard session.world.files.mode(of: path) != nil else { return [] }
                words += ["--config", path]
            }
            return Wire.value(session.world.output("rota-\(role)", words))?["items"]?.array ?? []
        }
        guard !findings.isEmpty else {
            throw Failure(
                .notFound,
                "There is no member to check here",
                why: "Neither rota-node nor rota-master was found with its settings.",
                next: "rota doctor, which asks the cluster"
            )
        }
        return findings
    }

    /// One line for all members that have the same finding.
    private static func report(_ findings: [Value], _ settings: Settings) -> String {
        var lines: [String] = []
        var counts: [String] = []
        for (status, style) in statuses {
            let groups = Dictionary(grouping: findings.filter { $0.text("status") == status }) {
                finding in
                ["check", "detail", "mend"].map { finding.text($0).plain }
            }
            for (words, group) in groups.sorted(by: { $0.key.lexicographicallyPrecedes($1.key) }) {
                let names = group.map { $0.text("member").plain }.filter { !$0.isEmpty }
                let isBrief = status == "OK" && names.count > 3 && settings.format != .wide
                let who = isBrief ? "\(names.count) members" : names.joined(separator: ", ")
                let head =
                    settings.paint.apply(style, status.filled(to: 6)) + words[0].filled(to: 13)
                lines.append(
                    head + words[1] + (who.isEmpty ? "" : settings.paint.apply(.dim, " (\(who))"))
                )
                if !words[2].isEmpty { lines.append("".filled(to: 19) + "Try: " + words[2]) }
            }
            counts.append("\(groups.count) \(status)")
        }
        return (lines + ["", counts.joined(separator: ", ")]).joined(separator: "\n") + "\n"
    }
}
