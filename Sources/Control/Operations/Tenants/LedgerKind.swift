// Every kind of entry in the ledger, and whose it is.

/// A kind of entry in the ledger, by how its keys begin.
///
/// The removal of a tenant goes through the cases in their order: what leads to further entries
/// comes before those, and what others are found by comes after them. A tidy test refuses a key in
/// the sources that is not listed here, and those that the store itself writes are listed too.
package enum LedgerKind: String, CaseIterable, Sendable {
    case incident = "local/incident/"
    case silence = "local/silence/"
    case inbox = "local/inbox/"
    case outbox = "local/outbox/"
    case message = "local/message/"
    case messageLog = "local/messages/"

    case version = "version/"
    case flowStep = "local/flow/"
    case timerRetry = "local/timer-retry/"
    case backfill = "local/backfill/"
    case backfilled = "backfilled/"
    case refusedRequests = "local/refused/"
    case unverifiedRequests = "local/unverified/"
    case droppedWork = "dropped/"
    case window = "window/"
    case ping = "ping/"
    case pingUUID = "ping-uuid/"
    case origin = "origin/"
    case totals = "totals/"
    case poolLimit = "pool/"
    case poolRate = "pool-rate/"
    case poolUse = "local/pool/"
    case poolPace = "local/pool-pace/"
    case poolEdit = "local/pool-edit/"
    case poolTimers = "local/pool-timers/"

    case workerCode = "worker-code/"
    case workerSets = "worker-sets/"
    case workerDrain = "worker-drain/"
    case executor = "local/executor/"
    case executorGroups = "executor-groups/"
    case savedGroup = "saved-group/"

    case settings = "tenant/"
    /// Changes whenever a tenant gets something new; that it is there keeps an empty tenant listed.
    case addition = "tenant-added/"
    case laterQuotas = "tenant-quotas/"
    case postedMessages = "local/posted/"
    case quotaReceipt = "local/counted/"
    case runQuota = "quota/"
    case starts = "local/starts/"
    case runningTimers = "local/running-timers/"
    case editTurn = "local/edits/"
    case graphTurn = "local/graphs/"

    /// A ``TenantRemoval``.
    case removal = "tenant-removed/"
    /// Changes whenever any tenant is removed.
    case removalTurn = "local/removals"
    /// Changes whenever a tenant with a quota of users gets one.
    case userTurn = "local/users"
    case user = "user/"
    case login = "login/"
    case tokenUse = "token-use/"
    case welcome = "welcomed"
    case audit = "audit/"
    case auditCounter = "local/audit"
    case totalsMark = "local/totals"
    case acceptance = "local/accepted"
    case notifier = "local/courier"
    case failedChecks = "local/failed-checks/"
    case nodeProfile = "local/node/"
    case request = "local/request/"
    case expiry = "expiry/"
    /// Is there for a moment, while a restore tries how much the store takes.
    case sizeProbe = "local/size-probe"

    /// How the entries of one tenant are found, by what follows the kind's prefix.
    package enum Owner: Equatable, Sendable {
        /// None is a tenant's: they stay.
        case cluster
        /// The tenant's name.
        case tenant
        /// The tenant's name, a separator and more.
        case tenantAnd(String)
        /// A day, a slash and the tenant's name; perhaps a colon and more.
        case dayAndTenant
        /// The uid of one of its jobs.
        case job
        /// The uid of one of its jobs, a slash and more.
        case jobAndPart
        /// The id of one of its messages, perhaps marked as withdrawn.
        case message
        /// The id of one of its messages, a slash and more.
        case messageAndPart
        /// Anything; the value has a member `tenant`.
        case namedInValue
    }

    package var prefix: String { rawValue }

    package var owner: Owner {
        switch self {
        case .incident, .silence, .pingUUID: .namedInValue
        case .inbox, .outbox: .message
        case .message: .messageAndPart
        case .version, .flowStep, .timerRetry: .jobAndPart
        case .ping: .job
        case .totals: .dayAndTenant
        case .poolLimit, .poolRate, .poolUse, .poolPace, .poolEdit, .poolTimers: .tenantAnd(":")
        case .messageLog, .origin, .workerCode, .workerSets, .workerDrain, .executor,
            .quotaReceipt, .backfill, .backfilled, .window, .savedGroup, .refusedRequests,
            .unverifiedRequests, .droppedWork:
            .tenantAnd(" ")
        case .executorGroups, .settings, .addition, .runQuota, .starts, .editTurn, .graphTurn,
            .laterQuotas, .postedMessages, .runningTimers:
            .tenant
        // A tenant that has users or tokens is not removed.
        case .user, .login, .tokenUse: .cluster
        case .removal, .removalTurn, .welcome, .audit, .auditCounter, .totalsMark, .notifier,
            .request, .expiry, .userTurn, .sizeProbe, .acceptance, .failedChecks, .nodeProfile:
            .cluster
        }
    }

    /// The key that goes on with `rest`.
    package func key(_ rest: String) -> String { prefix + rest }
}
