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
            if let validationError = ShellTask.validationError(ofVariable: name) {
                return validationError
            }
            guard environment[name] != nil else { return nil }
            return "the environment sets \(name) as well; write one of the two"
        }
        let path = Shape.phrase(forms: ["secret:NAME", "file:PATH"], pattern: "^(secret:|file:/)")
        return texts.described(as: .map(of: path, count: Limits.secrets)).converted { texts, _ in
            texts.compactMapValues(SecretReference.init(text:))
        } back: {
            $0.mapValues(\.text)
        }
    }
}

extension JobSpec {
    /// Reports secrets that the task uses but the job does not declare.
    static func checkSecrets(_ spec: Self, _ members: MappingMembers<Self>) {
        for name in spec.task.secrets.sorted()
        where spec.secrets[name] == nil && members[\.secrets]?[name] == nil {
            members.report(
                \.secrets,
                Reasons.jobs.secretUndeclared(name, name.lowercased())
            )
        }
    }
}

extension TaskSpec {
    /// The secrets that the task's templates ask for.
    fileprivate var secrets: Set<String> {
        let texts: [String?]
        switch self {
        case .shell, .container, .pod, .approval, .worker, .executor, .ping: texts = []
        case .message(let task): return task.query.map { Self.sql($0).secrets } ?? []
        case .http(let task):
            var credentials: [String] = []
            switch task.credentials {
            case .basic(let user, let password)?: credentials = [user, password]
            case .bearer(let token)?: credentials = [token]
            case nil: break
            }
            texts = Array(task.headers.values) + [task.body] + credentials
        case .sql(let task): texts = [task.connection, task.password] + task.parameters
        }
        return texts.reduce(into: []) { names, text in
            names.formUnion(ifValid { try TaskTemplate(text ?? "") }?.secrets ?? [])
        }
    }
}
