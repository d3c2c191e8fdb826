// How hosts come into a cluster, and get their certificates.

internal import API
internal import Operations
internal import Certificates
internal import ClusterAccess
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
            .other(.text(try master.trustedCertificate()))
        }
        Route(Endpoints.invite, .clusterRole(.admin), invite)
        Route(Endpoints.join, .open) { request in
            try await HostAdmission(master: master, call: request.call).admit()
        }
        Route("POST", CertificateRequest.path, .cluster, body: .bytes) {
            call in
            try issue(try CertificateRequest(call.document()))
        }
    }

    private func invite(
        _ request: APIRequest<Nothing, Nothing, InvitationRequest>
    ) async throws -> InvitationView {
        let call = request.call
        let invited = request.body.role?.known ?? .node
        let role: Ticket.Role? =
            switch invited {
            case .node: .node
            case .master: .master
            case .client: nil
            }
        let lifetime = request.body.lifetime ?? InvitationRequest.defaultLifetime
        if role != nil { _ = try master.authority() }  // Throws if the authority's key is missing.
        let end = master.clock.now + lifetime
        let ticket = role.map { Ticket(for: $0, until: end, key: master.keyRing.activeKey) }
        let invitation = Invitation(
            addresses: [master.address],
            authority: try master.trustedCertificate(),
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
        // Clients before 0.4.0 cannot read an invitation that has several addresses.
        let urls = await master.masterAddresses().map { "https://" + $0 }
        let all = urls.count > 1 ? " --url " + urls.joined(separator: ",").shellQuoted : ""
        view.command =
            role == nil
            ? "rota context add fleet --invitation \(text)\(all) --token-file -"
            : "rota-\(roleName) join \(text)"
        if case .signed(let expiry)? = ticket?.kind { view.expires = expiry }
        if role == nil, let url = master.api.publicURL {
            view.publicCommand = "rota context add fleet --url \(url.shellQuoted) --token-file -"
        }
        view.isForOneHost = master.settings.storeURL.hasPrefix("sqlite:")
        return view
    }

    private func issue(_ request: CertificateRequest) throws -> HTTPResponse {
        _ = try master.authority()  // Throws if the authority's key is missing.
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

extension MasterContext {
    /// The certificate of the cluster's certificate authority, in PEM format.
    func trustedCertificate() throws -> String {
        guard let pem = client.certificates?.trusted.pem else {
            throw Problems.hosts.noAuthority()
        }
        return pem
    }

    /// The certificate authority with its key.
    func authority() throws -> CertificateAuthority {
        _ = try trustedCertificate()  // Throws if the cluster has no authority.
        do throws(MemberError) {
            if let authority = try client.certificates?.authority() { return authority }
        } catch {
            throw Problem(.unavailable, .relaying("\(error)"), hint: "rota doctor --local")
        }
        throw Problems.hosts.authorityKeyMissing()
    }
}
