// The limit on the total size of a run's templates once their `{{…}}` placeholders are filled in.

extension JobSpec {
    /// Refuses a run whose templates, filled with `values`, exceed their limit together.
    ///
    /// A template that cannot be read, or lacks a value, is left for its task to report. The texts
    /// of messages are bounded where they are filled, together with their rows and recipients.
    ///
    /// A caller that already has the job's ``taskTemplates`` passes them as `templates`.
    ///
    /// - Complexity: O(bytes of the templates + the limit) if all have their values.
    package func checkFilledSize(
        of templates: [TaskTemplate]? = nil,
        with values: [String: String]
    ) throws(ValidationError) {
        // A node holds the payloads of many runs, and sends up to a thousand in one response.
        var limit = task.app == nil ? TaskTemplate.byteLimit : WorkerTask.filledPayloadBytes
        // A large webhook body must fit once, also with its quotes escaped.
        if task.app != nil, let size = values[InputName.payload]?.utf8.count,
            size > TimerData.byteLimit
        {
            limit += 2 * size
        }
        var budget = ByteBudget(limit)
        for template in templates ?? taskTemplates {
            let remaining = budget.remaining
            do throws(ValidationError) {
                let filled = try template.filled(with: values, limit: remaining)
                if budget.spend(filled.utf8.count) { continue }
            } catch {
                guard error == .exceeding(remaining) else { continue }
            }
            throw .exceeding(limit)  // This template does not fit in the remaining bytes.
        }
    }
}

extension TaskTemplate {
    /// The size limit in bytes for one filled template, and for all templates of a run together.
    package static let byteLimit = 4 << 20
}

extension ValidationError {
    /// The error for templates that would exceed `limit` bytes when filled.
    package static func exceeding(_ limit: Int) -> Self {
        Self(
            detail:
                "the expanded templates would exceed \(SizeText.format(limit)); use long values "
                + "less often, or shorten them"
        )
    }
}

extension WorkerTask {
    /// The size limit in bytes for a payload's templates after they are filled.
    package static let filledPayloadBytes = 256 << 10
}
