// The description of a run that is offered to a worker application.

internal import Documents
internal import LockLease
internal import Platform
package import Vocabulary

extension RunOrder {
    /// A key shared by all attempts of a run, and distinct for each shard and each use of a timer.
    var idempotencyKey: String {
        let key = grant.key
        var text = ""
        text.reserveCapacity(128)
        text += key.job.text
        func add(_ part: String) {
            text += "/"
            text += part
        }
        add(key.scheduledTime.description)
        if key.shard != .whole { add(key.shard.description) }
        if let timer = grant.cause.timer {
            add("timer")
            add(TaskTemplate.escapedForURL(timer.text))
        }
        if let round = grant.inputs[InputName.round] { add(round) }
        return text
    }

    /// How many more attempts the job's `retries` allow after a failure of this one.
    var retriesLeft: Int {
        spec.retries.remaining(after: grant.key.attempt - 1 - grant.freeAttempts)
    }

    /// The payload of the run's timer, if it has one.
    var payload: String? { timerKey == nil ? nil : grant.inputs[InputName.payload] }

    /// The key of the run's timer, or of the delivery that has started its chain.
    var timerKey: String? { grant.cause.timer?.text ?? grant.inputs[InputName.delivery] }

    /// The offer returned to a poll; `nil` if this is not a worker task or its templates fail.
    package var offer: Value? {
        guard case .worker(let task) = spec.task else { return nil }
        // If the job has its own payload, that includes the timer's through a template.
        let timerPayload = task.payload == .null ? payload : nil
        let values = TaskVariables.values(for: self, secrets: [:])
        guard ifValid({ try spec.checkFilledSize(with: values) }) != nil,
            let payload = timerPayload.map({ JSON.portable($0) ?? .string($0) })
                ?? ifValid({ try filling(task.payload, with: values) })
        else { return nil }
        let key = grant.key
        let scheduledTime = key.scheduledTime.description
        var offer: [String: Value] = [
            "run": .string(grant.run.text), "fence": .integer(grant.fence.rawValue),
            "job": .string(name.name), "handler": .string(task.handler),
            "instant": .string(scheduledTime), "attempt": .of(key.attempt),
            "shard": .string(key.shard.description), "payload": payload,
            "key": .string(idempotencyKey), "retries_left": .of(retriesLeft),
            "guard": GuardRow(self).primaryKey,
        ]
        if timerPayload != nil || payload != .null {
            let text = timerPayload ?? String(decoding: JSON.bytes(payload), as: UTF8.self)
            offer["payload_text"] = .string(text)
        }
        offer["local_time"] = localTime.map { .string($0.rfc3339) }
        offer["time_zone"] = localTime.map { .string($0.zone) }
        offer["traceparent"] = .string(grant.trace.traceparent)
        offer["timer"] = timerKey.map(Value.string)
        if task.exitsIfUnresponsive { offer["deaf"] = "exit" }
        return .object(offer)
    }

    /// Returns `value` with the known template variables in its strings filled in.
    func filling(_ value: Value) throws(SpawnError) -> Value {
        try filling(value, with: TaskVariables.values(for: self, secrets: [:]))
    }

    private func filling(_ value: Value, with values: [String: String]) throws(SpawnError) -> Value
    {
        func fill(_ part: Value) throws(SpawnError) -> Value { try filling(part, with: values) }
        switch value {
        case .string(let text):
            guard let template = spec.template(inData: text) else { return value }
            return .string(try SpawnError.forbidding { try template.filled(with: values) })
        case .array(let items): return .array(try items.map(fill))
        case .object(var members):
            for (name, member) in members { members[name] = try fill(member) }
            return .object(members)
        default: return value
        }
    }
}
