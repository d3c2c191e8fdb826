// `rota-node join` and `rota-master join`: add a host to a cluster with an invitation.

internal import API
internal import ClusterAccess
package import CommandTable
internal import LockLease
internal import Membership
internal import Platform
internal import StoreOpening
internal import Vocabulary

/// Makes this host a member, writing nothing until both the master and the store have responded.
package enum JoinCommand {
    package static func command(of program: MemberProgram) -> Command {
        Command(
            "join",
            "Joins this host to a cluster as a \(program.rawValue), and starts it",
            details: """
                Verifies the master's certificate against the invitation, fetches the keys and the \
                store's address, tests the store, and writes the settings. Specify a store only if \
                this host reaches it at a different address than the master does. Repeating the \
                command changes nothing, even after the invitation has expired.
                """,
            arguments: [
                Argument(
                    "INVITATION",
                    "An invitation or a join token; - reads it from standard input"
                )
            ],
            options: HostInstaller.options + [
                .flag("ephemeral", "Have the node forgotten without an alert when it vanishes"),
                .duration(
                    "wait",
                    "DURATION",
                    "Keep trying for this long while the masters or the store are down (0s)"
                ),
            ],
            examples: [
                Example(
                    "\(program.name) join -",
                    "As root, read the invitation from standard input, so other users cannot see it"
                )
            ]
        )
    }

    /// Runs `join`; a host that becomes a master's also gets a context, if there is a `tokenStep`.
    ///
    /// That step creates an admin `token` with a `name` in a `store`.
    package static func run(
        _ invocation: Invocation,
        as program: MemberProgram,
        tokenStep: ServiceStep? = nil
    ) async throws -> Int32 {
        let argument = invocation.argument("INVITATION") ?? ""
        let invitation = try Invitation(
            argument == "-"
                ? try TextFileDecoder.oneLine(Terminal.read(limit: Terminal.lineBytes)) : argument
        )
        guard let ticket = invitation.ticket, ticket.role.rawValue == program.rawValue else {
            throw MemberError(
                "this invitation is not for a \(program.rawValue). Create one: rota cluster invite "
                    + "--role \(program.rawValue)"
            )
        }
        var host = try HostInstaller(invocation, for: program)
        host.plan.isEphemeral = invocation.flag("ephemeral")
        let client = JoinClient(invitation: invitation, request: try request(ticket, of: host))
        let start = SystemClock.monotonic
        let deadline = start + (invocation.duration("wait") ?? .zero)
        let admission: (response: AdmissionView, master: String)
        do {
            admission = try await client.requestAdmission(retryingUntil: start)  // One round only.
        } catch {
            // After one failed round, wait for a master only if the host is not already set up.
            var planned = host
            try planned.chooseAddress()
            let isBadRequest = (error as? JoinClient.Refusal)?.isAboutRequest ?? false
            if !isBadRequest, await isMember(planned, as: program, of: invitation) {
                print("! the invitation was not used: \(error)")
                try planned.reportUnchanged()
                return 0
            }
            guard SystemClock.monotonic < deadline else { throw error }
            admission = try await client.requestAdmission(retryingUntil: deadline)
        }
        try await install(
            admission.response,
            from: admission.master,
            on: &host,
            waitingUntil: deadline,
            tokenStep: tokenStep
        )
        return 0
    }

    private static func request(_ ticket: Ticket, of host: HostInstaller) throws -> JoinRequest {
        var request = JoinRequest()
        request.ticket = ticket.text
        request.names = try host.names
        request.configuredNames = try host.installed?.names().values.sorted() ?? []
        request.tags = try NodeTags.parse(host.plan.layout.values(of: "tag", for: .node))
            .merging(host.plan.tags) { $1 }
        return request
    }

    /// Whether `host` is already set up as planned, in the cluster that issued `invitation`.
    private static func isMember(
        _ host: HostInstaller,
        as program: MemberProgram,
        of invitation: Invitation
    ) async -> Bool {
        guard let installed = host.installed else { return false }
        // A different authority or different settings throw, which leaves `isRemoved` nil.
        let isRemoved = await ifSuccessful {
            _ = try invitation.authority(in: try FileStore.read(installed.layout.authorityFile))
            try host.requireSame(as: installed, for: program)
            let query = try installed.removalQuery()
            let request = try query.with(["store": .string(installed.storeURL())])
            return try await step.run(request, as: host.user, of: program)["removed"] == true
        }
        return isRemoved == false  // For `nil`, the caller reports why the host was not admitted.
    }

    /// Checks that the store is reachable, then sets up `host` with the secrets in `response`.
    private static func install(
        _ response: AdmissionView,
        from master: String,
        on host: inout HostInstaller,
        waitingUntil deadline: MonotonicInstant,
        tokenStep: ServiceStep?
    ) async throws {
        let secrets = response.secrets
        let offered = try KeyRing(text: secrets.keys)
        let installed = host.installed
        try installed?.requireCluster(of: offered)
        try host.runInstaller()
        let wait = max(.zero, SystemClock.monotonic.duration(to: deadline))
        let request = try (installed?.removalQuery() ?? [:])
            .with(["id": .string(response.storeID), "wait_ms": .integer(wait.milliseconds)])
        let given = host.givenStore ?? secrets.storeURL
        let (url, found) = try await host.run(
            step,
            request,
            onStoreAt: given,
            offeredFiles: host.givenStore == nil ? secrets.storeFiles : nil
        )
        // A member gets new keys from the store; only a new or removed host takes the offered ones.
        let wasRemoved = found["removed"] == true
        let ring = wasRemoved ? offered : (installed?.ring ?? offered)
        print("✓ the master at \(master) and the store are reachable")
        if let scope = response.scope {
            host.plan.tags.merge(scope.tags) { $1 }
            host.plan.isEphemeral = host.plan.isEphemeral || scope.isEphemeral
        }
        host.plan.keepsLogsInStore = response.keepsLogsInStore
        host.plan.isolatesTenants = response.isolatesTenants && installed == nil
        try host.chooseAddress(seen: response.seenAt)
        try host.reportKeptSettings()
        try host.makeFolders()
        if let tokenStep, installed?.runs(.master) != true {
            // Masters before 0.5.0 name no others.
            let masters = response.masters.isEmpty ? [master] : response.masters
            let (user, name) = (host.user, "admin@\(try MemberOptions.name(host.plan.name))")
            await AdminContext.save(joining: masters, authority: secrets.authority, for: host.plan)
            {
                let request: Value = ["store": .string(url), "name": .string(name)]
                return try await tokenStep.run(request, as: user, of: .master).text("token")
            }
        }
        try host.install(
            ring,
            storeURL: url,
            authority: secrets.authority,
            authorityKey: secrets.authorityKey
        )
    }

    /// Checks the store if the request has its id, and whether the host's members were removed.
    package static let step = ServiceStep("join") { request in
        let url = request.text("store")
        if let id = request["id"]?.string {
            let deadline = SystemClock.monotonic + .milliseconds(request.count("wait_ms") ?? 0)
            try await requireStore(id, at: url, waitingUntil: deadline)
        }
        return ["removed": .bool(try await InstalledHost.isRemoved(request, fromStoreAt: url))]
    }

    /// Checks that `url` is the cluster's store; a host with a different one would duplicate runs.
    private static func requireStore(
        _ id: String,
        at url: String,
        waitingUntil deadline: MonotonicInstant
    ) async throws {
        let advice =
            url.hasPrefix("sqlite:")
            ? """
            SQLite supports only one host. Move to PostgreSQL or etcd: rota-master store move \
            --help
            """
            : "Specify the store's address for this host: --store URL"
        let found: StoreIdentity
        do {
            let store = try openStore(url, mustExist: true)
            found = try await withStoreRetries(until: deadline) { try await store.identify() }
        } catch {
            throw MemberError("this host cannot reach the cluster's store: \(error). \(advice)")
        }
        guard found.id == id else {
            throw MemberError(
                """
                from this host, the store URL leads to a database that is not the cluster's store. \
                \(advice)
                """
            )
        }
    }
}
