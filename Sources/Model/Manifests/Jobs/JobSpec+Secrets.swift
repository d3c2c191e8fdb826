// The secrets of a job: their names and where nodes find them, never their values.

internal import Fields
internal import Messages
internal import Vocabulary

extension Format<[String: SecretReference]> {
    /// Secret references by variable name; a name must not also be in the task's `environment`.
    static func secrets(besides environment: [String: String]) -> Self {
        let texts = Format<[String: String]>.map(
            of: .looseText(bytes: Limits.pathBytes).checked { text, location in
                if SecretReference(text: text) == nil {
                    location.report(Reasons.messages.secretReferenceInvalid())
                }
            },
            count: Limits.secrets
        ) { name, _ in
            ShellTask.validationError(ofVariable: name)
                ?? environment[name].map { _ in
                    "\(name) is both a secret and an environment variable; write one of the two"
                }
        }
        let path = Shape.phrase(forms: ["secret:NAME", "file:PATH"], pattern: "^(secret:|file:/)")
        return texts.described(as: .map(of: path, count: Limits.secrets)).mapped { texts in
            texts.compactMapValues(SecretReference.init(text:))
        } back: {
            $0.mapValues(\.text)
        }
    }
}

extension JobSpec {
    /// Reports secrets that the task uses but the job does not declare.
    static func checkSecrets(_ spec: Self, _ members: MappingMembers<Self>) {
        // A secret with an invalid reference is missing from `spec`, but is still declared.
        for name in spec.task.secrets.sorted()
        where spec.secrets[name] == nil && members[\.secrets]?[name] == nil {
            members.report(\.secrets, Reasons.jobs.secretUndeclared(name, name.lowercased()))
        }
    }
}

extension TaskSpec {
    /// The secrets that the task's templates ask for.
    fileprivate var secrets: Set<String> {
        var texts = credentialTemplates + (sqlTask?.parameters ?? [])
        if let httpTask { texts += Array(httpTask.headers.values) + [httpTask.body, httpTask.url] }
        return texts.reduce(into: []) { names, text in
            names.formUnion(ifValid { try TaskTemplate(text ?? "") }?.secrets ?? [])
        }
    }
}
