// What the templates of one run come to together.

extension JobSpec {
    /// Refuses a run whose templates, filled with `values`, exceed their limit together.
    ///
    /// A template that cannot be read, or lacks a value, is left for its task to report. The texts
    /// of messages are bounded where they are filled, together with their rows and recipients.
    ///
    /// - Complexity: O(bytes of the templates + the limit) if all have their values.
    package func checkFilledSize(with values: [String: String]) throws(TaskTemplate.ValidationError)
    {
        // A node holds the payloads of many runs, and sends up to a thousand in one answer.
        let limit = task.app == nil ? TaskTemplate.byteLimit : WorkerTask.filledPayloadBytes
        var budget = ByteBudget(limit)
        for template in taskTemplates {
            let room = budget.remaining
            do throws(TaskTemplate.ValidationError) {
                let filled = try template.filled(with: values, limit: room)
                if budget.spend(filled.utf8.count) { continue }
            } catch {
                guard error == .exceeding(room) else { continue }
            }
            throw .exceeding(limit)
        }
    }
}

extension TaskTemplate {
    /// The most bytes of one filled template, and of all templates of a run together.
    package static let byteLimit = 4 << 20
}

extension TaskTemplate.ValidationError {
    /// That filling would make more than `limit` bytes.
    package static func exceeding(_ limit: Int) -> Self {
        Self(
            detail: "the filled templates would have more than \(SizeText.format(limit)); "
                + "name long values less often, or shorten them"
        )
    }
}

extension WorkerTask {
    /// The most bytes of those texts of a payload that are templates, once they are filled.
    package static let filledPayloadBytes = 256 << 10
}
