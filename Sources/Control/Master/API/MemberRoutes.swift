// Routes that show each member's state in gossip, and its problems.

internal import API
internal import Fields
internal import HTTPClient
internal import Documents
internal import Gossip
internal import LockLease
internal import MemberAPI
internal import Membership
internal import Platform
internal import Vocabulary

/// Lists the members as this master sees them, and as each member sees the others (its viewpoint).
struct MemberRoutes: RouteGroup {
    /// The JSON size of one member's state in a viewpoint, excluding the member's name.
    private static let stateBytes = "\"\":\"suspect\",".utf8.count

    let master: MasterContext

    var routes: [Route] {
        Route(Endpoints.members, .role(.reader)) { request in
            let snapshot = await MemberSnapshot(master)
            // The state from gossip is needed most while the store is unavailable.
            let gossiped = await master.listedMembers()
            let stored = await ifAvailable {
                try await (
                    members: master.allMembers(), sessions: master.store.sessionsCountingTimers()
                )
            }
            let members = snapshot.views(
                of: stored?.members ?? gossiped,
                sessions: stored?.sessions ?? [],
                showing: TagFilter(for: request.call.principal)
            )
            var observer = ObserverView()
            observer.name = master.name
            observer.cluster = snapshot.ring.clusterFingerprint
            observer.revision = snapshot.head.revision
            observer.zoneData = ZoneInfoFiles.version
            observer.activeKey = Int(snapshot.ring.used.rawValue)
            observer.clockOffsetMilliseconds = await master.gossip.clockOffset?.milliseconds
            observer.limits.skewedMilliseconds = MemberSnapshot.clockWarning.milliseconds
            observer.limits.outMilliseconds = MemberSnapshot.clockLimit.milliseconds
            observer.incidentCount = members.reduce(0) { $0 + $1.incidents.count }
            return Listing(request.query.page(of: members), more: observer)
        }
        Route(Endpoints.viewpoints, .role(.reader)) { request in
            let members = await master.listedMembers().filter(\.isPresent)
            // Each response lists every member, so query no more members than fit on a page.
            let bytesOfEach = members.reduce(1) { $0 + $1.name.text.utf8.count + Self.stateBytes }
            var page = request.query
            page.limit = min(page.limit ?? PageLimits.items, max(1, PageLimits.bytes / bytesOfEach))
            let queried = page.slice(of: members, by: \.name.text)
            let replies = await master.client.fetchAll(
                queried.items,
                MemberRoute.path,
                within: .seconds(2)
            )
            return queried.listing(
                of: queried.items.map { member in
                    let response = ifSuccessful {
                        try JSON.parse(replies[member.name]?.get().body ?? [])
                    }
                    var view = ViewpointView(lenient: response ?? .null)
                    view.name = member.name
                    return view
                }
            )
        }
    }
}

extension PageQuery {
    /// The requested page of `members`, which must be sorted by name.
    ///
    /// Without `limit`, only the size limit applies, since older clients expect one page.
    func page(of members: [MemberView]) -> ListPage<Encoded<MemberView>> {
        var page = ListPage<Encoded<MemberView>>(limit: limit ?? .max)
        for member in members where member.name.text > (cursor ?? "") {
            guard page.add(member, cursor: member.name.text) else { break }
        }
        return page
    }
}
