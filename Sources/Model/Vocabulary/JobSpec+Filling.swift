// What the templates of one run come to together.

extension JobSpec {
    /// Refuses a run whose templates, filled with `values`, exceed their limit together.
    ///
    /// A template that cannot be read, or lacks a value, is left for its task to report. The texts
    /// of messages are bounded where they are filled, together with their rows and recipients.
    ///
    /// - Complexity: O(bytes of the templates + the limit) if all have their values.
    package func checkFilledSize(with values: [String: String]) throws(TaskTemplate.Flaw) {
        // A node holds the payloads of many runs, and sends up to a thousand in one answer.
        let limit = task.app == nil ? TaskTemplate.byteLimit : WorkerTask.filledPayloadBytes
        var budget = ByteBudget(limit)
        for text in taskTemplates {
            let room = budget.remaining
            do throws(TaskTemplate.Flaw) {
                let filled = try TaskTemplate(text).filled(with: values, limit: room)
                if budget.spend(filled.utf8.count) { continue }
            } catch {
                guard error == .exceeding(room) else { continue }
            }
            throw .exceeding(limit)
        }
    }

    /// Every text that is filled before the task starts.
    private var taskTemplates: [String] {
        switch task {
        case .shell, .container, .pod: Array(environmentTemplates.values)
        case .http(let task): task.templates
        case .sql(let task): task.templates
        case .message(let task): task.query?.templates ?? []
        case .worker(let task): task.payload.allTexts.filter(namesInput)
        case .executor(let task): [task.param].filter(\.namesInput)
        case .approval, .ping: []
        }
    }
}

extension TaskTemplate {
    /// The most bytes of one filled template, and of all templates of a run together.
    package static let byteLimit = 4 << 20
}

extension TaskTemplate.Flaw {
    /// That filling would make more than `limit` bytes.
    package static func exceeding(_ limit: Int) -> Self {
        Self(
            detail: "the filled templates would have more than \(SizeText.format(limit)); "
                + "name long values less often, or shorten them"
        )
    }
}

extension WorkerTask {
    /// The most bytes of those texts of a payload that name inputs, once they are filled.
    package static let filledPayloadBytes = 256 << 10
}

extension HTTPTask {
    fileprivate var templates: [String] {
        let texts = [url, body ?? ""] + headers.values
        switch credentials {
        case .basic(let user, let password)?: return texts + [user, password]
        case .bearer(let token)?: return texts + [token]
        case nil: return texts
        }
    }
}

extension SQLTask {
    fileprivate var templates: [String] {
        ([connection, password] + parameters).compactMap(\.self)
    }
}
