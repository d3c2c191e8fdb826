import EtcdStore
import TestSupport

extension EtcdServer {
    /// Settings for an empty store of its own.
    func settings() -> EtcdSettings {
        EtcdSettings(endpoints: [endpoint], prefix: Self.freshPrefix())
    }
}
