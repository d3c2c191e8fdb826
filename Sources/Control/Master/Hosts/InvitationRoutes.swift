// How hosts come into a cluster, and get their certificates.

internal import API
internal import Fields
internal import Operations
internal import Certificates
internal import ClusterAccess
internal import Gossip
internal import HTTPService
internal import LockLease
internal import MemberAPI
internal import Membership
internal import Platform
internal import Vocabulary

/// Creates invitations, admits hosts and issues certificates; all require a certificate authority.
struct InvitationRoutes: RouteGroup {
    let master: MasterContext

    var routes: [Route] {
        Route(Endpoints.authority, .open) { _ in
            .other(.text(try trustedCertificate()))
        }
        Route(Endpoints.invite, .clusterRole(.admin), invite)
        Route(Endpoints.join, .open) { request in
            try await admit(request.call)
        }
        Route("POST", CertificateRequest.path, .cluster, body: .bytes) {
            call async throws(Problem) in
            try issue(try CertificateRequest(call.document()))
        }
    }

    /// The certificate of the cluster's certificate authority, in PEM format.
    private func trustedCertificate() throws(Problem) -> String {
        guard let pem = master.client.certificates?.trusted.pem else {
            throw Problems.hosts.noAuthority()
        }
        return pem
    }

    private func authority() throws(Problem) -> CertificateAuthority {
        _ = try trustedCertificate()
        do throws(MemberError) {
            if let authority = try master.client.certificates?.authority() { return authority }
        } catch {
            throw Problem(.unavailable, .relaying("\(error)"), hint: "rota doctor --local")
        }
        throw Problems.hosts.authorityKeyMissing()
    }

    private func invite(
        _ request: APIRequest<Nothing, Nothing, InvitationRequest>
    ) async throws(Problem) -> InvitationView {
        let call = request.call
        let invited = request.body.role?.known ?? .node
        let role: Ticket.Role? =
            switch invited {
            case .node: .node
            case .master: .master
            case .client: nil
            }
        let lifetime = request.body.lifetime ?? InvitationRequest.defaultLifetime
        if role != nil { _ = try authority() }
        let end = master.clock.now + lifetime
        let ticket = role.map { Ticket(for: $0, until: end, key: master.keys.keys.ring.activeKey) }
        let invitation = Invitation(
            address: master.address,
            authority: try trustedCertificate(),
            ticket: ticket
        )
        let text = invitation.text.shellQuoted
        let roleName = invited.word
        try await Ledger(master.store).post([
            .audit(master.audit("invitation.create", roleName, call))
        ])
        master.log.info("invitation.made", ["role": roleName, "by": call.principal.name])
        var view = InvitationView()
        view.text = invitation.text
        view.role = OpenEnum(invited)
        view.command =
            role == nil
            ? "rota context add fleet --invitation \(text) --token-file -"
            : "rota-\(roleName) join \(text)"
        view.expires = ticket?.expiry
        view.isForOneHost = master.settings.storeURL.hasPrefix("sqlite:")
        return view
    }

    /// Verifies a joining host's ticket, and returns the cluster's keys and the store's URL.
    ///
    /// A joining master also gets the private key of the certificate authority.
    private func admit(_ call: Call) async throws(Problem) -> AdmissionView {
        guard call.request.body.count <= 4_096 else {
            throw Problems.hosts.joinTooLarge()
        }
        let options = JoinRequest(lenient: try call.document())
        let ring = master.keys.keys.ring
        let ticket: Ticket
        do throws(InvitationError) {
            ticket = try Ticket(options.ticket)
            try ticket.check(key: ring.activeKey, at: master.clock.now)
        } catch {
            throw Problem(.notAllowed, .relaying("\(error)"), hint: "rota cluster invite")
        }
        let names = options.names.map(\.text)
        if let taken = master.members.first(where: {
            $0.isPresent && names.contains($0.name.text)
        }) {
            throw Problems.hosts.memberNameTaken(taken.name, "\(taken.address)")
        }
        let store = try await master.withStore { try await $0.identify() }
        let entry = master.audit("invitation.use", names.joined(separator: ","), call)
        try await Ledger(master.store).post([.audit(entry)])
        var admission = AdmissionView()
        admission.secrets.keys = ring.text
        admission.secrets.storeURL = master.settings.store.current()
        admission.secrets.authority = try trustedCertificate()
        admission.secrets.authorityKey = ticket.role == .master ? try authority().key.pem : nil
        admission.storeID = store.id
        admission.seenAt = call.request.peer
        master.log.info(
            "invitation.used",
            ["names": names.joined(separator: ",").sanitized, "from": call.request.peer]
        )
        return admission
    }

    private func issue(_ request: CertificateRequest) throws(Problem) -> HTTPResponse {
        _ = try authority()
        guard
            let pem = ifSuccessful({
                try master.client.certificates?.issue(request, at: master.clock.now)
            })
        else {
            throw Problems.hosts.publicKeyInvalid()
        }
        master.log.info(
            "certificate.issued",
            ["to": request.name, "hosts": request.hosts.joined(separator: ",")]
        )
        return .text(pem)
    }
}
