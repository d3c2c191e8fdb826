// Which server and schema a `postgres://` setting names.

internal import HTTPClient
internal import LockLease
internal import Platform
internal import Postgres

extension SchemaAddress {
    /// Reads a `postgres://` setting of a store.
    init(store text: String) throws(StoreError) {
        let application = "rota@\(Machine.hostName)/\(Machine.processID)"
        do throws(PostgresError) {
            try self.init(
                text,
                schema: "rota",
                application: application,
                systemAuthorities: SystemAuthorities.bundle
            )
        } catch {
            throw .incompatible("store: \(error.message)")
        }
    }
}
