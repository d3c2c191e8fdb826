// Validates requests about timers, and converts them to store changes.

package import API
internal import Documents
internal import Fields
internal import LockLease
internal import Manifests
package import Vocabulary

/// What all timer changes of one request share.
struct TimerContext {
    let job: String
    let spec: JobSpec
    let now: Instant
    /// The request's trace context.
    var link: TraceContext?
    /// The caller's code version for each app; older workers do not get its timers.
    var builds = AppBuilds()
    var payloadForm = PayloadForm.exact
}

extension TimerRequest {
    private static let maximumDelay = Duration.seconds(100 * 366 * 86_400)

    /// Whether the payload has JSON that release 0.3.0 cannot parse, such as a huge number.
    var needsExactPayloads: Bool {
        payload.map { JSON.parseIfValid(JSON.bytes($0)) == nil } ?? false
    }

    /// Whether the request's time and data are valid for a timer of a job with `spec`.
    package func fitsTimer(ofJob spec: Value, at now: Instant) -> Bool {
        let context = TimerContext(job: "", spec: JobSpec(lenient: spec), now: now)
        return ifValid { try setting(in: context, requestToken: 0) } != nil
    }

    fileprivate func time(at now: Instant) throws -> TimerSetting.Time {
        switch (at, delay) {
        case (let instant?, nil) where now.duration(to: instant) <= Self.maximumDelay:
            // Clamp to 1970: earlier times are equally overdue, and some would not fit in a backup.
            return .at(max(instant, .epoch))
        case (nil, let delay?) where delay <= Self.maximumDelay: return .after(delay)
        case (nil, nil), (_?, _?): throw Problem.field("in", Problems.timers.timerTimeNeeded())
        case (_?, nil), (nil, _?):
            throw Problem.field(at == nil ? "in" : "at", Problems.timers.timerTooFar())
        }
    }

    /// Validates the request against its job and converts it; errors point into the request.
    func setting(in context: TimerContext, requestToken: UInt64) throws -> TimerSetting {
        let spec = context.spec
        var setting = TimerSetting(try time(at: context.now), requestToken: requestToken)
        setting.keep = spec.timers?.keep
        setting.link = context.link
        setting.build = context.builds.build(for: spec.task)
        setting.replaces = existing?.known == .replace
        switch latest {
        case nil: break
        case _? where !setting.replaces:
            throw Problem.field("not_after", Problems.timers.latestNeedsReplace())
        case .at(let instant)?: setting.latest = .at(max(instant, .epoch))
        case .after(let delay)?: setting.latest = .after(min(delay, Self.maximumDelay))
        }
        if let payload, payload != .null {
            guard spec.takesPayload else {
                throw Problem.field("payload", Problems.timers.payloadNotAccepted(context.job))
            }
            setting.data.payload = String(decoding: JSON.bytes(payload), as: UTF8.self)
        }
        setting.data.group = try group.map { name in try spec.group(named: name) }
        let inputs = try spec.inputs(ofParameters: parameters)
        setting.data.parameters = inputs.under(InputName.parameterPrefix)
        // Also compact a payload that is too large as sent: release 0.3.0 did not count blanks
        // and escapes, and its Python library sends both.
        if context.payloadForm == .compact || setting.data.byteCount > TimerData.byteLimit {
            let sent = setting.data.payload
            let compact = JSON.parseIfValid(Array(sent.utf8)).map { JSON.bytes($0) }
            if let compact {
                setting.data.payload = String(decoding: compact, as: UTF8.self)
            } else if context.payloadForm == .compact {
                // It has a value that would change if it were parsed, such as a huge number.
                setting.data.payload = JSON.oneLine(sent)
            }
        }
        let size = setting.data.byteCount
        guard size > TimerData.byteLimit else { return setting }
        throw Problem.field("payload", Problems.timers.timerTooLarge(size, TimerData.byteLimit))
    }
}

extension TimerItem {
    /// Validates the item and converts it to a store change.
    ///
    /// `requestToken` is a number by which the store recognizes a repeated request. `isKeyed` is
    /// true if it is derived from the client's idempotency key, and false if it is random.
    func change(
        in context: TimerContext,
        requestToken: UInt64,
        isKeyed: Bool
    ) throws -> TimerChange {
        // The default key of a new timer comes from the token, so a repeated request gets the same.
        let chosen = operation.known == .set ? String(requestToken, radix: 36) : ""
        let key = try TimerKey(given: key ?? chosen)
        var unused = request  // Each operation clears the fields that it uses; none may remain.
        var change: TimerChange
        // The byte swaps and additions give each operation a different token for the same request.
        switch operation.known ?? .set {
        case .set:
            let setting = try request.setting(in: context, requestToken: requestToken)
            change = TimerChange(.set(setting), key)
            unused = TimerRequest()
        case .cancel:
            change = TimerChange(.cancel, key)
            change.requestToken = isKeyed ? requestToken : nil
        case .retry:
            change = TimerChange(.retry, key)
            change.requestToken = isKeyed ? requestToken.byteSwapped : nil
        case .rerun:
            change = TimerChange(.rerun, key)
            change.requestToken = requestToken.byteSwapped &+ 1
        case .move:
            change = TimerChange(.move(try request.time(at: context.now)), key)
            change.requestToken = requestToken.byteSwapped &+ 2
            (unused.at, unused.delay) = (nil, nil)
        }
        if unused != TimerRequest(), let field = unused.value.object?.keys.min() {
            throw Problem.field(field, Problems.timers.fieldOnlyForSet())
        }
        change.expectedState = expectedState?.known
        return change
    }
}

extension JobSpec {
    fileprivate func group(named name: String) throws -> TimerKey {
        guard timers?.groupLimit != nil else {
            throw Problem.field("group", Reasons.jobs.groupNeedsLimit())
        }
        guard let group = TimerKey(checking: name) else {
            throw Problem.field("group", Problems.timers.groupInvalid(TimerKey.byteLimit))
        }
        return group
    }
}

extension TimerKey {
    init(given text: String) throws {
        guard let key = Self(checking: text) else {
            throw Problem.field("key", Problems.timers.timerKeyInvalid(Self.byteLimit))
        }
        self = key
    }
}
