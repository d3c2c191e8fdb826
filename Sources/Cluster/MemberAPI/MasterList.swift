// The masters that a member names to its clients.

package import Gossip
package import JobList
internal import Membership

extension Replica {
    /// The `host:port` of at most eight masters among `members`, with the live ones listed first.
    ///
    /// Stopped masters are included, since a client keeps the list; removed ones are not.
    package nonisolated func masterAddresses(among members: [Member]) async -> [String] {
        var masters: [Member] = []
        for member in members where member.role == .master && !member.isHidden {
            if await !hasRemoved(member) { masters.append(member) }
        }
        return masters.sorted { ($0.state, $0.name) < ($1.state, $1.name) }.prefix(8)
            .map(\.httpAddress)
    }
}
