// Which cluster an alert comes from.

internal import Vocabulary

/// What the masters say of their cluster, in the tags that they gossip.
package struct AlertOrigin: Equatable, Sendable {
    private enum Tag: String {
        case cluster = "rota.cluster"
        case console = "rota.console"
    }

    /// Gossip has no room for a longer address.
    private static let consoleBytes = 200

    /// Empty if no master is known.
    package private(set) var cluster = ""
    /// The address of the console, without a slash at its end.
    private var console: String?

    package init() {}

    /// `name`: If it is left out, the host of `console`.
    package init(name: String?, console: String) {
        cluster =
            name
            ?? String(Channel.origin(of: console).split(separator: "://").last ?? "").cut(to: 200)
        self.console = console.utf8.count <= Self.consoleBytes ? console : nil
    }

    /// `nil` for a member that says nothing of it.
    package init?(tags: [String: String]) {
        guard let name = tags[Tag.cluster.rawValue] else { return nil }
        cluster = name
        console = tags[Tag.console.rawValue]
    }

    package var tags: [String: String] {
        [Tag.cluster.rawValue: cluster, Tag.console.rawValue: console].compactMapValues(\.self)
    }

    /// The page of the console for an open `incident`; job and run are for when it is over.
    func link(toOpen incident: Incident) -> String? {
        let job = incident.topic.job.map { "&job=\($0.name)" } ?? ""
        let run = incident[.run].map { "&run=\($0)" } ?? ""
        return link(to: "incident/\(incident.id)", of: incident.topic.tenant).map { $0 + job + run }
    }

    /// The page that says most about an `incident` which is over, or is only a run's end.
    func link(to incident: Incident) -> String? {
        let topic = incident.topic
        let page =
            if let run = incident[.run] { "run/\(run)" } else if topic.kind.isOfJob {
                "why/\(topic.subject)"
            } else { "" }
        return link(to: page, of: topic.tenant)
    }

    /// The page of the console with all that is wrong in `tenant`.
    func overview(of tenant: String) -> String? { link(to: "", of: tenant) }

    private func link(to page: String, of tenant: String) -> String? {
        console.map { "\($0)/#/\(page)?tenant=\(tenant)" }
    }
}
