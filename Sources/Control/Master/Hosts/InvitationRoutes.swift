// How hosts come into a cluster, and get their certificates.

internal import Operations
internal import Certificates
internal import ClusterAccess
internal import Gossip
internal import HTTPService
internal import HostSetup
internal import LockLease
internal import MemberAPI
internal import Membership
internal import Platform
internal import Vocabulary

/// The routes of a cluster that has an authority; one of plain HTTP hands out no secret.
struct InvitationRoutes: Sendable {
    private static let lifetimes = Duration.seconds(1)...Duration.seconds(86_400)

    let master: MasterParts

    var routes: [Route] {
        [
            Route(
                "GET",
                Invitation.authorityPath,
                .open,
                .does("Shows the authority's certificate", media: ["text/plain"])
            ) { _ async throws(Problem) in
                .text(try trusted())
            },
            Route(
                "POST",
                "/v1/cluster/invitations",
                .clusterRole(.admin),
                .does(
                    "Invites a host",
                    ["invitation": .text, "command": .text],
                    statuses: [201],
                    terms: ["role": .words(["node", "master", "client"])]
                ),
                body: ["role", "ttl"],
                invite
            ),
            Route(
                "POST",
                Invitation.joinPath,
                .open,
                .does("Admits a host by its invitation's ticket", .mapping),
                body: .bytes,
                admit
            ),
            Route("POST", CertificateRequest.path, .cluster, body: .bytes) {
                call async throws(Problem) in
                try issue(try CertificateRequest(call.document()))
            },
        ]
    }

    private func trusted() throws(Problem) -> String {
        guard let pem = master.client.certificates?.trusted.pem else {
            throw Problem(
                .conflict,
                "This cluster has no authority by which an invited host could recognise it.",
                hint: "rota-master authority generate --help"
            )
        }
        return pem
    }

    private func authority() throws(Problem) -> Authority {
        _ = try trusted()
        do throws(MemberError) {
            if let authority = try master.client.certificates?.authority() { return authority }
        } catch {
            throw Problem(.unavailable, "\(error)", hint: "rota doctor --local")
        }
        throw Problem(
            .conflict,
            "This master has not got the authority's key.",
            hint: "another master, or set tls-authority-key"
        )
    }

    private func invite(_ call: Call) async throws(Problem) -> HTTPResponse {
        let wish = try call.document()
        let word = (wish["role"] ?? "node").string ?? ""
        let role = Ticket.Role(rawValue: word)
        guard role != nil || word == "client" else {
            throw Problem(.fieldInvalid, "role is \(word.quoted); write node, master or client.")
        }
        guard let lifetime = (wish["ttl"] ?? "15m").string.flatMap(DurationText.parse),
            Self.lifetimes.contains(lifetime)
        else {
            throw Problem(
                .fieldInvalid,
                "ttl is no duration from 1s to 24h; write one such as 15m."
            )
        }
        if role != nil { _ = try authority() }
        let end = master.clock.now.advanced(by: lifetime)
        let ticket = role.map { Ticket(for: $0, until: end, key: master.keys.keys.ring.usedKey) }
        let invitation = Invitation(
            address: master.address,
            authority: try trusted(),
            ticket: ticket
        )
        let text = invitation.text.shellQuoted
        try await Ledger(master.store).post([.audit(master.audit("invitation.create", word, call))])
        master.log.info("invitation.made", ["role": word, "by": call.principal.name])
        return .json(
            [
                "invitation": .string(invitation.text), "role": .string(word),
                "command": .string(
                    role == nil
                        ? "rota context add fleet --invitation \(text) --token-file -"
                        : "rota-\(word) join \(text)"
                ),
                "expires": ticket.map { .string($0.end.description) } ?? .null,
                "one_host": .bool(master.settings.storeURL.hasPrefix("sqlite:")),
            ],
            status: 201
        )
    }

    private func admit(_ call: Call) async throws(Problem) -> HTTPResponse {
        guard call.request.body.count <= 4_096 else {
            throw Problem(.tooLarge, "Send a ticket and names, in 4096 bytes at most.")
        }
        let wish = try call.document()
        let ring = master.keys.keys.ring
        let ticket: Ticket
        do throws(InvitationError) {
            ticket = try Ticket(wish["ticket"]?.string ?? "")
            try ticket.check(key: ring.usedKey, at: master.clock.now)
        } catch {
            throw Problem(.notAllowed, "\(error)", hint: "rota cluster invite")
        }
        let names = (wish["names"]?.array ?? []).compactMap(\.string)
        if let taken = master.gossip.members.first(where: {
            $0.isPresent && names.contains($0.name.text)
        }) {
            throw Problem(
                .nameTaken,
                "A member called \(taken.name) is there already, at \(taken.address).",
                hint: "the same with --name NAME"
            )
        }
        let store = try await master.ask { store async throws(StoreError) in
            try await store.identify()
        }
        let entry = master.audit("invitation.use", names.joined(separator: ","), call)
        try await Ledger(master.store).post([.audit(entry)])
        let secrets = ClusterSecrets(
            ring: ring,
            storeURL: master.settings.storeURL,
            authority: try trusted(),
            authorityKey: ticket.role == .master ? try authority().key.pem : nil
        )
        master.log.info(
            "invitation.used",
            ["names": names.joined(separator: ",").plain, "from": call.request.peer]
        )
        return .json([
            "secrets": secrets.value, "store_id": .string(store.id),
            "seen_at": .string(call.request.peer),
        ])
    }

    private func issue(_ request: CertificateRequest) throws(Problem) -> HTTPResponse {
        _ = try authority()
        guard let pem = try? master.client.certificates?.issue(request, at: master.clock.now) else {
            throw Problem(.badRequest, "public_key is no public key in PEM.")
        }
        master.log.info(
            "certificate.issued",
            ["to": request.name, "hosts": request.hosts.joined(separator: ",")]
        )
        return .text(pem)
    }
}
