// The API representation of a reason.

package import Fields
package import Vocabulary

/// An explanation: a code and values for programs, and a sentence for people.
package struct ReasonView: PayloadStruct {
    package var code = ""
    package var values: [String: Value] = [:]
    package var text = ""

    package static let table = FieldTable<Self>([
        .reasonCode(\.code),
        .reasonValues(\.values),
        .always("text", \.text, "The message in English.", as: "node web1 was lost"),
    ])
}

extension Reason: WireValue {
    package static var wireFormat: Format<Self> {
        ReasonView.format.converted { view, _ in
            Reason(code: view.code, values: view.values, text: view.text)
        } back: { reason in
            ReasonView(code: reason.code, values: reason.values, text: reason.text)
        }
    }
}

extension Field where Owner: Payload {
    static func reasonCode(_ path: Path<String>) -> Self {
        .always("code", path, "The reason code, as listed in the reference.", as: "node-lost")
    }

    static func reasonValues(_ path: Path<[String: Value]>) -> Self {
        .always("values", path, "The values of the message's placeholders.", as: ["node": "web1"])
    }

    /// The field that gives the sentence in the field `name` as a structured reason.
    static func coded(_ name: String, _ path: Path<Reason?>) -> Self {
        .optional(
            "\(name)_coded",
            path,
            "The message in `\(name)` as a machine-readable reason code with values, if available."
        )
    }

    /// The field that gives the sentences in the field `name` as a list of structured reasons.
    static func coded(_ name: String, _ path: Path<[Reason]>) -> Self {
        .defaulted(
            "\(name)_coded",
            path,
            "The messages in `\(name)` as machine-readable reason codes with values."
        )
    }
}
