// Finds names that jobs call through a proxy, but that this node cannot resolve.

internal import API
internal import HTTPClient
internal import MemberAPI
internal import Membership
internal import Operations
internal import Runner
internal import Vocabulary

extension NodeContext {
    /// The most jobs that are read.
    private static let jobLimit = 5_000

    /// Warns if HTTP tasks are refused because only the proxy may be able to resolve their hosts.
    ///
    /// It asks the resolver, so it runs for `rota doctor` only, and not periodically.
    func checkProxiedNames() async -> [CheckResult] {
        let choice = settings.member.proxy.choice
        guard !choice.proxies.isEmpty,
            let rule = ifValid({ try AddressRule(settings.host.addresses) })
        else { return [] }
        let jobs: [ObjectRecord]
        do {
            jobs = try await replica.page(of: .job, in: nil, after: nil, limit: Self.jobLimit)
        } catch {
            return [.warn(.replica, error.problem.reason, fix: "rota doctor --local")]
        }
        let urls = jobs.flatMap { job -> [String] in
            guard case .http(let task)? = job.validJob?.spec.task else { return [] }
            return [task.url] + task.fallbacks
        }
        let hosts = choice.hostsToResolve(in: urls, under: rule)
        let unknown = await HTTPClient().unresolvable(among: hosts, within: .seconds(5))
        guard !unknown.isEmpty else { return [] }
        let reason = Reasons.checks.namesUnresolved(unknown)
        return [.warn(.proxy, reason, fix: Reasons.checks.allowProxyDNS())]
    }
}
