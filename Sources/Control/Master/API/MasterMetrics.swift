internal import API
internal import HTTPService
internal import JobIndex
internal import JobList
internal import Gossip
internal import MemberAPI
internal import Vocabulary

/// The master's Prometheus metrics in the text format 0.0.4.
enum MasterMetrics {
    /// Renders the metrics, limited to the tenant of `call` unless the caller has a cluster role.
    ///
    /// `filter`, and a tenant that the request names, select the jobs of ``JobMetrics``.
    ///
    /// - Throws: If `filter` is invalid.
    static func text(
        of master: MasterContext,
        for call: Call,
        jobs filter: String
    ) async throws -> String {
        let tenant = call.principal.clusterRole == nil ? call.tenant : nil
        let app = call.filter.app ?? "*"
        let terms = try JobQuery(filter, at: master.clock.now)
        let owner = call.request.parameter("tenant") == nil ? tenant : call.tenant
        async let jobs = master.jobProbe.result(about: "\(owner ?? "*") \(app) \(filter)") {
            try await JobMetrics(master, matching: terms, in: owner, within: call.filter)
        }
        async let isStoreUp = master.storeProbe.isUp(master.store)
        let incidents = await master.incidentProbe.result(about: "\(tenant ?? "*") \(app)") {
            try await IncidentCounts(master, of: tenant, within: call.filter)
        }
        var page = MetricsPage()
        page.add(.buildInfo, 1, "master", rotaVersion)
        page.add(.revision, count: await master.replica.position().revision.sequence)
        let states = Dictionary(grouping: master.members) { $0.state.word }.mapValues(\.count)
        for (state, count) in states.sorted(by: { $0.key < $1.key }) {
            page.add(.members, count: count, state)
        }
        page.add(.storeUp, while: await isStoreUp)
        page.addFailures(of: master.monitor)
        incidents?.add(to: &page)
        await jobs?.add(to: &page)
        for (method, status, count) in master.requests.all() {
            page.add(.requests, count: count, "\(status)", method)
        }
        return page.text
    }
}
