internal import API
internal import Certificates
internal import ClusterAccess
internal import Fields
internal import Gossip
internal import HTTPService
internal import HostSetup
internal import LockLease
internal import MemberAPI
internal import Membership
internal import Operations
internal import Platform
internal import Vocabulary

/// Exchanges an invitation or a join token for the cluster's secrets.
///
/// The host presents a ticket, which is either a short-lived signed invitation or the secret of a
/// join token, a stored credential that can be revoked.
struct HostAdmission {
    /// The size limit of a request to join.
    private static let requestBytes = 4_096

    let master: MasterContext
    let call: Call

    /// Verifies the host's ticket, and returns the cluster's keys and the store's URL.
    ///
    /// A joining master also gets the private key of the certificate authority.
    func admit() async throws -> AdmissionView {
        guard call.request.body.count <= Self.requestBytes else {
            throw Problems.hosts.joinTooLarge()
        }
        let request = JoinRequest(lenient: try call.document())
        let ticket = try Self.refusingOnError { try Ticket(request.ticket) }
        let token = try await verify(ticket, for: request)
        // A host that joins again may keep the names of the members that it already runs.
        for name in request.names where !request.configuredNames.contains(name) {
            try await requireFree(name)
        }
        var admission = AdmissionView()
        admission.secrets.keys = master.keyRing.text
        admission.secrets.storeURL = master.settings.store.current()
        admission.secrets.storeFiles = try StoreFiles.contents(namedIn: admission.secrets.storeURL)
        admission.secrets.authority = try master.trustedCertificate()
        admission.secrets.authorityKey =
            ticket.role == .master ? try master.authority().key.pem : nil
        admission.storeID = try await master.store.identify().id
        admission.seenAt = call.request.peer
        admission.scope = token?.scope
        admission.keepsLogsInStore = master.settings.keepsLogsInStore
        admission.isolatesTenants = try await Ledger(master.store).isolatesTenants()
        admission.masters = await master.masterAddresses()
        let names = request.names.map(\.text).joined(separator: ",")
        let diff = token.map { ["join token: \($0.name)"] } ?? []
        try await Ledger(master.store).post([
            .audit(master.audit("invitation.use", names, call, diff: diff))
        ])
        master.log.info("invitation.used", ["names": names.sanitized, "from": call.request.peer])
        return admission
    }

    /// Throws unless `ticket` allows `request`; returns its join token, if it has one.
    private func verify(_ ticket: Ticket, for request: JoinRequest) async throws -> JoinTokenView? {
        let now = master.clock.now
        guard case .joinToken(let name) = ticket.kind else {
            try Self.refusingOnError {
                try ticket.check(key: master.keyRing.activeKey, at: now)
            }
            return nil
        }
        guard let token = try await JoinTokens(master.store).token(name, digest: ticket.digest)
        else {
            throw Problems.hosts.joinTokenRefused(name)
        }
        if let end = token.expires, token.hasExpired(at: now) {
            throw Problems.hosts.joinTokenExpired(name, end)
        }
        let allowed = token.scope.tags  // A token without tags allows any.
        let others = request.tags.filter { allowed[$0.key] != $0.value }
        guard allowed.isEmpty || others.isEmpty else {
            throw Problems.hosts.tagsNotAllowed(name, NodeTags.arguments(for: others))
        }
        return token
    }

    /// Throws if a running member has `name`, and forgets an ephemeral node that had it.
    private func requireFree(_ name: NodeName) async throws {
        guard let member = master.members.first(where: { $0.name == name }) else { return }
        guard !member.isPresent else {
            throw Problems.hosts.memberNameTaken(name, "\(member.address)")
        }
        // Autoscalers reuse host names, and the new host must not inherit the old one's drain.
        guard member.isEphemeral else { return }
        _ = try await MemberRemover(master: master, name: name).forget(.automatic)
    }

    /// Runs `check`, and converts any error to a refusal of the join request.
    private static func refusingOnError<Result>(_ check: () throws -> Result) throws -> Result {
        do { return try check() } catch {
            throw Problem(.notAllowed, .relaying("\(error)"), hint: "rota cluster invite")
        }
    }
}
