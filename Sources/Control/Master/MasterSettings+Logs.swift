// The log store that a master reads directly.

internal import CommandTable
internal import LogSink
internal import MemberAPI
internal import Membership
internal import Platform

extension MasterSettings {
    /// Whether the log store has the same URL as the store.
    var keepsLogsInStore: Bool { sharedLogStore?.initial == storeURL }

    /// Returns these settings with the `log-store` or `log-store-file` of `invocation`.
    func addingLogStore(of invocation: Invocation) throws -> Self {
        let given = invocation.text("log-store")
        let option = given == nil ? "log-store-file" : "log-store"
        let path = given == nil ? invocation.text(option) : nil
        guard let text = try given ?? path.map({ try MemberOptions.setting(option, in: $0) })
        else { return self }
        guard case .postgres = try MemberError.blaming(option, { try LogStoreURL(text) }) else {
            throw MemberError(
                """
                --\(option): a master can read logs only from PostgreSQL. Write the nodes' \
                postgres:// URL, or remove the setting
                """
            )
        }
        var settings = self
        settings.sharedLogStore = FileSetting(text, path: path)
        return settings
    }

    /// Creates the reader of all logs, which connects to the log store only while it is used.
    func logProxy(_ services: MemberServices, _ client: MemberClient) throws -> LogProxy {
        LogProxy(
            store: services.store,
            members: { [gossip = services.gossip] in gossip.members },
            client: client,
            shared: try sharedLogStore.map {
                try PostgresLogReader(url: $0.initial, currentURL: $0.current)
            }
        )
    }
}
