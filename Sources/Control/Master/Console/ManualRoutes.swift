internal import HTTPService
internal import MemberAPI
internal import Platform
internal import SignIn
internal import Vocabulary

/// Serves the installed manual under `/manual/` to everybody, since it is the same in all clusters.
struct ManualRoutes: Sendable {
    private static let types = [
        ".html": "text/html; charset=utf-8", ".js": "text/javascript", ".css": "text/css",
        ".json": "application/json", ".xml": "application/xml", ".svg": "image/svg+xml",
        ".png": "image/png",
    ]
    /// The names of the captures, one for each level of the site's folders.
    private static let levels = ["first", "second", "third", "fourth"]

    /// The site's place relative to an installed program, and to one in a clone's `bin` or build.
    private static let locations = [
        "../share/rota/manual", "../.build/manual", "../../../.build/manual",
    ]

    private var folder: String? {
        ProcessVariables.value(of: .manualFolder)
            ?? Self.locations.lazy.compactMap(OwnProgram.sibling).first
    }

    var routes: [Route] {
        let start = Route("GET", "/manual", .open) { call in
            .redirect(to: call.request.prefix + "/manual/index.html")
        }
        let files = Self.levels.indices.map { depth in
            let names = Self.levels[...depth]
            return Route("GET", "/manual" + names.map { "/{\($0)}" }.joined(), .open) { call in
                file(at: names.map { call.capture($0) })
            }
        }
        return [start] + files
    }

    private func file(at segments: [String]) -> HTTPResponse {
        guard let folder, FileStore.exists(folder) else {
            return Self.failure(
                """
                The manual is not installed beside this master. In a clone of the source, run: \
                make docs
                """
            )
        }
        let path = ([folder] + segments).joined(separator: "/")
        guard segments.allSatisfy(Self.isPlainName), FileStore.exists(path),
            let type = Self.types.first(where: { path.hasSuffix($0.key) })?.value
        else { return Self.failure("The manual has no such page. Its index is at /manual/") }
        // Each page has the rest of its policy in a meta element.
        let headers = [
            ("Cache-Control", "max-age=300"), ("Content-Security-Policy", "frame-ancestors 'none'"),
        ]
        do {
            return HTTPResponse(try FileStore.read(path), type: type, headers: headers)
        } catch {
            return Self.failure("This page of the manual cannot be read: \(error)", status: 500)
        }
    }

    /// Whether a decoded segment of a URL can only name something directly inside its folder.
    private static func isPlainName(_ segment: String) -> Bool {
        segment.utf8.first != UInt8(ascii: ".") && !segment.utf8.contains(UInt8(ascii: "/"))
    }

    private static func failure(_ text: String, status: Int = 404) -> HTTPResponse {
        modified(.text(text + "\n")) { $0.status = status }
    }
}
