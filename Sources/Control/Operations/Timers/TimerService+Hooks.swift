// Turns a signed webhook request into a timer, a one-off start of the job that is due at once.

package import LockLease
package import Vocabulary

extension TimerService {
    /// Commits the timer for `delivery`, or returns `nil` if the hook filters it out.
    ///
    /// - Throws: If the job is missing or has no hook, with the same error for both; if the
    ///   signature is wrong or too old; if the request lacks a value that the hook reads.
    package func deliver(
        _ delivery: HookDelivery,
        to address: ObjectKey
    ) async throws(Problem) -> TimerResponse? {
        let job = try await timerBatcher.formerNames.presentKey(of: address, editor)
        var source: RefusedRequests.Source?
        func report(_ problem: Problem, from source: RefusedRequests.Source) {
            rejections.recordRefusal(problem, from: source, for: job.name, in: job.tenant)
        }
        do throws(Problem) {
            let response = try await changeTimers(of: job) { spec in
                guard let hook = spec.hook else { throw Problems.timers.noSuchHook() }
                source = .unverifiedWebhook
                guard let secret = try await editor.secret(hook.secret, of: job.tenant)
                else { throw Problems.timers.hookSecretMissing() }
                try delivery.verify(by: hook, secret: secret, at: clock.now)
                source = .webhook
                return try delivery.change(by: hook, of: spec).map { [$0] } ?? []
            }.first
            if response?.result == .overQuota {
                report(Problems.timers.tooManyTimers(job.tenant), from: .webhook)
            }
            return response
        } catch {
            if let source { report(error, from: source) }
            throw [.notFound, .conflict].contains(error.kind) ? Problems.timers.noSuchHook() : error
        }
    }
}
