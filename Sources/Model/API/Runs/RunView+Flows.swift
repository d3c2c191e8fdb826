// The shard, approval and result details in a run's view.

package import Fields
package import Vocabulary

extension ApprovalTask.Fallback: WireEnum {}

extension RunView {
    /// The combined status of all shards of one scheduled time.
    package struct Parts: PayloadStruct {
        package var counts = GraphView.Parts()
        package var state = OpenEnum(RunState.open)
        package var failedRun: RunID?

        package static let table = FieldTable<Self>(
            .fields(of: \.counts),
            [
                .always(
                    "state",
                    \.state,
                    "The overall state: the worst state of any shard, once all have finished."
                ),
                .always("failed_run", \.failedRun, "The run id of an unsuccessful shard."),
            ]
        )
    }

    package struct Approval: PayloadStruct {
        package var question = ""
        package var approvers: [String] = []
        package var deadline = Instant.epoch
        package var otherwise = OpenEnum(ApprovalTask.Fallback.refuse)

        package init() {}

        /// Creates the view; returns `nil` unless `run` is waiting for approval.
        package init?(_ run: RunRecord, of job: JobSpec) {
            guard run.state.isOpen, case .approval(let task) = job.task else { return nil }
            question = job.description
            approvers = task.approvers
            deadline = run.claimedAt + task.deadline
            otherwise = OpenEnum(task.otherwise)
        }

        package static let table = FieldTable<Self>([
            .always(
                "question",
                \.question,
                "The question to approve, which is the job's description.",
                as: "Ship 4.2.1?"
            ),
            .always(
                "by",
                \.approvers,
                "The users who may decide; empty means any operator.",
                as: ["ada"]
            ),
            .always("deadline", \.deadline, "The deadline for the decision."),
            .always("otherwise", \.otherwise, "The action taken if the deadline passes."),
        ])
    }

    /// A record that a person has marked a scheduled time as done.
    package struct Mark: PayloadStruct {
        package var author = ""
        package var state = OpenEnum(RunState.succeeded)
        package var run = RunID("")

        package init() {}

        /// Creates the view; returns `nil` unless `record` is a manual mark.
        package init?(_ record: RunRecord) {
            guard record.values.isMarkedOutcome, case .manual = record.cause else { return nil }
            author = record.cause.detail
            state = OpenEnum(record.state)
            run = record.id
        }

        package static let table = FieldTable<Self>([
            .always("by", \.author, "Who manually marked the run as done.", as: "ada"),
            .always("state", \.state, "The state that was recorded."),
            .always(
                "run",
                \.run,
                "The id of the run record that was created when the work was marked as done."
            ),
        ])
    }

    /// A result that does not reach the next job.
    package struct DroppedResult: PayloadStruct {
        package var name = ""
        package var why = ""
        package var reason: Reason?

        package init() {}

        package init(_ name: String, _ loss: ResultLoss) {
            self.name = name
            why = loss.reason.text
            reason = loss.reason
        }

        package static let table = FieldTable<Self>([
            .always("name", \.name, "The result's name, as the task printed it.", as: "rows"),
            .always(
                "why",
                \.why,
                "Why the result was dropped.",
                as: .of(ResultLoss.length.reason.text)
            ),
            .coded("why", \.reason),
        ])
    }
}
