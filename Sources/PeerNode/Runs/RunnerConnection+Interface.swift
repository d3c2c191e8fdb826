// The inputs and outputs of a node's connection to its runner.

package import Platform
package import Runner
package import Vocabulary

extension RunnerConnection {
    /// A notification for the rest of the node.
    package enum Update: Sendable {
        /// The orders of the runs that this node's previous process started.
        case known([RunOrder])
        /// The outcomes of runs that ended together.
        case reports([RunReport])
        /// These HTTP calls are waiting for slow servers.
        case slowCalls([RunID])
        /// Why the host can start no tasks; `nil` if it can, or a runner has yet to say.
        case hostError(String?)
        /// A run asks the node to send its messages.
        case messages(MessageOrder, of: RunOrder)
        /// A run of this job asks the node to apply rows of its outbox.
        case outbox(OutboxMessage, of: ObjectKey)
        /// A run has ended whose output is to be mailed.
        indirect case output(RunReport, of: JobSpec)
    }

    /// Starts a runner process and calls the given closure when it exits; returns `nil` if systemd
    /// starts the runner instead.
    package typealias Launch =
        @Sendable (@escaping @Sendable () -> Void) throws(SystemError) -> DetachedProcess?

    /// The requirements that the node's settings place on its runner.
    package struct Requirements: Sendable {
        /// The path of the node's host rule.
        var ruleFile = RunnerHost.standardRulePath
        /// Whether the host rule may require keeping tenants apart.
        var isolatesTenants: @Sendable () -> Bool = { false }
        /// Whether to stop an idle runner of an older release; one under systemd exits by itself.
        var replacesOlderRelease = false

        package init() {}
    }
}
