// Webhook requests, which are authenticated by their signatures.

package import LockLease
internal import Manifests
package import Vocabulary

extension TimerService {
    /// Commits the timer for `delivery`, or returns `nil` if the hook filters it out.
    ///
    /// - Throws: If the job is missing or has no hook, with the same error for both; if the
    ///   signature is wrong or too old; if the request lacks a value that the hook reads.
    package func deliver(
        _ delivery: HookDelivery,
        to job: ObjectKey
    ) async throws(Problem) -> TimerResponse? {
        var source: RefusedRequests.Source?
        do throws(Problem) {
            let response = try await changeTimers(of: job) { spec async throws(Problem) in
                guard let hook = spec.hook else { throw Problems.timers.noSuchHook() }
                source = .unverifiedWebhook
                var decryptor = SecretDecryptor(editor.replica, vault: fleet.vault)
                guard
                    let secret = try await decryptor.decrypt([hook.secret], of: job.tenant).values[
                        hook.secret
                    ]
                else { throw Problems.timers.hookSecretMissing() }
                try delivery.verify(by: hook, secret: secret, at: clock.now)
                source = .webhook
                return try delivery.change(by: hook, of: spec).map { [$0] } ?? []
            }.first
            if response?.result == .overQuota {
                rejections.recordRefusal(
                    Problems.timers.tooManyTimers(job.tenant),
                    from: .webhook,
                    for: job.name,
                    in: job.tenant
                )
            }
            return response
        } catch {
            if let source {
                rejections.recordRefusal(error, from: source, for: job.name, in: job.tenant)
            }
            throw [.notFound, .conflict].contains(error.kind) ? Problems.timers.noSuchHook() : error
        }
    }
}
