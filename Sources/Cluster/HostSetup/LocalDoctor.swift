internal import API
package import CommandTable
internal import Documents
internal import LockLease
package import MemberAPI
package import Membership
internal import Platform
internal import StoreOpening
internal import Vocabulary

/// A daemon's part of `rota doctor --local`: checks it without a master, whether or not it runs.
///
/// The daemon's own binary runs the checks, so settings are validated exactly as at startup.
package enum LocalDoctor {
    package static let command = Command(
        "doctor",
        "Prints this program's results for rota doctor --local, as JSON",
        options: [.filePath("config", "The settings to check")],
        visibility: .hidden
    )

    /// Prints the findings as JSON, and returns 0 even if a check fails.
    ///
    /// `read` parses and validates the settings. `ownChecks` runs the checks that apply only to
    /// `program`.
    package static func run(
        _ invocation: Invocation,
        as program: MemberProgram,
        ownChecks: (Invocation) async throws -> [CheckResult] = { _ in [] },
        read: (Invocation) throws -> MemberSettings
    ) async -> Int32 {
        // The findings; `nil` if a child process, run as the member's user, has printed them.
        let items: [Encoded<FindingView>]?
        do {
            items = try await program.withSettings(invocation, for: program.options) { given in
                guard let user = user(of: given) else { return notSetUp(program) }
                guard user.userID == HostUser.ownID else {
                    let config = program.settingsPath(for: invocation).map { ["--config", $0] }
                    _ = try await ServiceProcess(program: program, user: user)
                        .run(["doctor"] + (config ?? []))
                    return nil
                }
                let settings = try read(given)
                return try await examine(settings, program)
                    + ownChecks(given).views(of: settings.name.text)
            }
        } catch {
            let needsRoot = "\(error)".contains("Permission denied") && HostUser.ownID != 0
            let restart = "fix it, then systemctl restart \(program.name)"
            let fix = needsRoot ? "sudo rota doctor --local" : restart
            let failures = "\(error)".split(separator: "\n").map {
                CheckResult.fail(.settings, String($0), fix: fix)
            }
            items = failures.views(of: program.name)
        }
        guard let items else { return 0 }
        Terminal.write(JSON.bytes(HostFindingsView(items).value) + [0x0A], to: .output)
        return 0
    }

    /// Returns the user to inspect the member's files as; `nil` if it was never set up.
    private static func user(of given: Invocation) -> HostUser? {
        guard let folder = given.text("data") else { return nil }
        let keys = ["cluster-key-file", "tls-authority-key"].compactMap(given.text)
        // A member counts as set up if it has its data folder, or else every configured key file.
        guard FileStore.exists(folder) || keys.allSatisfy(FileStore.exists) else { return nil }
        return HostUser.ownID == 0 ? HostUser.owner(of: folder) ?? .own : .own
    }

    private static func notSetUp(_ program: MemberProgram) -> [Encoded<FindingView>] {
        let result = CheckResult.warn(
            .settings,
            "this program is not set up on this host",
            fix: "rota-master init, or the line from rota cluster invite"
        )
        return ([result] + CheckResult.ofHost(folder: "/var/lib")).views(of: program.name)
    }

    /// Checks the store, and asks the member for its own results, or checks the host if it is down.
    private static func examine(
        _ settings: MemberSettings,
        _ program: MemberProgram
    ) async throws -> [Encoded<FindingView>] {
        let name = settings.name.text
        let manager = try CertificateManager.of(
            settings,
            log: DaemonLog(name: name, minimumLevel: .error)
        )
        let keys = GossipKeys(
            try KeyFiles.ring(given: settings.keyRing, folder: settings.dataFolder)
        )
        let client = MemberClient(certificates: manager) { keys.memberToken }
        let port = SocketAddress.split(settings.listen)?.port ?? 0
        let address = MemberAddress.local(of: settings, boundPort: Int(port))
        var results = [CheckResult.ok(.settings, "the settings are valid")]
        results += try StoreSetting(settings.storeURL).ignoredOptions.map { problem in
            let fix = "edit the store's URL, then systemctl restart \(program.name)"
            return .warn(.settings, problem, fix: fix)
        }
        // Use a new connection: a running member may have authenticated with an older password.
        let seen = HistoryWitness(path: "\(settings.dataFolder)/history").view.seen
        let store = await CheckResult.store {
            try openStore(settings.storeURL, mustExist: true, witness: HistoryWitness(seen: seen))
        }
        if port == 0 {
            let why = "the member listens on a random port, so it cannot be checked"
            results.append(.warn(.members, why, fix: "set listen = HOST:PORT"))
        } else if let response = await ifSuccessful({
            try await client.send(
                "GET",
                MemberDoctor.path,
                to: address,
                within: MemberDoctor.timeout
            )
        }),
            let own = MemberDoctor.findings(in: response)?.items
        {
            if store.status != .ok { results.append(store) }
            return (results + [.ok(.members, "it is running")]).views(of: name) + own
        } else {
            let fix = "systemctl start \(program.name); journalctl -u \(program.name)"
            results.append(.fail(.members, "the member does not respond at \(address)", fix: fix))
        }
        results +=
            CheckResult.ofHost(folder: settings.dataFolder)
            + CheckResult.certificates(manager, at: SystemClock.wall)
        results += await settings.proxy.checkResults()
        results.append(store)
        return results.views(of: name)
    }
}
