/// A kind of ledger entry, identified by its key prefix.
///
/// Tenant removal deletes the kinds in declaration order: entries that cause others come before
/// them, and entries needed to find others come after them. A test rejects any key in the sources
/// that is not listed here. Keys that the store itself writes are listed too. Backups omit the
/// keys under `local/`.
package enum LedgerKind: String, CaseIterable, Sendable {
    case incident = "local/incident/"
    case silence = "local/silence/"
    /// A new message or request that the notifier has not seen yet.
    case inbox = "local/inbox/"
    /// A message that the notifier must still send.
    case outbox = "local/outbox/"
    case message = "local/message/"
    /// The index of a tenant's messages, newest first.
    case messageLog = "local/messages/"

    /// An earlier version of a job.
    case version = "version/"
    /// The progress of one scheduled time of a job in a chain.
    case flowStep = "local/flow/"
    /// The index of the timers that are being retried.
    case timerRetry = "local/timer-retry/"
    /// The ``PayloadForm`` of a job, where it differs from the cluster's default.
    case payloadForm = "payload-form/"
    case backfill = "local/backfill/"
    /// A range of times that a backfill covered; unlike `backfill`, it is included in backups.
    case backfilled = "backfilled/"
    case refusedRequests = "local/refused/"
    /// Recent requests to a job's webhook.
    case deliveries = "local/deliveries/"
    /// The numbers of requests to a job's webhook, by result.
    case deliveryCounts = "local/delivery-counts/"
    /// The jobs that lost work in a restore.
    case droppedWork = "dropped/"
    /// A maintenance window.
    case window = "window/"
    /// The state of a job that runs elsewhere and reports by pings.
    case ping = "ping/"
    /// Maps the UUID in a ping URL to its job.
    case pingUUID = "ping-uuid/"
    /// A job's document as another scheduler's client sent it.
    case origin = "origin/"
    /// A tenant's run statistics for one day.
    case totals = "totals/"
    case poolLimit = "pool/"
    case poolRate = "pool-rate/"
    case poolUse = "local/pool/"
    /// The state of a pool's rate limiter.
    case poolPace = "local/pool-pace/"
    /// The time of a pool's last edit, which may have freed slots.
    case poolEdit = "local/pool-edit/"
    /// How much of a pool is occupied by runs that timers started.
    case poolTimers = "local/pool-timers/"

    /// An app's last declaration, which has the jobs by name under `jobs`.
    case workerCode = "worker-code/"
    /// The sets of job names that an app's workers have recently declared.
    case workerSets = "worker-sets/"
    /// Which of an app's processes have declared what, and what came of it.
    case workerLog = "local/worker-log/"
    /// The present names of the jobs that an app's code has renamed, by their former names.
    case workerRenames = "worker-renames/"
    case workerDrain = "worker-drain/"
    /// An application server that has registered to receive runs.
    case executor = "local/executor/"
    /// The numeric id of each app's group of executors.
    case executorGroups = "executor-groups/"
    /// The settings that a client has saved for an app's group of executors.
    case savedGroup = "saved-group/"

    case settings = "tenant/"
    /// Changes with every addition to a tenant; its presence keeps an empty tenant listed.
    case addition = "tenant-added/"
    /// The quotas that release 0.2.0 cannot parse, and that are therefore stored separately.
    case laterQuotas = "tenant-quotas/"
    /// A tenant's messages per minute in the last hour, for its quota.
    case postedMessages = "local/posted/"
    /// Marks messages as counted against a quota, so that a retry is not counted twice.
    case quotaReceipt = "local/counted/"
    case runQuota = "quota/"
    /// A tenant's starts per minute in the last hour, for its quota.
    case starts = "local/starts/"
    case runningTimers = "local/running-timers/"
    /// Changes with each edit that a quota limits, so that concurrent ones conflict.
    case editTurn = "local/edits/"
    /// Changes with each edit of job dependencies, so that concurrent ones conflict.
    case graphTurn = "local/graphs/"

    /// A ``TenantRemoval``.
    case removal = "tenant-removed/"
    /// Changes whenever any tenant is removed.
    case removalTurn = "local/removals"
    /// Changes whenever a tenant with a user quota gains a user.
    case userTurn = "local/users"
    case user = "user/"
    case login = "login/"
    case pendingLogin = "local/pending-login/"
    /// A credential with which hosts join; backups omit it, since it names this cluster's masters.
    case joinToken = "local/join-token/"
    case tokenUse = "token-use/"
    /// Present once the first user has been created.
    case welcome = "welcomed"
    /// The ``PayloadForm`` of the jobs that have none of their own.
    case payloadDefault = "payload-default"
    /// Present if new hosts serve only the tenants that are set up on them.
    case tenantIsolation = "tenant-isolation"
    case audit = "audit/"
    case auditCounter = "local/audit"
    /// The position of the last event that the run statistics include.
    case totalsMark = "local/totals"
    /// When an admin last accepted a restored store.
    case acceptance = "local/accepted"
    /// The state of the node that sends alerts, formerly called the courier.
    case notifier = "local/courier"
    case failedChecks = "local/failed-checks/"
    case nodeProfile = "local/node/"
    case peerList = "local/peers/"
    /// The outcome of a recent request, kept so that repeating it has no further effect.
    case request = "local/request/"
    /// Schedules the removal of other entries.
    case expiry = "expiry/"
    /// A temporary entry with which a restore probes the store's size limit.
    case sizeProbe = "local/size-probe"

    /// The layout of the key after the kind's prefix, which is used to find a tenant's entries.
    package enum Owner: Equatable, Sendable {
        /// Cluster-wide entries, which survive a tenant's removal.
        case cluster
        /// The tenant's name.
        case tenant
        /// The tenant's name, a separator and more.
        case tenantAnd(String)
        /// A day, a slash and the tenant's name; perhaps a colon and more.
        case dayAndTenant
        /// The uid of one of the tenant's jobs.
        case job
        /// The uid of one of the tenant's jobs, a slash and a suffix.
        case jobAndSuffix
        /// The id of one of the tenant's messages, possibly marked as withdrawn.
        case message
        /// The id of one of the tenant's messages, a slash and a suffix.
        case messageAndSuffix
        /// Any key; the value's `tenant` field names the owner.
        case namedInValue
    }

    package var prefix: String { rawValue }

    package var owner: Owner {
        switch self {
        case .incident, .silence, .pingUUID: .namedInValue
        case .inbox, .outbox: .message
        case .message: .messageAndSuffix
        case .version, .flowStep, .timerRetry, .deliveries, .deliveryCounts: .jobAndSuffix
        case .ping, .payloadForm: .job
        case .totals: .dayAndTenant
        case .poolLimit, .poolRate, .poolUse, .poolPace, .poolEdit, .poolTimers: .tenantAnd(":")
        case .messageLog, .origin, .workerCode, .workerSets, .workerDrain, .executor,
            .quotaReceipt, .backfill, .backfilled, .window, .savedGroup, .refusedRequests,
            .droppedWork, .workerLog, .workerRenames:
            .tenantAnd(" ")
        case .executorGroups, .settings, .addition, .runQuota, .starts, .editTurn, .graphTurn,
            .laterQuotas, .postedMessages, .runningTimers:
            .tenant
        // A tenant that has users or tokens is not removed.
        case .user, .login, .tokenUse: .cluster
        case .removal, .removalTurn, .welcome, .audit, .auditCounter, .totalsMark, .notifier,
            .request, .expiry, .userTurn, .sizeProbe, .acceptance, .failedChecks, .nodeProfile,
            .joinToken, .payloadDefault, .peerList, .tenantIsolation, .pendingLogin:
            .cluster
        }
    }

    package func key(_ rest: String) -> String { prefix + rest }

    /// The key of the entry `name` of `tenant`; without a name, the prefix of all its entries.
    func key(_ name: String = "", in tenant: String) -> String { key("\(tenant) \(name)") }
}
