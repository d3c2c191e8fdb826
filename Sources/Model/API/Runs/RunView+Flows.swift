// The shard, approval and result details in a run's view.

package import Fields
package import Vocabulary

extension ApprovalTask.Fallback: WireEnum {}

extension RunView {
    /// The combined status of all shards of one scheduled time.
    package struct Parts: Payload {
        package var counts = GraphView.Parts()
        package var state = OpenEnum(RunState.open)
        package var failedRun: RunID?

        package init() {}

        package static let table = FieldTable<Self>(
            .fields(of: \.counts),
            [
                .always("state", \.state, "That of the whole; the worst, once all have ended."),
                .always("failed_run", \.failedRun, "A part that has not gone well."),
            ]
        )
    }

    /// The question that an open approval asks.
    package struct Approval: Payload {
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
            .always("question", \.question, "Its job's description.", as: "Ship 4.2.1?"),
            .always("by", \.approvers, "Who may answer; empty: every operator.", as: ["ada"]),
            .always("deadline", \.deadline, "Until when it waits."),
            .always("otherwise", \.otherwise, "What happens then."),
        ])
    }

    /// A record that a person has marked a scheduled time as done.
    package struct Mark: Payload {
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
            .always("by", \.author, "Who.", as: "ada"),
            .always("state", \.state, "How it counts."),
            .always("run", \.run, "The record of the mark."),
        ])
    }

    /// A result that does not reach the next job.
    package struct DroppedResult: Payload {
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
            .always("name", \.name, "As the task has printed it.", as: "rows"),
            .always("why", \.why, "What is said of it.", as: .of(ResultLoss.length.reason.text)),
            .coded("why", \.reason),
        ])
    }
}
