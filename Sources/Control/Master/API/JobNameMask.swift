// Hides other apps' jobs in the sentences that a caller who is limited to one app gets.

internal import API
internal import HTTPService
internal import JobIndex
internal import MemberAPI
internal import Messages
internal import Vocabulary

/// Replaces the names of the jobs that a caller does not see.
///
/// Lists leave those jobs out. But a sentence about an own job can name others, such as those
/// that hold a node's slots, and an incident's sentence is stored once for all its readers.
struct JobNameMask {
    private static let cover = "***"

    private let filter: AppFilter
    private var hidden: Set<String>

    /// Returns `nil` if the caller sees all jobs of the tenant.
    init?(_ master: MasterContext, for call: Call) async throws {
        guard call.filter.isLimited else { return nil }
        var names = try await master.openRuns(in: call.tenant).map(\.name.name)
        names += try await master.jobs(in: call.tenant, within: .all).map(\.key.name)
        filter = call.filter
        hidden = Set(names.filter { !call.filter.admits($0) })
    }

    /// Returns `problem` as the caller of `call` may read it.
    ///
    /// Names in the request stay, since hiding them would reveal that those jobs exist. The fixed
    /// words of a sentence stay too, even if a hidden job has one of them as its name.
    static func applied(
        to problem: Problem,
        _ master: MasterContext,
        for call: Call
    ) async throws -> Problem {
        let request = call.request
        let given =
            [String(decoding: request.body, as: UTF8.self)] + Array(call.captures.values)
            + request.query.map(\.value)
        let values = ([problem.reason] + problem.errors.map(\.reason)).flatMap(\.valueTexts)
        var names = Set(values.flatMap(words)).subtracting(given.flatMap(words))
        names = names.filter { !call.filter.admits(String($0)) }
        guard !names.isEmpty, var mask = try await Self(master, for: call) else { return problem }
        mask.hidden.formIntersection(names.map(String.init))
        return mask.applied(to: problem)
    }

    /// The parts of `text` that could be names.
    private static func words(in text: String) -> [Substring] {
        text.split { !$0.isASCII || !($0.isLetter || $0.isNumber || "._/-".contains($0)) }
            .map { $0.last == "." ? $0.dropLast() : $0 }
    }

    private func applied(to text: String) -> String {
        var (masked, position) = ("", text.startIndex)
        for word in Self.words(in: text) where hidden.contains(String(word)) {
            masked += text[position..<word.startIndex] + Self.cover
            position = word.endIndex
        }
        return masked + text[position...]
    }

    private func applied(to problem: Problem) -> Problem {
        Problem(
            problem.kind,
            problem.reason.mappingTexts(applied),
            hint: applied(to: problem.hint),
            errors: problem.errors.map {
                FieldError(pointer: $0.pointer, $0.reason.mappingTexts(applied))
            },
            extra: problem.extra
        )
    }

    /// The entry without other apps' jobs, and without the recipients of its alerts.
    func applied(to entry: CurrentIncidents.Entry) -> CurrentIncidents.Entry {
        var entry = entry
        entry.incident = entry.incident.withoutRecipients(mappingTexts: applied)
        entry.view.reason = entry.view.reason?.mappingTexts(applied)
        entry.view.summary = applied(to: entry.view.summary)
        entry.view.hint = applied(to: entry.view.hint)
        if entry.silence.map({ filter.covers($0.selector) }) == false {
            let subject = entry.silence?.subject.map { _ in entry.incident.topic.subject }
            entry.silence?.subject = subject
        }
        return entry
    }
}

extension AppFilter {
    /// Whether the incident is about the app, or about something on which every job depends.
    func isConcerned(by topic: Incident.Topic) -> Bool {
        switch topic.kind.subject {
        case .job, .channel: admits(topic.subject)
        case .app: admitsWorkers(of: topic.subject)
        case .member, .cluster: topic.kind != .valueMissing || !isLimited
        }
    }
}
