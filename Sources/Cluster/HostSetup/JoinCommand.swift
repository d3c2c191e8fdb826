// `rota-node join` and `rota-master join`: add a host to a cluster with an invitation.

internal import API
internal import ClusterAccess
package import CommandTable
internal import Documents
internal import Fields
internal import HTTPClient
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
                this host reaches it at a different address than the master does.
                """,
            arguments: [
                Argument(
                    "INVITATION",
                    "The output of rota cluster invite; - reads it from standard input"
                )
            ],
            options: HostInstaller.options,
            examples: [
                Example(
                    "\(program.name) join -",
                    """
                    As root, read the invitation from standard input, so other users cannot see it
                    """
                )
            ]
        )
    }

    package static func run(
        _ invocation: Invocation,
        as program: MemberProgram
    ) async throws -> Int32 {
        let argument = invocation.argument("INVITATION") ?? ""
        let invitation = try Invitation(
            argument == "-"
                ? try TextFileDecoder.oneLine(try Terminal.read(limit: 4_096)) : argument
        )
        guard let ticket = invitation.ticket, ticket.role.rawValue == program.rawValue else {
            throw MemberError(
                "this invitation is not for a \(program.rawValue). Create one: rota cluster invite "
                    + "--role \(program.rawValue)"
            )
        }
        var host = try HostInstaller(invocation, for: program)
        let response = try await redeem(ticket, of: invitation, for: try host.names)
        let secrets = response.secrets
        let ring = try KeyRing(text: secrets.keys)
        let url = host.givenStore ?? secrets.storeURL
        try requireNoOtherCluster(than: ring, in: host.plan.layout)
        try await host.user.impersonate { try await requireStore(response.storeID, at: url) }
        print("✓ the master at \(invitation.address) and the store are reachable")
        host.chooseAddress(seen: response.seenAt)
        try host.prepareHost()
        try host.write(
            ring,
            storeURL: url,
            authority: secrets.authority,
            authorityKey: secrets.authorityKey
        )
        try host.start()
        return 0
    }

    /// Verifies the master's certificate, then exchanges `ticket` for the cluster's secrets.
    private static func redeem(
        _ ticket: Ticket,
        of invitation: Invitation,
        for names: [NodeName]
    ) async throws -> AdmissionView {
        let client = HTTPClient()
        var first = HTTPCall(
            url: invitation.url + Endpoints.authority().path,
            maximumResponse: 1 << 20,
            proxy: .none
        )
        first.identity.skipsServerVerification = true
        var request = JoinRequest()
        request.ticket = ticket.text
        request.names = names
        let join = Endpoints.join(body: request)
        var call = HTTPCall(
            method: join.method.rawValue,
            url: invitation.url + join.path,
            proxy: .none
        )
        call.identity.authorityText = try invitation.authority(
            in: try await client.send(first).body
        )
        call.body = JSON.bytes(request.value)
        let response = try await client.send(call)
        let value = JSON.parseIfValid(response.body) ?? .null
        guard response.status == 200 else {
            let detail = value["detail"]?.string ?? "The master returned HTTP \(response.status)."
            throw MemberError(
                (detail + (value["hint"]?.string.map { " Try: \($0)" } ?? "")).sanitized
            )
        }
        return AdmissionView(lenient: value)
    }

    private static func requireNoOtherCluster(than ring: KeyRing, in layout: HostLayout) throws {
        guard FileStore.exists(layout.keyFile) else { return }
        let present = try KeyRing(
            file: try FileStore.read(layout.keyFile, limit: KeyRing.fileLimit)
        )
        guard present.clusterID != ring.clusterID else { return }
        throw MemberError(
            "this host belongs to another cluster, \(present.clusterFingerprint). Stop its "
                + "members, then move \(layout.keyFile) and the contents of \(layout.dataFolder) "
                + "elsewhere"
        )
    }

    /// Checks that `url` is the cluster's store; a host with a different one would duplicate runs.
    private static func requireStore(_ id: String, at url: String) async throws {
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
            found = try await withStoreRetries { try await store.identify() }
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
