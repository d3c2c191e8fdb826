internal import CCurl
internal import Glibc

/// One transfer's `CURL *` with the options of its request, freed when the value is destroyed.
@safe
struct EasyHandle: ~Copyable {
    let pointer: UnsafeMutableRawPointer
    /// The request headers or, for a mail, its recipient.
    private let headers: UnsafeMutablePointer<curl_slist>?
    /// The `CURLOPT_CONNECT_TO(3)` entry `::ADDRESS:`, which replaces the host and keeps the port.
    private let tunnelTarget: UnsafeMutablePointer<curl_slist>?
    private let mailText: UnsafeMutablePointer<FILE>?  // The mail, as an in-memory file.

    init(_ call: HTTPCall, route: TransferRoute) {
        guard let made = unsafe curl_easy_init() else { preconditionFailure("out of memory") }
        unsafe pointer = made
        unsafe headers = Self.list(call)
        if case .proxied(_, let address?) = route {
            let host = address.contains(":") ? "[\(address)]" : address
            unsafe tunnelTarget = curl_slist_append(nil, "::\(host):")
        } else {
            unsafe tunnelTarget = nil
        }
        unsafe mailText = call.mail == nil ? nil : fmemopen(nil, call.body.count + 1, "w+")
        set(CURLOPT_NOSIGNAL, 1)
        // By default curl reads only 16 KB per call.
        set(CURLOPT_BUFFERSIZE, 128 << 10)
        set(CURLOPT_URL, call.mail?.urlWithClientName(at: call.url) ?? call.url)
        set(CURLOPT_PROTOCOLS_STR, "http,https")
        set(CURLOPT_REDIR_PROTOCOLS_STR, "http,https")
        set(CURLOPT_FOLLOWLOCATION, call.redirectLimit > 0 ? 1 : 0)
        set(CURLOPT_MAXREDIRS, call.redirectLimit)
        set(CURLOPT_CONNECTTIMEOUT_MS, max(1, call.connectTimeout.wholeMilliseconds))
        if let timeout = call.timeout {
            set(CURLOPT_TIMEOUT_MS, max(1, timeout.wholeMilliseconds))
        }
        set(CURLOPT_TCP_KEEPALIVE, 1)
        if call.needsNewConnection || call.identity.keyText != nil {
            // libcurl reuses connections by certificate alone, even for a caller without its key.
            set(CURLOPT_FRESH_CONNECT, 1)
            set(CURLOPT_FORBID_REUSE, 1)
        }
        // The empty string accepts every encoding that curl supports; `CURLOPT_ACCEPT_ENCODING(3)`.
        if call.decompressesBody { set(CURLOPT_ACCEPT_ENCODING, "") }
        let listOption = call.mail == nil ? CURLOPT_HTTPHEADER : CURLOPT_MAIL_RCPT
        unsafe ccurl_set_list(pointer, listOption, headers)
        setIdentity(call.identity)
        setRoute(route)
        if let mail = call.mail { setMail(mail, text: call.body) } else { setMethod(call) }
    }

    deinit {
        unsafe curl_easy_cleanup(pointer)
        unsafe curl_slist_free_all(headers)
        unsafe curl_slist_free_all(tunnelTarget)
        if let file = unsafe mailText { unsafe fclose(file) }
    }

    private func setRoute(_ route: TransferRoute) {
        // Otherwise ending a transfer blocks all others until the resolver's thread has ended.
        set(CURLOPT_QUICK_EXIT, 1)
        // Empty strings keep libcurl from reading the environment.
        set(CURLOPT_PROXY, route.proxy?.url ?? "")
        set(CURLOPT_NOPROXY, "")
        switch route {
        case .direct: break
        case .connectOnly, .resolveOnly:
            set(CURLOPT_CONNECT_ONLY, 1)
            set(CURLOPT_FRESH_CONNECT, 1)
        case .proxied(_, let address):
            if let file = SystemAuthorities.file { set(CURLOPT_PROXY_CAINFO, file) }
            guard address != nil else { return }
            set(CURLOPT_HTTPPROXYTUNNEL, 1)
            unsafe ccurl_set_list(pointer, CURLOPT_CONNECT_TO, tunnelTarget)
        }
    }

    private func setMail(_ mail: MailEnvelope, text: [UInt8]) {
        guard let file = unsafe mailText else { preconditionFailure("out of memory") }
        unsafe fwrite(text, 1, text.count, file)
        unsafe rewind(file)
        unsafe ccurl_set_bytes(pointer, CURLOPT_READDATA, file)
        set(CURLOPT_UPLOAD, 1)
        set(CURLOPT_PROTOCOLS_STR, "smtp,smtps")
        set(CURLOPT_MAIL_FROM, mail.sender)
        switch mail.startTLS {
        case .never: break
        case .whereOffered: set(CURLOPT_USE_SSL, ccurl_tls_where_offered)
        case .required: set(CURLOPT_USE_SSL, ccurl_tls_required)
        }
        guard let login = mail.login else { return }
        set(CURLOPT_USERNAME, login.user)
        set(CURLOPT_PASSWORD, login.password)
    }

    private func setIdentity(_ identity: HTTPIdentity) {
        if let file = identity.authorities ?? SystemAuthorities.file {
            set(CURLOPT_CAINFO, file)
            // Clear the folder of authorities, which Debian's curl would otherwise trust as well.
            unsafe ccurl_set_text(pointer, CURLOPT_CAPATH, nil)
        }
        if let text = identity.authorityText {
            unsafe ccurl_set_blob(pointer, CURLOPT_CAINFO_BLOB, text)
            for option in [CURLOPT_CAINFO, CURLOPT_CAPATH] {
                unsafe ccurl_set_text(pointer, option, nil)
            }
        }
        if identity.skipsServerVerification {
            set(CURLOPT_SSL_VERIFYPEER, 0)
            set(CURLOPT_SSL_VERIFYHOST, 0)
        }
        if let file = identity.certificate { set(CURLOPT_SSLCERT, file) }
        if let text = identity.certificateText {
            unsafe ccurl_set_blob(pointer, CURLOPT_SSLCERT_BLOB, text)
        }
        if let text = identity.keyText {
            unsafe ccurl_set_blob(pointer, CURLOPT_SSLKEY_BLOB, text)
            // libcurl would reuse TLS sessions by certificate alone too.
            set(CURLOPT_SSL_SESSIONID_CACHE, 0)
        } else if let file = identity.key ?? identity.certificate {
            set(CURLOPT_SSLKEY, file)
        }
    }

    private func setMethod(_ call: HTTPCall) {
        if call.method == "HEAD" {
            set(CURLOPT_NOBODY, 1)
        } else if call.method == "GET", call.body.isEmpty {
            set(CURLOPT_HTTPGET, 1)
        } else {
            let hasBody = !call.body.isEmpty || ["POST", "PUT", "PATCH"].contains(call.method)
            if hasBody {
                let size = curl_off_t(call.body.count)
                unsafe ccurl_set_size(pointer, CURLOPT_POSTFIELDSIZE_LARGE, size)
                // curl copies the body, so the array need not outlive this call.
                unsafe ccurl_set_bytes(pointer, CURLOPT_COPYPOSTFIELDS, call.body)
            }
            // Leave POST implicit, so that curl can switch to GET when a redirect requires it.
            if call.method != "POST" { set(CURLOPT_CUSTOMREQUEST, call.method) }
        }
    }

    /// Limits curl to sending the request once more; call it when a connection has been chosen.
    ///
    /// curl resends a request whenever a reused connection closes without a response, and would
    /// otherwise try up to five more of the idle ones.
    func resendOnlyOnNewConnection() { set(CURLOPT_FRESH_CONNECT, 1) }

    func closeConnectionAfterwards() { set(CURLOPT_FORBID_REUSE, 1) }
    func keepConnectionAfterwards() { set(CURLOPT_FORBID_REUSE, 0) }

    var status: Int { unsafe ccurl_status(pointer) }
    /// Whether a connection was established, including a reused one, whose connect time is zero.
    var isConnected: Bool { unsafe ccurl_connect_time(pointer) > 0 || hasSent }
    /// Whether any part of the request was sent.
    var hasSent: Bool { unsafe ccurl_sent(pointer) > 0 }

    /// The `errno` of the failed connection attempt.
    var connectError: Int32 { unsafe Int32(truncatingIfNeeded: ccurl_errno(pointer)) }

    private func set(_ option: CURLoption, _ number: Int) {
        unsafe ccurl_set_number(pointer, option, number)
    }

    private func set(_ option: CURLoption, _ text: String) {
        // `withCString` avoids the heap copy that passing a short `String` directly would make.
        _ = unsafe text.withCString { unsafe ccurl_set_text(pointer, option, $0) }
    }

    /// Builds the header or recipient list, suppressing curl's default form `Content-Type`.
    private static func list(_ call: HTTPCall) -> UnsafeMutablePointer<curl_slist>? {
        if let mail = call.mail { return unsafe curl_slist_append(nil, mail.recipient) }
        var list: UnsafeMutablePointer<curl_slist>?
        var line: [UInt8] = []
        line.reserveCapacity(256)
        for (name, value) in call.headers {
            line.removeAll(keepingCapacity: true)
            line += name.utf8
            // curl sends `Name;` as an empty header, whereas `Name:` would remove the header.
            line.append(UInt8(ascii: value.isEmpty ? ";" : ":"))
            if !value.isEmpty { line.append(UInt8(ascii: " ")) }
            line += value.utf8
            line.append(0)
            unsafe list = curl_slist_append(list, line)
        }
        if !call.headers.contains(named: "content-type") {
            unsafe list = curl_slist_append(list, "Content-Type:")
        }
        return unsafe list
    }
}
