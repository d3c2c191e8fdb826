package import Fields
internal import Messages
internal import Vocabulary

/// The spec of a password or key that the cluster stores for a tenant.
package struct SecretSpec: Equatable, Sendable {
    /// The maximum size of a value in bytes, the same as for a secret's file on a node.
    package static let valueBytes = 65_536

    package var description = ""
    /// The plaintext, present only on input; it is encrypted and never stored in the spec.
    package var value: String?

    package init() {}
}

extension SecretSpec: Document {
    package static let blank = Self()

    package static let table = FieldTable<Self>([
        Field(
            "description",
            \.description,
            .shortText,
            help: "What the secret is for, and who can issue a new one.",
            example: "The warehouse's database."
        ),
        Field(
            "value",
            \.value,
            .secretText(bytes: valueBytes).checked { value, location in
                if value.isEmpty { location.report(Reasons.jobs.secretValueEmpty()) }
            },
            [.secret],
            help: """
                The value, stored encrypted and never shown. If omitted, the current value is kept.
                """,
            example: "correct horse"
        ),
    ])
}

extension SecretSpec: ObjectSpec {
    static func encryptedFields(in spec: Value) -> [String] { [name(of: \.value)] }
}
