// A job of another scheduler, as a job of Rota.

package import Vocabulary

/// What a foreign job has become, with an account of every field that says something.
package struct ImportedJob: Equatable, Sendable {
    /// What has become of one field.
    package enum Fate: Equatable, Sendable {
        /// It went into this field of the manifest.
        case taken(String)
        /// The job is imported without it, for this reason.
        case left(String)
        /// The job cannot be imported, for this reason.
        case refused(String)
    }

    /// What its own scheduler calls it.
    package let title: String
    package var name: String
    package var spec: Value = [:]
    package var isPaused = false
    /// By path, as in `spec.jobTemplate.spec.backoffLimit`; a path stands for all below it.
    package var fields: [String: Fate] = [:]

    /// Why it cannot be imported, with the field; `nil` if it can.
    package var refusal: String? {
        let reasons = fields.compactMap { path, fate -> String? in
            if case .refused(let why) = fate { "\(path): \(why)" } else { nil }
        }
        return reasons.isEmpty ? nil : reasons.sorted().joined(separator: "; ")
    }

    /// As `rota apply` takes it.
    package var manifest: Value {
        let manifest: Value = ["kind": "job", "name": .string(name), "spec": spec]
        return isPaused ? manifest.with(["pause": ["reason": "disabled"]]) : manifest
    }

    /// The nearest to `text` that a name may be; empty if nothing of it is left.
    package static func name(like text: String) -> String {
        let words = text.lowercased().split { !$0.isASCII || !($0.isLetter || $0.isNumber) }
        return ObjectKey.isValid(name: text)
            ? text : String(words.joined(separator: "-").prefix(80))
    }
}
