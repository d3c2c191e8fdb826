internal import HTTPService
package import Vocabulary

/// The client that a connection counts against, and its group; each has a connection limit (share).
package enum ShareParty: Sendable {
    /// A token or user acting in a tenant.
    case caller(Principal, tenant: String)
    /// All clients that ping one job by its UUID, counted as one caller of its tenant.
    case pings(job: ObjectKey)
    /// A caller without a token; all such callers together count as one tenant.
    case anonymous(address: String)
    /// A readiness probe, counted separately so that a flood of sign-ins cannot fail it.
    case probe(address: String)
    /// Members waiting for a run's log; release 0.2.0 names no tenant, so those share one group.
    case relay(run: String, tenant: String?)

    init(of call: Call, by route: Route) {
        let address = call.request.peer
        if route.share == .probe {
            self = .probe(address: address)
        } else if route.access == .open {
            self = .anonymous(address: address)
        } else if call.principal.isMember {
            let tenant = call.request.parameter(ConnectionShares.relayedTenant)
            self = .relay(run: call.capture("id"), tenant: tenant)
        } else {
            self = .caller(call.principal, tenant: call.tenant)
        }
    }

    /// The key in the share table; non-tenant groups contain `*`, which no tenant name does.
    var holder: Occupancy.Holder {
        switch self {
        case .caller(let principal, let tenant):
            // Not every route has checked that the tenant which a request names is the caller's.
            let own = principal.roles[tenant] == nil ? principal.defaultTenant : tenant
            // Callers with a cluster role form their own group, so no tenant can lock them out.
            return .init(
                tenant: principal.clusterRole == nil ? own : "*",
                name: principal.token ?? "user \(principal.name)"
            )
        case .pings(let job): return .init(tenant: job.tenant, name: "pings \(job.name)")
        case .anonymous(let address): return .init(tenant: "* anonymous", name: address)
        case .probe(let address): return .init(tenant: "* probes", name: address)
        case .relay(let run, let tenant): return .init(tenant: tenant ?? "*", name: run)
        }
    }

    /// The subject of the error message when this party's own share is used up.
    var name: Reason {
        switch self {
        case .caller(let principal, _): Problems.callers.partyCaller(principal.name)
        case .pings: Problems.callers.partyPings()
        case .anonymous(let address), .probe(let address):
            Problems.callers.partyAddress(address.sanitized)
        case .relay(let run, _): Problems.callers.partyRun(run.sanitized)
        }
    }

    /// The subject of the error message when the group's share is used up.
    var groupName: Reason {
        switch self {
        case .caller, .pings, .relay: Problems.callers.partyTenant(holder.tenant)
        case .anonymous, .probe: Problems.callers.partyAnonymous()
        }
    }
}
