// A master's route table, and the headers added to every response.

internal import API
internal import Compat
internal import SignIn
internal import JobList
internal import Membership
internal import HTTPService
internal import MemberAPI
internal import Operations
internal import Synchronization
internal import Vocabulary

enum MasterAPI {
    /// All routes; those `markedIdempotent` handle retries themselves, and need no saved response.
    static func routes(_ master: MasterContext) -> [Route] {
        let tables: [[Route]] = [
            JobRoutes(master: master).routes,
            JobChangeRoutes(master: master).routes.map(\.markedIdempotent),
            StartRoutes(master: master).routes.map(\.markedIdempotent),
            PauseRoutes(master: master).routes,
            PendingStartRoutes(master: master).routes,
            TimerRoutes(master.operations, logs: master.logs, at: master.name) {
                master.members
            } wait: { job, later, build in
                await master.wait(ofTimersOf: job, at: later, build: build)
            }.routes.map(\.markedIdempotent),
            RunRoutes(master: master).routes,
            LogRoutes(master.logs).routes,
            WhyRoutes(master: master).routes,
            HistoryRoutes(master: master).routes,
            BackfillRoutes(master: master).routes.map(\.markedIdempotent),
            NextRoutes(master: master).routes,
            NodeRoutes(master: master).routes,
            ApplyRoutes(master: master).routes.map(\.markedIdempotent),
            ScheduleRoutes(master: master).routes,
            ClusterRoutes(master: master).routes,
            CalendarRoutes(master: master).routes.map(\.markedIdempotent),
            KeyRoutes(master: master).routes,
            MemberRoutes(master: master).routes,
            InvitationRoutes(master: master).routes,
            JoinTokenRoutes(master: master).routes,
            BackupRoutes(master: master).routes,
            RestoreRoutes(master: master).routes,
            master.doctor.routes(),
            DoctorRoutes(master: master).routes,
            master.sessions.routes, TenantRoutes(master: master).routes,
            UserRoutes(master: master).routes, TokenRoutes(master: master).routes,
            AuditRoutes(master: master).routes, StatsRoutes(master: master).routes,
            RenameRoutes(master: master).routes,
            VersionRoutes(master: master).routes.map(\.markedIdempotent),
            AttentionRoutes(master: master).routes,
            ImportRoutes(master: master).routes.map(\.markedIdempotent),
            LoadRoutes(master: master).routes, CalendarDayRoutes(master: master).routes,
            FlowRoutes(master: master).routes, objectRoutes(master).map(\.markedIdempotent),
            MessageRoutes(master: master).routes.map(\.markedIdempotent),
            MessageRuleRoutes(master: master).routes,
            IncidentRoutes(master: master).routes, WorkerRoutes(master: master).routes,
            RunSearchRoutes(master: master).routes, RunDiffRoutes(master: master).routes,
            WindowRoutes(master: master).routes,
            AgendaRoutes(master: master).routes, AudienceRoutes(master: master).routes,
            ConsoleRoutes(sessions: master.sessions).routes,
            ManualRoutes().routes,
            [MemberRoute.route(master.name, master.keys.keys, master.gossip)],
        ]
        return tables.flatMap(\.self)
    }

    /// Builds the router, adding rate limits, replay of retried requests, and default headers.
    static func router(
        _ master: MasterContext,
        shares: ConnectionShares = ConnectionShares()
    ) -> Router {
        // Error messages quote numbers exactly as the request spelled them.
        let guarded = routes(master).map(\.namingNumbersAsWritten).map { route in
            guard route.access != .open else { return route }
            var guarded = route
            guarded.handler = { call in
                try master.limiter.admit(call, route.access)
                do {
                    return try await IdempotencyKeys(master: master).respond(call, by: route)
                } catch  where error.problem.kind.status < 500 && call.filter.isLimited {
                    // A caller who is limited to one app must not see other jobs' names in errors.
                    throw try await JobNameMask.applied(to: error.problem, master, for: call)
                }
            }
            return guarded
        }
        var router = Router(
            routes: guarded,
            identify: master.sessions.principal,
            hasTenant: { await master.replica.hasTenant($0) },
            shares: shares
        ) { request, response in
            master.requests.count(request.method, response.status)
            var response = response
            // A cookie, unlike a token, does not keep shared caches from storing a response.
            for header in [("Cache-Control", "no-store"), ("X-Content-Type-Options", "nosniff")]
            where !response.headers.contains(where: { $0.name == header.0 }) {
                response.headers.append(header)
            }
            return response
        }
        router.trustedProxies = master.api.trustedProxies
        if master.settings.tls != nil { router.masters = { await master.masterAddresses() } }
        router.isOnHold = { await ifAvailable { try await master.replica.hold() } != nil }
        router.compatHandler = master.compat.respond
        router.tenancy = master.editor.tenancy
        router.missingTenant = { await master.operations.tenants.missingTenant($0) }
        return router
    }
}

final class RequestCounters: Sendable {
    private struct Key: Hashable {
        let method: String
        let status: Int
    }

    private static let methods: Set = ["GET", "HEAD", "POST", "PUT", "PATCH", "DELETE"]
    private let counts = Mutex<[Key: Int]>([:])

    func count(_ method: String, _ status: Int) {
        // An unknown method must not create a new time series.
        let known = Self.methods.contains(method) ? method : "other"
        counts.withLock { $0[Key(method: known, status: status), default: 0] += 1 }
    }

    func all() -> [(method: String, status: Int, count: Int)] {
        counts.withLock { $0 }.map { ($0.key.method, $0.key.status, $0.value) }
            .sorted { ($0.0, $0.1) < ($1.0, $1.1) }
    }
}
