private import Synchronization

/// The options read so far, shared by all copies of an ``Invocation`` and ignored by `==`.
final class OptionReads: Equatable, Sendable {
    private let names = Mutex<Set<String>>([])

    func insert(_ name: String) { names.withLock { _ = $0.insert(name) } }
    func contains(_ name: String) -> Bool { names.withLock { $0.contains(name) } }

    static func == (lhs: OptionReads, rhs: OptionReads) -> Bool { true }
}
