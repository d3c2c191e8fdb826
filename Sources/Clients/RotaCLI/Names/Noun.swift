internal import API
package import CommandTable
package import Manifests
internal import Messages
internal import Vocabulary

/// A resource type whose names are completed, accepted in `-o name` form, and suggested for typos.
///
/// The cases are the nouns of commands such as `rota node list`. The output format `-o name` prints
/// a resource as `noun/name`, as in `job/report`.
package enum Noun: Hashable, Sendable {
    case object(ManifestKind)
    /// A run by its id, or by the name of its job.
    case runOrJob(RunChoice)
    case node, key, worker, host, app, message, incident, silence, tenant, user, token, context
    case backfill, window, joinToken

    static let job = Self.object(.job)
    static let run = Self.runOrJob(.newest)

    private static let all: [Self] =
        ManifestKind.allCases.map(object) + RunChoice.allCases.map(runOrJob) + [
            .node, .key, .worker, .host, .app, .message, .incident, .silence, .tenant, .user,
            .token, .context, .backfill, .window, .joinToken,
        ]
    /// The number of recent items fetched for numerous kinds, such as runs and messages.
    private static let recentLimit = 50

    package init?(_ source: ValueSource) {
        guard let noun = Self.all.first(where: { $0.source == source }) else { return nil }
        self = noun
    }

    /// The noun as spelled in commands and titles.
    package var word: String {
        switch self {
        case .object(let kind): kind.rawValue
        case .runOrJob: "run"
        case .joinToken: "join-token"
        default: "\(self)"
        }
    }

    /// The value source that marks an argument or option as a name of this kind.
    package var source: ValueSource {
        guard case .runOrJob(let choice) = self else { return .names(of: word) }
        return .names(of: "\(choice) \(word)")
    }

    /// Returns an argument such as `JOB`, which takes names of this kind.
    func argument(_ summary: String, count: Argument.Count = .one) -> Argument {
        Argument(word.uppercased(), summary, count: count, from: source)
    }

    /// Returns an option such as `--job JOB`, which takes a name of this kind.
    func option(_ summary: String) -> Option {
        .text(word, word.uppercased(), summary, from: source)
    }

    /// Returns an option such as `--pool NAME`, which takes a name of this kind.
    func nameOption(_ summary: String) -> Option { .text(word, "NAME", summary, from: source) }

    func repeatedOption(_ summary: String) -> Option {
        .repeated(word, word.uppercased(), summary, from: source)
    }

    /// The prefixes that `-o name` may print before such a name.
    var prefixes: [String] {
        switch self {
        case .runOrJob: [word, WaitingStarts.word, Self.job.word]
        case .incident: [word, Self.job.word]
        case .host: [Self.worker.word]
        default: [word]
        }
    }

    /// Returns the names that `text` may mean: itself, and `report` if it is `job/report`.
    static func possibleNames(of text: String) -> [String] {
        guard let noun = all.first(where: { text.hasPrefix($0.word + "/") }) else { return [text] }
        return [text, String(text.dropFirst(noun.word.count + 1))].filter { !$0.isEmpty }
    }

    /// Whether users choose the names of this kind, rather than Rota generating them.
    ///
    /// Such a name may itself begin with one of ``prefixes``, like a job named `job/cleanup`.
    var hasChosenNames: Bool {
        switch self {
        case .object, .node, .app, .tenant, .user, .context: true
        default: false
        }
    }

    var listCommand: String {
        switch self {
        case .key, .joinToken: "rota cluster \(word) list"
        case .host, .app: Self.worker.listCommand
        default: "rota \(word) list"
        }
    }

    func missing(_ name: String) -> Failure { notFound("There is no \(word) \(name.quoted)") }

    /// Returns the not-found error `what`, which suggests listing the objects of this kind.
    func notFound(_ what: String) -> Failure { Failure(.notFound, what, next: listCommand) }

    /// Returns the names of this kind with short summaries; jobs must also contain `text`.
    func names(
        with text: String,
        limit: Int = .max,
        _ session: Session
    ) async throws(Failure) -> [CompletionWord] {
        let api = session.api
        func names<Item, More>(
            _ request: EndpointRequest<Listing<Item, More>>,
            atMost count: Int? = nil,
            _ name: (Item) -> (String, String)
        ) async throws(Failure) -> [CompletionWord] {
            let items = try await api.list(request, limit: count ?? limit)
            return items.map { name($0.content) }.map(CompletionWord.init)
        }
        switch self {
        case .object(.job):
            let alike = Endpoints.jobs(query: JobsQuery(containing: text))
            return try await names(alike) { ($0.head.name, $0.status.scheduleText) }
        case .object(let kind):
            let all = Endpoints.objects(of: kind).list()
            return try await names(all) { ($0.head.name, $0.purpose) }
        case .runOrJob(let choice):
            let runs = try await names(choice.runs(of: nil), atMost: Self.recentLimit) { run in
                (run.id.text, "\(run.job) \(run.state.text)")
            }
            return try await runs + Self.job.names(with: text, limit: limit, session)
        case .node: return try await names(Endpoints.nodes()) { ($0.name.text, $0.state.text) }
        case .key:
            let keys = try await api.get(Endpoints.keys()).items
            return keys.map { CompletionWord("\($0.head.id)", $0.head.state.text) }
        case .worker: return try await names(Endpoints.workers()) { ($0.name, $0.app) }
        case .app: return try await names(Endpoints.workers()) { ($0.app, "") }
        case .host:
            // A worker's name is HOST/PROCESS/…; an executor's address serves as its host.
            return try await names(Endpoints.workers()) { worker in
                let host = String(worker.name.prefix { $0 != "/" })
                return (worker.kind == .worker ? host : worker.name, worker.app)
            }
        case .message:
            return try await names(Endpoints.messages(), atMost: Self.recentLimit) {
                ($0.id, $0.title)
            }
        case .incident:
            return try await api.list(Endpoints.incidents(), limit: limit).flatMap { incident in
                [incident.id, incident.subject].map {
                    CompletionWord($0, "\(incident.subject) \(incident.kind.text)")
                }
            }
        case .silence: return try await names(Endpoints.silences()) { ($0.id, $0.subject ?? "") }
        case .backfill:
            let backfills = try await api.get(Endpoints.backfills()).items
            return backfills.map { CompletionWord($0.id, "\($0.job) \($0.state.text)") }
        case .window: return try await names(Endpoints.windows()) { ($0.id, $0.plan.reason) }
        case .tenant: return try await names(Endpoints.tenants()) { ($0.name, "") }
        case .user: return try await names(Endpoints.users()) { ($0.name, $0.mail ?? "") }
        case .token: return try await names(Endpoints.tokens()) { ($0.id, $0.name ?? "") }
        case .joinToken: return try await names(Endpoints.joinTokens()) { ($0.name, "") }
        case .context: return try Contexts.names(in: session.system)
        }
    }
}
