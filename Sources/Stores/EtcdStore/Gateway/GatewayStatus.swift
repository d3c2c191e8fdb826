// etcd's maintenance calls: its status and size, and compaction.

/// The state of one member.
struct GatewayStatus: Equatable, Sendable {
    /// The size of the database file in bytes, to which the quota applies.
    var size: Int64 = 0
    /// The bytes in use; the rest of the file is free for reuse.
    var sizeInUse: Int64 = 0
    /// The quota, which etcd reports from version 3.6 on; 0 if it is not reported.
    var quota: Int64 = 0

    /// The reported quota, or else the `configured` one.
    func quota(or configured: Int64) -> Int64 { quota > 0 ? quota : configured }
}

extension EtcdGateway {
    func status() async throws(GatewayError) -> GatewayStatus {
        try await call("/v3/maintenance/status", Array("{}".utf8), .none) { scanner in
            var (header, status) = (EtcdResponseHeader(), GatewayStatus())
            try scanner.object { scanner, name in
                switch name {
                case "header": header = try scanner.header()
                case "dbSize": status.size = try scanner.integer()
                case "dbSizeInUse": status.sizeInUse = try scanner.integer()
                case "dbSizeQuota": status.quota = try scanner.integer()
                default: break
                }
            }
            // This member's own state may be behind the cluster's, which is no loss of history.
            header.revision = nil
            return (header, status)
        }
    }

    /// Compacts the history of keys before `revision`.
    func compact(at revision: Int64) async throws(GatewayError) {
        var writer = GatewayWriter()
        writer.write("{\"revision\":", number: revision)
        writer.write("}")
        do throws(GatewayError) {
            try await call("/v3/kv/compaction", writer.bytes, .none) { scanner in
                let cluster = try scanner.member("header") { try $0.header().cluster }
                return (EtcdResponseHeader(cluster: cluster ?? 0, revision: nil), ())
            }
        } catch {
            // Another client has already compacted further.
            if error != .compacted { throw error }
        }
    }
}
