import Foundation
import HTTPClient
import Testing
import Vocabulary
@testable import Master

@Suite struct `The web console on a master` {
    @Test func `its files are all built in, as they are in their folder`() throws {
        let folder = URL(filePath: #filePath).appending(path: "../../../console").standardized
        let paths = try FileManager.default.subpathsOfDirectory(atPath: folder.path).filter {
            // Files at the top of the folder and the console's own tests are not served.
            $0.contains("/") && !$0.hasPrefix("test/")
        }
        for path in paths {
            let isSame =
                try ConsoleFiles.current.contents[path]
                == Array(Data(contentsOf: folder.appending(path: path)))
            #expect(isSame, "\(path) belongs into Sources/System/C/CConsole/CConsole.c")
        }
        #expect(paths.count == ConsoleFiles.current.contents.count)
    }

    @Test func `its page names what the overview needs, and no other view's scripts`() {
        let files = ConsoleFiles.current
        let named = Set(files.preloadPaths)
        #expect(named.isSubset(of: files.contents.keys))
        #expect(named.isSuperset(of: ["style/base.css", "views/overview.js", "logic/troubles.js"]))
        #expect(
            named.isDisjoint(with: ["views/job.js", "editor/described.js", "chinese/texts.js"])
        )
    }

    @Test func `its page needs a session, and takes a proxy's path as text`() async throws {
        let cluster = try await MasterCluster()
        #expect(try await Browser(cluster).send("GET", "/").header("location") == "/sign-in")
        let browser = try await Browser(cluster, as: ["name": "ada", "role": "reader"])
        // Unescaped, this prefix would name another host and close the HTML attribute.
        browser.headers["X-Forwarded-Prefix"] = "//ops\"><"
        let page = try await browser.send("GET", "/")
        #expect(page.text.contains("src=\"/ops%22%3E%3C/console/"))
        #expect(page.header("content-security-policy")?.contains("require-trusted-types") == true)
        // A script may be cached forever only under the path of the current version.
        for (version, isKept) in [(ConsoleFiles.current.version, true), ("another", false)] {
            let file = try await browser.send("GET", "/console/\(version)/views/main.js")
            #expect(file.header("cache-control")?.contains("immutable") == isKept)
        }
        try await cluster.end()
    }

    @Test func `the load counts starts per interval, and excludes paused jobs`() async throws {
        let cluster = try await MasterCluster()
        for (name, schedule) in ["a": "*/10 * * * *", "b": "15 0 * * 1-5", "c": "* * * * *"] {
            try await cluster.makeJob(name, ["shell": "true", "schedule": .string(schedule)])
        }
        _ = try await cluster.ask("POST", "/v1/jobs/c:pause")
        // In the four quarters of this Friday's first hour, `a` starts 2, 1, 2 and 1 times, and
        // `b` starts in the second.
        #expect(
            try await cluster.ask("GET", "/v1/load?from=2100-01-01T00:00:00Z&n=4").document.column(
                "starts"
            ) == [2, 2, 2, 1]
        )
        // The job list also describes each schedule in words, in the requested language.
        for (language, words) in ["en": "at 00:15 on Monday to Friday", "zh": "周一至周五 00:15"] {
            let jobs = try await cluster.ask("GET", "/v1/jobs?language=\(language)").document
            let statusOfB = jobs.column("status")[1]
            #expect(statusOfB.text("words") == words)
        }
        try await cluster.end()
    }

    @Test func `only the cluster's admin has holidays fetched from its own network`() async throws {
        let cluster = try await MasterCluster()
        let body: Value = ["url": .string("http://127.0.0.1:\(cluster.master.port)/v1/jobs")]
        for (tenant, isFetched) in ["*": true, "acme": false] {
            let answer = try await cluster.ask(
                "POST",
                "/v1/calendars:read",
                body,
                token: cluster.token(tenant: tenant, role: .admin)
            )
            #expect(answer.status == 422)
            // The URL is the master's own API, whose 401 proves that it was fetched.
            #expect(answer.document.text("detail").contains("HTTP 401") == isFetched)
        }
        try await cluster.end()
    }
}
