internal import API
internal import Certificates
internal import ClusterAccess
internal import Gossip
internal import MemberAPI
internal import Membership
internal import Operations
internal import Platform
internal import Vocabulary

/// The routes under `/v1/cluster/join-tokens`.
struct JoinTokenRoutes: RouteGroup {
    /// The most masters that one token names.
    private static let addressLimit = 5

    let master: MasterContext
    private var tokens: JoinTokens { JoinTokens(master.store) }

    var routes: [Route] {
        Route(Endpoints.joinTokens, .clusterRole(.admin)) { request in
            let page = request.query.slice(of: try await tokens.all(), by: \.name)
            return page.listing(of: page.items)
        }
        Route(Endpoints.createJoinToken, .clusterRole(.admin), create)
        Route(Endpoints.removeJoinToken, .clusterRole(.admin)) { request in
            let name = request.path
            let audit = master.audit("join-token.delete", name, request.call)
            guard Ticket.isValid(tokenName: name), try await tokens.remove(name, audit: audit)
            else {
                throw Problems.hosts.noSuchJoinToken(name)
            }
            return DeletedView(name: name)
        }
    }

    private func create(
        _ request: APIRequest<Nothing, Nothing, JoinTokenRequest>
    ) async throws -> JoinTokenView {
        let body = request.body
        guard Ticket.isValid(tokenName: body.name) else {
            throw Problems.hosts.joinTokenNameInvalid(body.name)
        }
        let tags = NodeTags.arguments(for: body.scope.tags)
        do { _ = try NodeTags.parseForSettings(tags) } catch {
            throw Problem(.badRequest, .relaying("\(error)"))
        }
        _ = try master.authority()  // Throws if this master cannot issue certificates.
        var token = JoinTokenView()
        token.name = body.name
        token.scope = body.scope
        token.addresses = try addresses(body.addresses)
        token.created = master.clock.now
        token.expires = body.lifetime.map(token.created.advanced)
        token.author = request.call.principal.name
        let ticket = Ticket(
            for: body.scope.role.known == .master ? .master : .node,
            joinToken: body.name
        )
        let invitation = Invitation(
            addresses: token.addresses,
            authority: try master.trustedCertificate(),
            ticket: ticket
        )
        let diff = ["role: \(ticket.role.rawValue)"] + tags.map { "tag: \($0)" }
        let audit = master.audit("join-token.create", body.name, request.call, diff: diff)
        guard try await tokens.add(token, digest: ticket.digest, audit: audit) else {
            throw Problems.hosts.joinTokenExists(body.name)
        }
        token.invitation = invitation.text
        return token
    }

    /// Checks that hosts could verify a master at each of `given`; by default, the running masters.
    private func addresses(_ given: [String]) throws -> [String] {
        let others = master.members.filter {
            $0.role == .master && $0.isPresent && $0.name != master.name
                && [$0].lacking(.joinTokens).isEmpty
        }
        let running = [master.address] + others.map(\.httpAddress)
        guard !given.isEmpty else { return Array(running.prefix(Self.addressLimit)) }
        for address in given {
            guard given.count <= Self.addressLimit, Invitation.isAddress(address[...]),
                let (host, _) = SocketAddress.split(address)
            else { throw Problems.hosts.joinAddressInvalid(address, Self.addressLimit) }
            guard
                running.contains(address)
                    || master.client.certificates?.certificate?.covers(host) == true
            else {
                throw Problems.hosts.joinAddressNotCertified(host)
            }
        }
        return given
    }
}
