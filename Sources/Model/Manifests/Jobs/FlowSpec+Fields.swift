// The job fields for dependencies, shards, pools and parameters.

package import Fields
package import Vocabulary

extension FlowSpec: Document {
    package static let blank = Self()

    package static let table = FieldTable<Self>(rows.map(\.field))

    static let rows: [ScopedField<Self>] = [
        Field(
            "after",
            \.after,
            .predecessors,
            [.declarableByCode],
            help: """
                The jobs that must have succeeded first: a name, or a list. `{JOB: failed}` and \
                `{JOB: ended}` wait for other ends.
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
            [.declarableByCode],
            help: "How long an instant of the job's own schedule waits for the jobs in `after`."
        )
        .honored(by: [.schedule], tasks: .allBut(.ping))
        .adjusted("Only with `after`.") { if $0.flow.after.isEmpty { $1.starts = [] } }
        .rejectedElsewhere { _ in Reasons.jobs.withinNotApplicable() },
        Field(
            "serial",
            \.isSerial,
            .flag,
            [.declarableByCode],
            help: "Of a chain's first job: the whole chain works on one instant at a time.",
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
            [.declarableByCode],
            help: "How long after the end of a run the next one starts at the earliest.",
            example: "10m"
        )
        .known(as: "fixed_delay")
        .honored(by: [.schedule], tasks: .allBut(.ping))
        .adjusted("Only without `after`, and with the `overlap` `forbid` or `queue`.") {
            if !$0.canCoolDown { $1.starts = [] }
        }
        .rejectedElsewhere {
            $0.canCoolDown ? Reasons.jobs.needsSchedule() : Reasons.jobs.cooldownNotApplicable()
        },
        Field(
            "outage_grace",
            \.outageGrace,
            .duration(in: .zero...outageGraceLimit),
            [.declarableByCode],
            help: """
                How long a task goes on in any case while its node cannot reach the store. If its \
                node dies, the run is taken over later by as much.
                """,
            example: "5m"
        )
        .honored(by: .all, tasks: .allBut(.approval, .ping)),
        Field(
            "shards",
            \.shards,
            .sharding,
            [.declarableByCode],
            help: """
                Into how many parts each instant is divided: a number, one for each of the `nodes` \
                or `executors`, or as many as a result says.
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
            [.declarableByCode],
            help: "The pool in which each of its runs needs a place.",
            example: "warehouse"
        )
        .honored(by: .all, tasks: .all),
        Field(
            "priority",
            \.priority,
            .integer(in: -1_000...1_000),
            [.declarableByCode],
            help: "Of the runs that wait for a pool, the higher goes first."
        )
        .honored(by: .all, tasks: .all)
        .adjusted("Only with `pool`. No place is kept free for a timer with a priority above 0.") {
            if $0.flow.priority > 0 { $1.starts = .allBut(.timer, .webhook) }
            if $0.flow.pool == nil { $1.starts = [] }
        }
        .rejectedElsewhere { $0.flow.pool == nil ? Reasons.jobs.priorityNeedsPool() : nil }
        .advisingTimers(Reasons.warnings.timersReserveNoSlot()),
        Field(
            "parameters",
            \.parameters,
            .parameters,
            [.declarableByCode],
            help: """
                Values that a start can give, by name. Shell tasks get them as variables, and \
                templates as `{{parameters.NAME}}`.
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
        let entry = Shape.oneOf([.scalar(bytes: 127), outcomes])
        return Self(.oneOf([entry, .list(of: entry, count: .max)])) { value, location in
            var after: [String: RequiredOutcome] = [:]
            for item in value.array ?? [value] {
                // `2024` is a valid name too. A fraction is not accepted, as its original digits
                // are lost.
                let text =
                    item.string ?? item.integer.map(String.init) ?? item.bool.map(String.init)
                let wanted =
                    item.object ?? [text ?? "": .string(RequiredOutcome.succeeded.rawValue)]
                for (name, word) in wanted.sorted(by: { $0.key < $1.key }) {
                    after[name] = word.string.flatMap(RequiredOutcome.init)
                    if !ObjectKey.isValid(name: name) {
                        location.reportInvalid(
                            item,
                            write: "a job's name, a list, or {JOB: failed}"
                        )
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
        return Self(.oneOf([.integer(1...Sharding.limit), words])) { value, location in
            let sharding = value.scalarText.flatMap { Sharding(text: $0.filter { $0 != " " }) }
            if sharding == nil {
                location.reportInvalid(
                    value,
                    write: #"1 to \#(Sharding.limit), nodes, or "{{after.JOB.NAME}}""#
                )
            }
            return sharding
        } write: {
            Int64($0.text).map(Value.integer) ?? .string($0.text)
        }
    }
}
