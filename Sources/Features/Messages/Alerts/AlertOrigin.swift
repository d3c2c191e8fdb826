internal import Vocabulary

/// The cluster's name and console URL, which masters advertise in their gossip tags.
package struct AlertOrigin: Equatable, Sendable {
    private static let clusterTag = "rota.cluster"
    private static let consoleTag = "rota.console"

    /// The maximum length of a console URL that fits in gossip.
    private static let consoleBytes = 200

    /// The cluster's name, or `nil` if no master is known.
    package private(set) var cluster: String?
    /// The console's URL, without a trailing slash.
    private var console: String?

    package init() {}

    /// Creates an origin whose `name` defaults to the host of `console`.
    package init(name: String?, console: String) {
        let host = String(Channel.origin(of: console).split(separator: "://").last ?? "")
        cluster = name ?? host.truncated(to: 200)
        self.console = console.utf8.count <= Self.consoleBytes ? console : nil
    }

    /// Reads a member's gossip tags, or returns `nil` if they name no cluster.
    package init?(tags: [String: String]) {
        guard let name = tags[Self.clusterTag] else { return nil }
        cluster = name
        console = tags[Self.consoleTag]
    }

    package var tags: [String: String] {
        [Self.clusterTag: cluster, Self.consoleTag: console].compactMapValues(\.self)
    }

    /// The console URL of an open `incident`, with its job and run as a fallback once it closes.
    func link(toOpen incident: Incident) -> String? {
        let job = incident.topic.job.map { "&job=\($0.name)" } ?? ""
        let run = incident[.run].map { "&run=\($0)" } ?? timeParameter(of: incident)
        return link(to: "incident/\(incident.id)", of: incident.topic.tenant).map { $0 + job + run }
    }

    /// The most useful console URL for a closed `incident`, or for a notice of a finished run.
    func link(to incident: Incident) -> String? {
        let topic = incident.topic
        if let run = incident[.run] { return link(to: "run/\(run)", of: topic.tenant) }
        if topic.kind.isOfJob, incident[.instant] != nil {
            let page = link(to: "job/\(topic.subject)", of: topic.tenant)
            return page.map { $0 + timeParameter(of: incident) }
        }
        return link(to: topic.kind.isOfJob ? "why/\(topic.subject)" : "", of: topic.tenant)
    }

    /// The URL of the console page that lists all problems in `tenant`.
    func overview(of tenant: String) -> String? { link(to: "", of: tenant) }

    private func timeParameter(of incident: Incident) -> String {
        incident[.instant].map { "&at=\($0)" } ?? ""
    }

    private func link(to page: String, of tenant: String) -> String? {
        console.map { "\($0)/#/\(page)?tenant=\(tenant)" }
    }
}
