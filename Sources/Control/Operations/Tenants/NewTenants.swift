internal import Synchronization
internal import Vocabulary

/// Observes the tenants that operations are about to create, and can forbid their creation.
///
/// It is task-local, so operations need not pass it along.
package final class NewTenants: Sendable {
    /// Whether an operation may create a tenant.
    package enum Rule: Sendable { case allowed, refused }

    private static let current = TaskLocal<NewTenants?>(wrappedValue: nil)

    private let rule: Rule
    private let created = Mutex<Set<String>>([])

    package init(_ rule: Rule) { self.rule = rule }

    /// The sorted names of the tenants, which exist unless the operation failed or was a dry run.
    package var names: [String] { created.withLock { $0.sorted() } }

    /// Runs `work` and records the tenants that it creates.
    package func observe<Answer: Sendable>(
        _ work: () async throws -> Answer
    ) async throws -> Answer {
        try await Self.current.withValue(self) { try await work() }
    }

    /// Reports that the current operation creates the tenant `name`.
    ///
    /// - Throws: If the observer forbids new tenants.
    static func announce(_ name: String) throws {
        guard let observer = current.get() else { return }
        guard observer.rule == .allowed else {
            let problem = Problems.tenants.wouldCreateTenant(name.sanitized)
            throw problem.with(extra: ["new_tenant": .string(name)])
        }
        observer.created.withLock { _ = $0.insert(name) }
    }
}
