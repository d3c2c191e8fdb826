// The lines with which `rota why` explains a scheduled time, and the commands that it suggests.

package import Fields
package import Vocabulary

extension VerdictView {
    /// One line of the explanation of a scheduled time.
    package struct Line: PayloadStruct {
        /// What a line is about.
        ///
        /// `era` is the schedule in effect at the time; `turn` and `place` concern the order in
        /// which nodes try to claim the job.
        package enum Topic: String, WireEnum {
            case due, era, calendar, paused, attempt, ran, approval, turn, skipped, missed
            case notRun = "not-run"
            case deleted, pending, pruned, waiting, chain, pool, quota, refused, timers, place, next
            case webhook
            /// Continues the previous line.
            case more
        }

        package var topic = OpenEnum(Topic.more)
        package var reason = Reason.relaying("")

        package init() {}

        package init(_ topic: Topic, _ reason: Reason) {
            self.topic = OpenEnum(topic)
            self.reason = reason
        }

        package static let table = FieldTable<Self>([
            .always("topic", \.topic, "The line's topic; `more` continues the previous line."),
            .always("reason", \.reason, "The line's text and reason code."),
        ])
    }

    /// A command that runs a scheduled time late, or changes the outcome of the next one.
    package struct Remedy: PayloadStruct {
        /// The kind of action, for clients that offer a button instead of the command.
        ///
        /// `look` stands for every other command: most only show information, some make changes.
        package enum Action: String, WireEnum {
            case backfill
            case backfillAgain = "backfill-again"
            case resume, edit, retry, look
        }

        package var action = OpenEnum(Action.look)
        package var command = ""
        package var effect: Reason?

        package init() {}

        package init(_ action: Action, _ command: String, _ effect: Reason? = nil) {
            self.action = OpenEnum(action)
            self.command = command
            self.effect = effect
        }

        /// The command and its effect as one string, as listed in `fixes`.
        package var text: String { command + (effect.map { ": \($0)" } ?? "") }

        package static let table = FieldTable<Self>([
            .always("action", \.action, "The kind of action that the command performs."),
            .always("command", \.command, "The command to run.", as: "rota job resume report"),
            .optional(
                "effect",
                \.effect,
                "What the suggested command would do; omitted if obvious."
            ),
        ])
    }
}
