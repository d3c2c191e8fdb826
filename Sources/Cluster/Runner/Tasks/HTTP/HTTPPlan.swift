internal import Documents
internal import HTTPClient
internal import Messages
internal import Sealing
internal import Vocabulary

/// The requests of one run in turn: the first, its fallbacks, and where redirects lead.
struct HTTPPlan {
    /// The header with the URL to call when asynchronous work ends.
    static let callbackHeader = "Rota-Callback"
    /// The redirects that a request without side effects follows by default; others follow none.
    private static let safeRedirectLimit = 5

    /// The request to make now, without its signature.
    private var call: HTTPCall
    /// What requests are signed with; the id is the same for all attempts of a run.
    private var signing: (secret: String, id: String)?
    private var fallbacks: ArraySlice<String>
    private var redirectsLeft: Int
    private let redirectLimit: Int
    /// The headers that are safe to send to another origin: Rota's own, without the callback.
    private let crossOriginHeaders: [(name: String, value: String)]

    /// Plans the first request; `callback` is the URL to call when asynchronous work ends.
    ///
    /// - Throws: If a template variable has no value on this node.
    init(
        _ task: HTTPTask,
        in context: TaskContext,
        identity: HTTPIdentity,
        callback: String?
    ) throws(ValidationError) {
        let (order, values, compiled) = (context.order, context.values, context.order.templates)
        var task = task
        let parameters = values.under(InputName.parameterPrefix).values
        for (name, text) in task.headers {
            task.headers[name] = try template(text, compiled.headers[name]).filled(with: values) {
                // A header cannot contain the line breaks that a payload or a parameter may have.
                if $0 == order.payload { return JSON.oneLine($0) }
                return parameters.contains($0) ? $0.withSpacesForBreaks : $0
            }
        }
        var headers = TaskVariables.headers(for: order, task: task)
        crossOriginHeaders = headers.filter { task.headers[$0.name] == nil }
        let payload = task.takesPayload ? order.payload : nil
        if let payload, !headers.contains(named: "content-type") {
            headers.append(("Content-Type", mediaType(of: payload)))
        }
        if let credentials = task.credentials {
            headers.append(("Authorization", try authorization(for: credentials, with: values)))
        }
        if let callback { headers.append((Self.callbackHeader, callback)) }
        try checkSize(of: headers)
        let isSafe = ["GET", "HEAD"].contains(task.method)
        redirectLimit = task.redirectLimit ?? (isSafe ? Self.safeRedirectLimit : 0)
        redirectsLeft = redirectLimit
        fallbacks = task.fallbacks[...]
        let body =
            if let payload { payload } else {
                try template(task.body ?? "", compiled.body).filled(with: values)
            }
        call = HTTPCall(
            method: task.method,
            url: try template(task.url, compiled.url).filledURL(
                with: values,
                mayBeEmpty: order.spec.offersEmptyValue
            ),
            headers: headers,
            body: Array(body.utf8),
            // The run has the timeout; curl's own would discard a response that waits to be read.
            timeout: nil,
            connectTimeout: task.connectTimeout,
            maximumResponse: 1 << 40,
            identity: identity
        )
        call.addresses = context.addresses
        call.proxy = context.proxy
        call.needsNewConnection = !fallbacks.isEmpty
        // Even a GET is scheduled for its effect.
        call.isSentOnce = true
        // A task that sets `Accept-Encoding` gets the body still encoded.
        call.decompressesBody = !headers.contains(named: "accept-encoding")
        if let secret = task.signingSecret {
            // The idempotency key itself has dots, which separate the signed fields.
            let digest = Hashing.sha256(Array(order.idempotencyKey.utf8)).hexadecimal
            signing = (try TaskTemplate(secret).filled(with: values), "msg_" + digest.prefix(32))
        }
    }

    func request(at now: Instant) -> HTTPCall { signed(call, at: now) }

    /// Adds the headers of Standard Webhooks 1.0.0, if the task asks for them.
    private func signed(_ call: HTTPCall, at now: Instant) -> HTTPCall {
        guard let (secret, id) = signing else { return call }
        let time = "\(now.unixSeconds)"
        let signatures = WebhookSignature.all(by: secret, id: id, time: time, body: call.body)
        let added = [
            (name: "webhook-id", value: id), (name: "webhook-timestamp", value: time),
            (name: "webhook-signature", value: signatures.joined(separator: " ")),
        ]
        let kept = call.headers.filter { !added.map(\.name).contains($0.name.lowercased()) }
        return modified(call) { $0.headers = kept + added }
    }

    /// Directs the request to the task's next fallback server, and returns that server's origin.
    ///
    /// Returns `nil` if none is left, or if a server has redirected or may have got the request.
    mutating func fallBack(after problem: HTTPClientError.Kind) -> String? {
        guard problem.isBeforeSending, redirectsLeft == redirectLimit,
            let origin = fallbacks.popFirst()
        else { return nil }
        call.url = "\(origin.dropLast(origin.hasSuffix("/") ? 1 : 0))\(HTTPTask.path(of: call.url))"
        return origin
    }

    /// Whether a response with `status` and `location` is a redirect to follow.
    func isRedirected(_ status: Int, _ location: String?) -> Bool {
        redirectLimit > 0 && location != nil && [301, 302, 303, 307, 308].contains(status)
    }

    /// Makes the redirect's target the next request, or returns why it must not be followed.
    ///
    /// Only the server that the job names gets its headers, body, credentials, certificate or
    /// callback. A redirect from HTTPS to HTTP is refused.
    ///
    /// - SeeAlso: RFC 9110, section 15.4.
    mutating func follow(_ status: Int, to location: String) -> String? {
        guard redirectsLeft > 0 else {
            return "HTTP \(status): more than \(redirectLimit) redirects"
        }
        redirectsLeft -= 1
        guard let redirect = Redirect(location: location, from: call.url) else {
            return "HTTP \(status) redirects to an invalid URL"
        }
        guard !redirect.isDowngrade else {
            return "HTTP \(status) redirects from https to unencrypted http; it was not followed"
        }
        // A 303 turns any method but HEAD into GET; a 301 or 302 does so only to a POST.
        let becomesGET = status == 303 || (status <= 302 && call.method == "POST")
        if becomesGET, call.method != "HEAD" {
            call.method = "GET"
            call.body = []
            call.headers.removeAll { $0.name.lowercased() == "content-type" }
        }
        if !redirect.isSameOrigin {
            guard ["GET", "HEAD"].contains(call.method), call.body.isEmpty else {
                return "HTTP \(status) redirects \(call.method) to another server; it was not "
                    + "followed, to avoid sending the body there"
            }
            call.headers = crossOriginHeaders
            signing = nil
            call.identity.certificateText = nil
            call.identity.keyText = nil
        }
        call.url = redirect.url
        return nil
    }

    /// The request that cancels asynchronous work at the `location` from its 202 response.
    ///
    /// - Returns: `nil` if `location` is on another server.
    func cancelCall(for location: String, at now: Instant) -> HTTPCall? {
        guard let target = Redirect(location: location, from: call.url), target.isSameOrigin else {
            return nil
        }
        var cancelCall = call
        cancelCall.method = "DELETE"
        cancelCall.url = target.url
        cancelCall.body = []
        cancelCall.flowControl = nil
        cancelCall.timeout = .seconds(5)
        cancelCall.headers.removeAll {
            ["content-type", Self.callbackHeader.lowercased()].contains($0.name.lowercased())
        }
        return signed(cancelCall, at: now)
    }
}

/// Returns `compiled`, or parses `text` again to throw the error that kept it from being compiled.
private func template(
    _ text: String,
    _ compiled: TaskTemplate?
) throws(ValidationError) -> TaskTemplate {
    if let compiled { compiled } else { try TaskTemplate(text) }
}

/// The value of the `Authorization` header, with the credentials' templates filled in.
private func authorization(
    for credentials: HTTPCredentials,
    with values: [String: String]
) throws(ValidationError) -> String {
    switch credentials {
    case .basic(let user, let password):
        let user = try TaskTemplate(user).filled(with: values)
        let password = try TaskTemplate(password).filled(with: values)
        return "Basic \(Base64.text(Array("\(user):\(password)".utf8)))"
    case .bearer(let token): return "Bearer \(try TaskTemplate(token).filled(with: values))"
    }
}

/// Guesses the media type of a timer's payload, since a webhook's headers are not stored.
private func mediaType(of payload: String) -> String {
    let isJSON = JSON.parseLeniently(Array(payload.utf8)) != nil
    if isJSON || payload.isEmpty { return "application/json" }
    let isForm =
        payload.contains("=")
        && payload.allSatisfy { $0.isASCII && !$0.isWhitespace && !"<>{}\"".contains($0) }
    return isForm ? "application/x-www-form-urlencoded" : "text/plain; charset=utf-8"
}

/// Refuses headers that exceed libcurl's request buffer, which it reports as a lack of memory.
private func checkSize(of headers: [(name: String, value: String)]) throws(ValidationError) {
    let size = headers.reduce(0) { $0 + $1.name.utf8.count + $1.value.utf8.count }
    guard size > 1_000_000 else { return }
    throw ValidationError(
        detail: "the headers total \(size) bytes, too many to send; put long values into the body"
    )
}
