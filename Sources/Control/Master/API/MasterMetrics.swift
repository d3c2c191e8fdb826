// A master in numbers, for Prometheus.

internal import JobList
internal import Membership
internal import Gossip
internal import MemberAPI
internal import Vocabulary

/// The master's metrics in the text format 0.0.4.
enum MasterMetrics {
    static func text(of master: MasterParts) async -> String {
        var page = MetricsPage()
        page.add(.buildInfo, 1, "master", rotaVersion)
        page.add(.revision, count: await master.replica.position().revision.sequence)
        var states: [String: Int] = [:]
        for member in master.gossip.members { states["\(member.state)", default: 0] += 1 }
        for (state, count) in states.sorted(by: { $0.key < $1.key }) {
            page.add(.members, count: count, state)
        }
        for (method, status, count) in master.requests.all() {
            page.add(.requests, count: count, "\(status)", method)
        }
        return page.text
    }
}
