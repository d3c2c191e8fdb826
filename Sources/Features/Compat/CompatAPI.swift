// The entry point for the endpoints that implement other schedulers' protocols.

package import HTTPService
package import MemberAPI
package import Membership
package import Operations
package import Platform
internal import Vocabulary

/// Serves `/compat/NAME/…` and `/ping/…` at any member; `docs/reference/compat.md` describes them.
package struct CompatAPI: Sendable {
    private let member: CompatMember
    private let endpoints: [CompatName: any Endpoint]

    /// Creates the endpoints that `settings` enables; `admit` applies the rate limit to a call.
    package init(
        _ settings: MemberSettings,
        _ services: MemberServices,
        _ operations: Operations,
        logs: LogProxy,
        admit: @escaping @Sendable (Call) throws -> Void = { _ in }
    ) {
        let keys = services.keys.keys
        let member = CompatMember(
            name: settings.name,
            services: services,
            operations: operations,
            logs: logs,
            authorizer: Authorizer(replica: services.replica, keys: keys, store: services.store),
            admit: admit
        )
        let all: [CompatName: any Endpoint] = [
            .xxlJob: XXLJobEndpoint(member: member), .xcron: XcronEndpoint(member: member),
            .dkron: DkronEndpoint(member: member), .ping: PingEndpoint(member: member),
        ]
        (self.member, endpoints) = (member, all.filter { settings.compat.contains($0.key) })
    }

    /// Handles `request`; `nil` if it is not for a compatibility endpoint, enabled or not.
    package func respond(_ request: HTTPRequest, _ open: OpenResponse) async -> HTTPResponse? {
        guard request.path.hasPrefix("/compat/") || request.path.hasPrefix("/ping/") else {
            return nil
        }
        var path = request.path.split(separator: "/")[...]
        if path.first == "compat" { path.removeFirst() }
        guard let name = path.popFirst().flatMap({ CompatName(rawValue: String($0)) }) else {
            let names = CompatName.allCases.map(\.rawValue).joined(separator: ", ")
            return Problems.compat.noSuchEndpoint(names)
                .response
        }
        guard let endpoint = endpoints[name] else {
            return Problems.compat.endpointOff(member.name, name.rawValue).response
        }
        // A client may put its token into the URL, right after the endpoint's name.
        let key = path.first?.hasPrefix("rota_") == true ? path.popFirst().map(String.init) : nil
        let rest = path.map(PercentCoding.decode)
        let call = CompatCall(request: request, open: open, path: rest, key: key)
        do {
            let response = try await endpoint.respond(call)
            return response.reportingIgnored(call.tracker.ignoredFields(of: request))
        } catch { return endpoint.errorResponse(error.problem) }
    }

    /// Records a failed run for each job whose pings have stopped; loops until cancelled.
    package func watchPings(under monitor: ActivityMonitor) async {
        guard endpoints[.ping] != nil else { return }
        await monitor.loop(.pings, every: .seconds(1)) {
            try await member.operations.pings.recordMissedPings()
        }
    }
}
