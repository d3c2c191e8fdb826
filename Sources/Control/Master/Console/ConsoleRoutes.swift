internal import HTTPService
internal import MemberAPI
internal import Operations
internal import SignIn
internal import Vocabulary

/// Serves `/` and `/console/…`; the console gets all other data from the API.
struct ConsoleRoutes: Sendable {
    /// - SeeAlso: W3C, Content Security Policy Level 3; Trusted Types.
    private static let policy = """
        default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; \
        connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; \
        require-trusted-types-for 'script'; trusted-types 'none'
        """
    private static let types = [
        ".js": "text/javascript", ".css": "text/css", ".svg": "image/svg+xml",
    ]

    let sessions: Sessions

    var routes: [Route] {
        [
            Route("GET", "/", .open, page),
            Route("GET", "/console/{version}/{folder}/{file}", .open, file).counted(as: .none),
        ]
    }

    private func page(_ call: Call) async -> HTTPResponse {
        // Sign-in is impossible while the store is unavailable; the console says so, and waits.
        let needsSignIn: Bool
        do { needsSignIn = try await sessions.principal(of: call.request).session == nil } catch {
            needsSignIn = error.problem.kind == .notSignedIn
        }
        guard !needsSignIn else { return .redirect(to: call.request.prefix + "/sign-in") }
        return HTTPResponse(
            Array(Self.html(.current, under: call.request.prefix).utf8),
            type: "text/html; charset=utf-8",
            headers: [("Content-Security-Policy", Self.policy), ("Referrer-Policy", "same-origin")]
        )
    }

    /// The page, which preloads all files for the first paint to avoid a chain of requests.
    ///
    /// `prefix` is percent-encoded, and so is safe in an attribute.
    private static func html(_ files: ConsoleFiles, under prefix: String) -> String {
        let base = "\(prefix)/console/\(files.version)"
        let links = files.preloadPaths.map { path in
            let otherUse = path.hasSuffix(".css") ? "stylesheet" : "icon"
            let use = path.hasSuffix(".js") ? "modulepreload" : otherUse
            return "<link rel=\"\(use)\" href=\"\(base)/\(path)\">"
        }
        return """
            <!doctype html><html lang="en" data-prefix="\(prefix)"><meta charset="utf-8">
            <meta name="viewport" content="width=device-width, initial-scale=1"><title>Rota</title>
            \(links.joined(separator: "\n"))
            <script type="module" src="\(base)/\(ConsoleFiles.entry)"></script>
            <body><noscript>The console needs JavaScript. In a terminal: rota status</noscript>
            """
    }

    private func file(_ call: Call) throws -> HTTPResponse {
        let files = ConsoleFiles.current
        let path = "\(call.capture("folder"))/\(call.capture("file"))"
        guard let bytes = files.contents[path],
            let type = Self.types.first(where: { path.hasSuffix($0.key) })?.value
        else {
            throw Problems.routes.noSuchConsoleFile()
        }
        // During an upgrade the page may have come from a master of another release.
        let isCurrent = call.capture("version") == files.version
        let caching = ("Cache-Control", isCurrent ? "max-age=31536000, immutable" : "no-store")
        return HTTPResponse(bytes, type: "\(type); charset=utf-8", headers: [caching])
    }
}
