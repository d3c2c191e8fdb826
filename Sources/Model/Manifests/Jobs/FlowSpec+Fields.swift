// The job fields for dependencies, shards, pools and parameters.

package import Fields
package import Vocabulary

extension FlowSpec: Document {
    package static let blank = Self()

    package static let table = FieldTable<Self>(rows.map(\.field))

    /// The fields, each with the conditions under which it has an effect.
    ///
    /// `honored` names the kinds of start and task that use a field, and `adjusted` changes these
    /// (`$1`) for a given job (`$0`); with empty `starts`, the field has no effect. Setting it in a
    /// job that does not use it causes a warning, or the error that `rejectedElsewhere` returns. A
    /// follower is a job that its upstream jobs start.
    static let rows: [ScopedField<Self>] = [
        Field(
            "after",
            \.after,
            .predecessors,
            help: """
                The jobs that must succeed first: a name, or a list. `{JOB: failed}` and `{JOB: \
                ended}` wait for other outcomes.
                """,
            example: "load"
        )
        .shortened(to: .names(each: .string(RequiredOutcome.succeeded.rawValue)))
        .honored(by: [.schedule, .follower], tasks: .allBut(.ping))
        .rejectedElsewhere {
            $0.timers != nil ? Reasons.jobs.timersInChain() : Reasons.tasks.scheduleOfPing()
        },
        Field(
            "within",
            \.within,
            .duration(in: Limits.flowWait),
            help: "How long a scheduled run waits for the jobs in `after`."
        )
        .honored(by: [.schedule], tasks: .allBut(.ping))
        .adjusted("Only with `after`.") { if $0.flow.after.isEmpty { $1.starts = [] } }
        .rejectedElsewhere { _ in Reasons.jobs.withinNotApplicable() },
        Field(
            "serial",
            \.isSerial,
            .flag,
            help: """
                Makes the whole chain finish one scheduled time before the next. Set it on the \
                first job.
                """,
            example: true
        )
        .honored(by: [.schedule, .manual], tasks: .all)
        .rejectedElsewhere {
            $0.isFollower ? Reasons.jobs.serialOfFollower() : Reasons.jobs.timersInChain()
        },
        Field(
            "cooldown",
            \.cooldown,
            .duration(in: Limits.cooldown),
            help: "The minimum delay between the end of one run and the start of the next.",
            example: "10m"
        )
        .known(as: "fixed_delay")
        .honored(by: [.schedule], tasks: .allBut(.ping))
        .adjusted("Only without `after`, and with `overlap` set to `forbid` or `queue`.") {
            if !$0.canCoolDown { $1.starts = [] }
        }
        .rejectedElsewhere {
            $0.canCoolDown ? Reasons.jobs.needsSchedule() : Reasons.jobs.cooldownNotApplicable()
        },
        Field(
            "outage_grace",
            \.outageGrace,
            .duration(in: .zero...outageGraceLimit),
            help: """
                The minimum time that a task keeps running while its node cannot reach the store. \
                If the node dies, failover is delayed by the same amount.
                """,
            example: "5m"
        )
        .honored(by: .all, tasks: .allBut(.approval, .ping)),
        Field(
            "shards",
            \.shards,
            .sharding,
            help: """
                The number of shards per scheduled time: a number, `nodes` or `executors` for one \
                on each, or an upstream job's result.
                """,
            example: 4
        )
        .honored(by: .allBut(.timer, .webhook), tasks: .allBut(.ping))
        .rejectedElsewhere {
            $0.timers != nil ? Reasons.jobs.timersInChain() : Reasons.tasks.scheduleOfPing()
        },
        Field(
            "pool",
            \.pool,
            .text(bytes: Limits.tagBytes),
            help: "The pool in which each run needs a slot.",
            example: "warehouse"
        )
        .honored(by: .all, tasks: .all),
        Field(
            "priority",
            \.priority,
            .integer(in: -1_000...1_000),
            help: "The priority of runs waiting for a pool slot; higher starts first."
        )
        .honored(by: .all, tasks: .all)
        .adjusted(
            "Only with `pool`. The pool does not hold slots free for timers, even if their "
                + "priority is above 0."
        ) {
            if $0.flow.priority > 0 { $1.starts = .allBut(.timer, .webhook) }
            if $0.flow.pool == nil { $1.starts = [] }
        }
        .rejectedElsewhere { $0.flow.pool == nil ? Reasons.jobs.priorityNeedsPool() : nil }
        .advisingTimers(Reasons.warnings.timersReserveNoSlot()),
        Field(
            "parameters",
            \.parameters,
            .parameters,
            help: """
                Named values that can be set when the job is started. Shell tasks get them as \
                variables, and templates as `{{parameters.NAME}}`.
                """,
            example: ["day": ["type": "date", "default": "2026-12-01"]]
        )
        .known(as: "params")
        .honored(by: .all, tasks: .allBut(.ping)),
    ]
}

extension Format<[String: RequiredOutcome]> {
    /// A job name, a map from job names to required outcomes, or a list of either.
    fileprivate static var predecessors: Self {
        let outcomes = Shape.map(of: .word(RequiredOutcome.allCases.map(\.rawValue)), count: .max)
        let entry = Shape.oneOf([.scalar(bytes: ObjectKey.nameBytes), outcomes])
        return Self(.oneOf([entry, .list(of: entry, count: .max)])) { value, location in
            var after: [String: RequiredOutcome] = [:]
            for item in value.array ?? [value] {
                // A name may parse as an integer or a Boolean; a fraction has lost its digits.
                let text = item.string ?? item.integer?.description ?? item.bool?.description
                let wanted =
                    item.object ?? [text ?? "": .string(RequiredOutcome.succeeded.rawValue)]
                for (name, word) in wanted.sorted(by: { $0.key < $1.key }) {
                    after[name] = word.string.flatMap(RequiredOutcome.init)
                    if !ObjectKey.isValid(name: name) {
                        let advice = "a job's name, a list, or {JOB: failed}"
                        location.reportInvalid(item, write: advice)
                    } else if after[name] == nil {
                        location.reportInvalid(word, write: "succeeded, failed or ended")
                    }
                }
            }
            return after
        } write: { after in
            guard after.values.allSatisfy({ $0 == .succeeded }) else {
                return .object(after.mapValues { .string($0.rawValue) })
            }
            return after.count == 1 ? .of(after.keys.first) : .of(after.keys.sorted())
        }
    }
}

extension Format<Sharding> {
    fileprivate static var sharding: Self {
        let words = Shape.phrase(
            forms: [Sharding.nodes.text, Sharding.executors.text, "{{after.JOB.NAME}}"],
            pattern: #"^ *(nodes|executors|\+?[0-9]+|\{\{ *after\..*\}\}) *$"#
        )
        let advice = #"1 to \#(Sharding.limit), nodes, or "{{after.JOB.NAME}}""#
        return Self(.oneOf([.integer(1...Sharding.limit), words]), advice: advice) { value in
            value.scalarText.flatMap { Sharding(text: $0.filter { $0 != " " }) }
        } write: {
            Int64($0.text).map(Value.integer) ?? .string($0.text)
        }
    }
}
