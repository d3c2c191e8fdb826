internal import HTTPClient
package import Vocabulary

/// The addresses, credentials and limits of the etcd store.
package struct EtcdSettings: Sendable {
    /// `host:port` of the cluster's members, at least one.
    package var endpoints: [String]
    /// The prefix of all keys, without its trailing slash.
    package var prefix: String
    package var isEncrypted = false
    /// The PEM file of authorities that sign the members' certificates; `nil` uses the system's.
    package var caFile: String?
    /// The PEM files of the client certificate and its key, if etcd requires one.
    package var certificateFile: String?
    package var keyFile: String?
    package var user: String?
    package var password: String?
    /// Reads the URL again, if it comes from a file.
    var currentURL: (@Sendable () -> String?)?
    /// Overrides the store's clock; `nil` uses this machine's, capped by the time etcd reports.
    package var clock: (@Sendable () -> Instant)?
    /// How far ahead of the store's clock a claimed scheduled time may be.
    package var tolerance = Duration.milliseconds(500)
    /// How long a request's outcome is kept to deduplicate retries.
    package var requestRetention = Duration.seconds(900)
    /// The timeout from sending a request to its full response; renewals use half of it.
    ///
    /// It must be less than 0.6 of `--session-term`, or one hung etcd member could delay a renewal
    /// until the node stops relying on its session.
    package var callTimeout = Duration.seconds(4)
    package var connectTimeout = Duration.seconds(2)
    /// The maximum number of attempts of a call under contention, before it fails as `unavailable`.
    package var attemptLimit = 40
    /// How long a call may head the queue of conflicting writers before it is presumed dead.
    package var reservationTimeout = Duration.seconds(1)
    /// The maximum number of rows that a single call returns.
    package var rowLimit = 10_000
    /// How many entries are read at a time.
    package var pageSize = 500
    /// The value of etcd's `--quota-backend-bytes`; a warning is raised at half of it.
    package var quotaBytes: Int64 = 2 << 30
    /// How long etcd keeps old states of keys; older ones are compacted.
    ///
    /// `nil` leaves compaction to etcd's operators, since it affects every user of the cluster.
    package var historyRetention: Duration? = .seconds(300)

    package init(endpoints: [String], prefix: String) {
        self.endpoints = endpoints
        self.prefix = prefix
    }
}

extension EtcdSettings {
    /// Returns the user and the password from the setting's current value.
    ///
    /// If the URL now names another store, its credentials are not sent to this one.
    func currentCredentials() -> (user: String?, password: String?) {
        guard let text = currentURL?(), let current = ifValid({ try Self(url: text) }),
            current.prefix == prefix, current.endpoints.contains(where: endpoints.contains)
        else { return (user, password) }
        return (current.user, current.password)
    }

    var identity: HTTPIdentity {
        HTTPIdentity(authorities: caFile, certificate: certificateFile, key: keyFile)
    }

    func url(of endpoint: String, _ path: String) -> String {
        "\(isEncrypted ? "https" : "http")://\(endpoint)\(path)"
    }
}
