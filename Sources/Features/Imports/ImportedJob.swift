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
        /// The job is imported without it, for this reason, and so is paused.
        case pausing(String)
        /// The job cannot be imported, for this reason.
        case refused(String)
    }

    /// What its own scheduler calls it.
    package let title: String
    package var name: String
    package var spec: Value = [:]
    /// Whether its own scheduler has it switched off.
    package var isPaused = false
    /// The image that it ran in, while it is to be paused for the loss; empty if it names none.
    package internal(set) var lostImage: String?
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
        return pauseReason.map { manifest.with(["pause": ["reason": .string($0)]]) } ?? manifest
    }

    /// Why it arrives paused; `nil` if it does not.
    package var pauseReason: String? {
        let loss = lostImage.map { image in
            "imported without its image\(image.isEmpty ? "" : " " + image); "
                + "resume it once its command can run on the nodes themselves"
        }
        let reasons = [isPaused ? "disabled" : nil, loss].compactMap(\.self)
        return reasons.isEmpty ? nil : reasons.joined(separator: ", and ")
    }

    /// Takes back the pause for its image: somebody has said that it runs without.
    package mutating func acceptLossOfImage() {
        lostImage = nil
        for case (let path, .pausing(let reason)) in fields { fields[path] = .left(reason) }
    }

    /// The nearest to `text` that a name may be; empty if nothing of it is left.
    package static func name(like text: String) -> String {
        let words = text.lowercased().split { !$0.isASCII || !($0.isLetter || $0.isNumber) }
        return ObjectKey.isValid(name: text)
            ? text : String(words.joined(separator: "-").prefix(80))
    }
}
