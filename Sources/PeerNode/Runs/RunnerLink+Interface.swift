// What a node gives to its line to the runner, and what it hears from there.

package import Platform
package import Runner
package import Vocabulary

extension RunnerLink {
    /// What the node learns from here.
    package enum Update: Sendable {
        /// Runs of this node's former life, with what they were started by.
        case known([RunOrder])
        case report(RunReport)
        case messages(MessageOrder, of: RunOrder)
        /// A run has ended whose output is to be mailed.
        case output(RunReport, of: JobSpec)
    }

    /// Starts a runner; the closure is called once it has ended.
    package typealias Launch =
        @Sendable (@escaping @Sendable () -> Void) throws(SystemError) -> DetachedProcess?

    /// What the node's settings ask of its runner.
    package struct Demands: Sendable {
        /// Where the node takes the host's rule from.
        var ruleFile = RunnerHost.standardRulePath
        /// Whether that rule, as it is now, may have `tenant` or `serve` lines.
        var keepsTenantsApart: @Sendable () -> Bool = { false }
        /// Whether an idle runner of an older release is told to end; systemd's ends by itself.
        var replacesOlderRelease = false

        package init() {}
    }
}
