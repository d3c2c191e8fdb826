import StoreFixtures
import EtcdStore
import Foundation
import LockLease
import PostgresStore
import SQLiteStore
import Synchronization
import TestSupport
import Testing
import Vocabulary

/// The back ends that must behave alike.
enum BackEnd: String, CaseIterable, CustomTestStringConvertible {
    case model
    case sqlite
    case postgres
    case etcd

    /// Only PostgreSQL is tested through a connection pooler, which affects no other store.
    static let allCases: [Self] =
        PostgresServer.isPooled ? [.postgres] : [.model, .sqlite, .postgres, .etcd]

    /// All that are compared with the model.
    static let real = allCases.filter { $0 != .model }

    var testDescription: String { rawValue }

    /// Opens an empty store as two processes see it.
    ///
    /// Timeouts are set to `.deadline` (90 s), so that a slow machine causes none. `requestMemory`
    /// is how long the store remembers a request, to recognize its repetition.
    func open(_ clock: ManualClock, requestMemory: Duration = .seconds(900)) throws -> StorePair {
        switch self {
        case .model:
            let store = InMemoryLeaseStore(requestMemory: requestMemory) { clock.now }
            return StorePair(store: store, other: store)
        case .sqlite:
            let folder = try TemporaryFolder()
            var settings = SQLiteStoreSettings()
            settings.clock = { clock.now }
            settings.bootID = "boot-1"
            settings.requestRetention = requestMemory
            settings.lockTimeout = .deadline
            let path = folder.path + "/store.db"
            return StorePair(
                store: try SQLiteLeaseStore(path: path, settings: settings),
                other: try SQLiteLeaseStore(path: path, settings: settings),
                holding: folder
            )
        case .postgres:
            let url = try PostgresServer.freshURL()
            var settings = PostgresStoreSettings()
            settings.callTimeout = .deadline
            settings.connectTimeout = .deadline
            settings.lockTimeout = .deadline
            settings.idleTimeout = .deadline
            settings.clock = { clock.now }
            settings.requestRetention = requestMemory
            return StorePair(
                store: try PostgresLeaseStore(url: url, settings: settings),
                other: try PostgresLeaseStore(url: url, settings: settings)
            )
        case .etcd:
            var settings = try EtcdServer.share().settings()
            settings.callTimeout = .deadline
            settings.clock = { clock.now }
            settings.requestRetention = requestMemory
            return StorePair(store: EtcdLeaseStore(settings), other: EtcdLeaseStore(settings))
        }
    }
}

/// One store as two processes see it.
struct StorePair: Sendable {
    let store: any LeaseStore
    let other: any LeaseStore
    /// A resource, such as a temporary folder, that must live as long as the pair.
    private let held: (any Sendable)?

    init(store: any LeaseStore, other: any LeaseStore, holding held: (any Sendable)? = nil) {
        self.store = store
        self.other = other
        self.held = held
    }
}

/// A clock that moves when told to.
final class ManualClock: Sendable {
    private let reading: Mutex<Instant>
    private let stride = Mutex(Duration.zero)

    init(at start: Instant) {
        reading = Mutex(start)
    }

    var now: Instant {
        let step = step
        return reading.withLock { reading in
            defer { reading = reading.advanced(by: step) }
            return reading
        }
    }

    /// How far it moves on with each reading.
    var step: Duration {
        get { stride.withLock { $0 } }
        set { stride.withLock { $0 = newValue } }
    }

    func set(to instant: Instant) { reading.withLock { $0 = instant } }

    func advance(by duration: Duration) {
        reading.withLock { $0 = $0.advanced(by: duration) }
    }
}

/// A folder that goes away with the object.
final class TemporaryFolder: Sendable {
    let path: String

    init() throws {
        path = FileManager.default.temporaryDirectory.path + "/lease-" + UUID().uuidString
        try FileManager.default.createDirectory(atPath: path, withIntermediateDirectories: true)
    }

    deinit {
        try? FileManager.default.removeItem(atPath: path)
    }
}
