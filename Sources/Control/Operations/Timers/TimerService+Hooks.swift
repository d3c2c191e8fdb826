// Turns a signed webhook request into a timer that is due at once.

package import API
internal import Gossip
internal import LockLease
package import Vocabulary

extension TimerService {
    /// What is known about a request (a delivery) so far, kept so that a failure can be logged.
    private struct Progress {
        let job: UID
        /// `nil` until the request is authenticated.
        var evaluation: HookDelivery.Evaluation?
    }

    /// The number of refused deliveries that one commit resolves.
    private static let resolutionsPerCommit = 16

    /// A request whose body is too large to be held in memory, and is only read for its signature.
    package struct OversizedDelivery: Sendable {
        /// Bounds the work for each byte, which the HTTP server's thread does.
        fileprivate static let keyLimit = 8

        fileprivate let job: UID
        fileprivate let name: ObjectKey
        fileprivate let arrival: Instant
        /// `nil` if the request is logged as unverified, whatever its body is.
        fileprivate(set) var verifier: HookVerifier?
        /// Why the hook's secrets could not be read.
        fileprivate var failure: Problem?
        fileprivate var byteCount = 0

        /// Why such a request is refused, whoever has sent it.
        package static var problem: Problem {
            Problems.timers.hookBodyNotKept(TimerData.hookByteLimit)
        }

        package mutating func read(_ bytes: [UInt8]) {
            verifier?.read(bytes)
            byteCount += bytes.count
        }
    }

    /// Commits the timer for `delivery` unless the hook filters it out, and logs the result.
    ///
    /// - Throws: If the job is missing or has no hook, with the same error for both; if the
    ///   signature is wrong or too old; if the request is unusable, even though it has been kept.
    package func deliver(_ delivery: HookDelivery, to address: ObjectKey) async throws -> HookView {
        let name = try await timerBatcher.formerNames.presentKey(of: address, editor)
        var progress: Progress?
        let timer: TimerRecord?
        do {
            timer = try await commit(delivery, to: name, &progress)
        } catch {
            if let progress {
                var problem = error.problem
                if error.problem.kind == .unavailable,
                    case .accepted(_, let key) = progress.evaluation
                {
                    problem = Problems.timers.deliveryUnconfirmed(key.text, error.problem.reason)
                }
                let isVerified = progress.evaluation != nil
                await recordLoss(problem, of: progress.job, name, isVerified: isVerified)
            }
            throw [.notFound, .conflict].contains(error.problem.kind)
                ? Problems.timers.noSuchHook() : error.problem.forSender
        }
        guard let progress else { throw Problems.timers.noSuchHook() }
        var view = HookView { $0.key = timer?.id.key.text }
        switch progress.evaluation {
        case .ignored(let reason):
            await deliveries.record(.ignored, of: progress.job, reason)
            (view.result, view.reason) = (OpenEnum(.ignored), reason.text)
        // A timer with another token was set by an earlier request, so this one is a repetition.
        case _ where timer?.requestToken != delivery.requestToken:
            let isCancelled = timer?.state == .cancelled && timer?.refusal?.successor == nil
            let reason = isCancelled ? Problems.timers.deliveryCancelled() : nil
            await deliveries.record(.repeated, of: progress.job, key: timer?.id.key, reason)
            (view.result, view.reason) = (OpenEnum(.repeated), reason?.text)
        case .refused(let problem, let key) where timer?.refusal?.mayBeRepeat == true:
            // The sender has made no mistake, and some senders disable a webhook after errors.
            await deliveries.record(.accepted, of: progress.job, key: key, problem.reason)
            view.reason = problem.reason.text
        case .refused(let problem, let key):
            await deliveries.record(.refused, of: progress.job, key: key, problem.reason)
            let kept = Problems.timers.deliveryKept(name.name, key.text.shellQuoted).text
            let separator = problem.hint.hasSuffix(".") ? " " : ". "
            let hint = problem.hint.isEmpty ? kept : problem.hint + separator + kept
            throw Problem(
                problem.kind,
                problem.forSender.reason,
                hint: hint,
                errors: problem.errors,
                extra: ["timer": .string(key.text)]
            )
        case .accepted, nil:
            await deliveries.record(.accepted, of: progress.job, key: timer?.id.key, nil)
        }
        return view
    }

    /// Returns the timer with the delivery's key, or `nil` if the delivery is ignored.
    ///
    /// If the store finds that the delivery may repeat one of release 0.3.0, a second call with
    /// `mayBeRepeat` keeps it as a failed timer.
    private func commit(
        _ delivery: HookDelivery,
        to name: ObjectKey,
        mayBeRepeat: Bool = false,
        _ progress: inout Progress?
    ) async throws -> TimerRecord? {
        let response = try await changeTimers(of: name) { spec, job in
            guard let hook = spec.hook else { throw Problems.timers.noSuchHook() }
            progress = Progress(job: job.uid)
            try await verify(delivery, by: hook, in: name.tenant)
            let hasOldMembers = await !fleet.remainingMembers(lacking: .extendedHooks).isEmpty
            var evaluation = delivery.evaluate(by: hook, of: spec, hasOldMembers: hasOldMembers)
            if mayBeRepeat, let key = evaluation.key {
                evaluation = .refused(Problems.timers.deliveryMayRepeat(), key)
            }
            progress?.evaluation = evaluation
            switch evaluation {
            case .ignored: return []
            case .accepted(let setting, let key): return [TimerChange(.set(setting), key)]
            case .refused(let problem, let key):
                // An old member would retry the timer without evaluating it.
                guard !hasOldMembers,
                    var kept = delivery.kept(as: key, because: problem.reason, by: hook, of: spec)
                else { throw problem }
                kept.data.refusal?.mayBeRepeat = mayBeRepeat
                return [TimerChange(.set(kept), key)]
            }
        }.first
        guard response?.result != .overQuota else {
            throw Problems.timers.tooManyTimers(name.tenant)
        }
        guard response?.result == .refused, !mayBeRepeat else { return response?.timer }
        return try await commit(delivery, to: name, mayBeRepeat: true, &progress)
    }

    private func verify(
        _ delivery: HookDelivery,
        by hook: HookSpec,
        in tenant: String
    ) async throws {
        let secrets = try await secrets(of: hook, in: tenant)
        do {
            try delivery.verify(by: hook, secrets: secrets.compactMap(\.self), at: clock.now)
        } catch { throw secrets[0] == nil ? Problems.timers.hookSecretMissing() : error }
    }

    /// The hook's current secret, then its previous one, if any; `nil` for one that is not stored.
    private func secrets(of hook: HookSpec, in tenant: String) async throws -> [String?] {
        var secrets: [String?] = []
        for name in hook.secretNames { secrets.append(try await editor.secret(name, of: tenant)) }
        return secrets
    }

    /// Logs a request that no timer holds; with valid credentials, it also opens an incident.
    private func recordLoss(
        _ problem: Problem,
        of job: UID,
        _ name: ObjectKey,
        isVerified: Bool
    ) async {
        if isVerified {
            rejections.recordRefusal(problem, from: .webhook, for: name.name, in: name.tenant)
        }
        await deliveries.record(isVerified ? .refused : .unverified, of: job, problem.reason)
    }

    /// Begins to verify a request with the headers of `head`; `nil` if there is no such webhook.
    package func beginOversized(
        _ head: HookDelivery,
        to address: ObjectKey
    ) async throws -> OversizedDelivery? {
        try await beginOversized(head, to: address) { hook in
            try await secrets(of: hook, in: address.tenant)
        }
    }

    /// Does the same with the secrets from `readSecrets`, whose error is logged with the request.
    func beginOversized(
        _ head: HookDelivery,
        to address: ObjectKey,
        readSecrets: (HookSpec) async throws -> [String?]
    ) async throws -> OversizedDelivery? {
        let name = try await timerBatcher.formerNames.presentKey(of: address, editor)
        guard let record = try await editor.replica.object(name), !record.isDeleted,
            let hook = try timerBatcher.job(of: record).spec.hook
        else { return nil }
        var delivery = OversizedDelivery(job: record.uid, name: name, arrival: clock.now)
        var secrets: [String] = []
        do {
            secrets = try await readSecrets(hook).compactMap(\.self)
        } catch { delivery.failure = error.problem }
        let verifier = HookVerifier(
            hook,
            secrets: secrets,
            headers: head.headers,
            keyLimit: OversizedDelivery.keyLimit
        )
        if verifier.canSucceed(at: delivery.arrival) { delivery.verifier = verifier }
        return delivery
    }

    /// Logs `delivery` after its body has ended, and opens an incident if it is authentic.
    package func record(_ delivery: OversizedDelivery) async {
        var isVerified = false
        // A copy of a small signed request must not raise an alert by stating a false length.
        if let verifier = delivery.verifier,
            delivery.byteCount > TimerData.hookByteLimit || !verifier.readsBody
        {
            isVerified = ifValid { try verifier.verify(at: delivery.arrival) } != nil
        }
        let problem = delivery.failure ?? OversizedDelivery.problem
        await recordLoss(problem, of: delivery.job, delivery.name, isVerified: isVerified)
    }

    /// Evaluates again the refused webhook requests that `changes` have tried to retry or rerun.
    ///
    /// An authentic but invalid request is stored as a failed timer. It may start only once it
    /// passes the job's current webhook settings.
    ///
    /// - Returns: `responses`, with the new result for each of those requests.
    func resolveRefusals(
        in responses: [TimerResponse],
        to changes: [TimerChange],
        of job: ObjectKey,
        as caller: Caller,
        posting writes: [LedgerWrite]
    ) async throws -> [TimerResponse] {
        var responses = responses
        let refused = responses.indices.filter {
            responses[$0].result == .refused && responses[$0].timer?.refusal?.successor == nil
        }
        for indices in refused.slices(ofAtMost: Self.resolutionsPerCommit) {
            // The audit entry is written only with a change, so it is sent until there was one.
            let unposted = responses.contains { $0.result == .retried } ? [] : writes
            // Read the timers again, because those in responses lack the request's body.
            var kept: [TimerRecord?] = []
            for found in indices.compactMap({ responses[$0].timer }) {
                let timer = try await store.timer(found.id)
                kept.append(timer?.state == found.state ? timer : nil)
            }
            let resolved = try await changeTimers(of: job, as: caller, posting: unposted) {
                spec,
                _ in
                zip(kept, indices).map { resolution(of: $0, for: changes[$1], by: spec) }
            }
            for (index, response) in zip(indices, resolved) { responses[index] = response }
        }
        return responses
    }

    /// The change that accepts the request stored in `timer` under `spec`, or refuses it again.
    private func resolution(
        of timer: TimerRecord?,
        for change: TimerChange,
        by spec: JobSpec
    ) -> TimerChange {
        guard let timer, let delivery = HookDelivery(keptIn: timer) else { return change }
        let evaluation = spec.hook.map { delivery.evaluate(by: $0, of: spec) }
        let resolution: TimerChange.Resolution =
            switch evaluation {
            case .accepted(let setting, let key): .accept(setting, key)
            case .ignored(let reason): .refuse(reason)
            case .refused(let problem, _): .refuse(problem.reason)
            case nil: .refuse(Problems.timers.hookRemoved())
            }
        var new = TimerChange(.resolve(resolution, requestToken: timer.requestToken), change.key)
        new.expectedState = timer.state
        new.requestToken = change.requestToken ?? delivery.requestToken
        return new
    }
}

extension Problem {
    /// The problem with its first field error as the reason, which may quote the request.
    ///
    /// Logs and alerts get the original reason, which does not.
    fileprivate var forSender: Self {
        errors.first.map { Self(kind, $0.reason, hint: hint, errors: errors, extra: extra) } ?? self
    }
}
