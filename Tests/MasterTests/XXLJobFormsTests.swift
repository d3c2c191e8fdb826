import HTTPClient
import LockLease
import Manifests
import Membership
import Testing
import Vocabulary

@testable import Master

@Suite struct `The forms of XXL-JOB` {
    @Test func `keep a group that is entered by hand`() async throws {
        let client = try await ForeignClient(.xxlJob)
        let form = "appname=商店:a+b&title=Shop&addressType=1&addressList="
        // XXL-JOB reports failure as code 500 and success as 200. "nowhere" is not a URL.
        // The made-up field `odd` is ignored, which the response reports in `leftOut`.
        #expect(try await client.send("POST /jobgroup/save", form + "nowhere").json["code"] == 500)
        #expect(
            try await client.send("POST /jobgroup/save", form + "http://a:1&odd=1").leftOut == "odd"
        )
        // An executor registers under the same name, in which the form's `+` is a space.
        try await client.post(
            "/api/registry",
            ["registryKey": "商店:a b", "registryValue": "http://c:1/"]
        )
        try await client.send("POST /jobgroup/update", form + "http://a:1,http://b:1&id=1")
        let group = try await client.get("/xxl-job-admin/jobgroup/loadById?id=1")["content"]
        #expect(
            ["appname", "title", "addressList"].map { group?.text($0) } == [
                "商店:a b", "Shop", "http://a:1,http://b:1",
            ]
        )
        let id = try await client.get("/jobinfo/add?jobGroup=1&executorHandler=a").text("content")
        #expect(try await client.get("/jobgroup/remove?id=1").text("msg").contains("has jobs"))
        #expect(try await client.upload("/jobinfo/remove", "id", id).json["code"] == 200)
        #expect(try await client.get("/jobgroup/remove?id=1")["code"] == 200)
        // With the manual entry removed, only the registered address remains.
        #expect(
            try await client.get("/jobgroup/pageList").column("addressList", of: "data") == [
                "http://c:1/"
            ]
        )
        #expect(await client.cli.done("audit list").output.contains("group.delete"))
        #expect(
            try await client.send("POST /logout").header("set-cookie")?.contains("Max-Age=0")
                == true
        )
        try await client.cli.cluster.end()
    }

    @Test func `tell when a job is due, and how its runs have ended`() async throws {
        let client = try await ForeignClient(.xxlJob)
        try await client.send("POST /jobgroup/save", "appname=shop")
        let cron = "scheduleType=CRON&scheduleConf=0+0+9+1+1+%3F+2040"
        #expect(
            try await client.send("POST /jobinfo/nextTriggerTime", cron).json["content"] == [
                "2040-01-01 09:00:00"
            ]
        )
        let added = try await client.send(
            "POST /jobinfo/add",
            cron + "&jobGroup=1&executorHandler=a&odd=1"
        )
        #expect(added.leftOut == "odd")
        let id = added.json.text("content")
        try await client.send("GET /jobinfo/start?id=" + id)
        // The job is named after its handler and its id. With `nil`, the run stays open.
        for state in [RunState.succeeded, .failed, nil] {
            _ = try await client.cli.makeRuns(1, of: "a-" + id, ending: state)
        }
        let row = try await client.get("/jobinfo/pageList").items("data")[0]
        // The next time is 2040-01-01T09:00:00Z, in milliseconds.
        #expect(row["triggerNextTime"] == 2_209_021_200_000 && row["triggerLastTime"] != 0)
        // XXL-JOB's codes, newest first: 0 is running, 500 has failed and 200 has succeeded.
        let filters: [String: [Value]] = [
            // `logStatus=2` selects failed runs, and `start=2` skips the first two rows.
            "jobId=\(id)": [0, 500, 200], "jobId=9": [], "jobGroup=2": [], "logStatus=2": [500],
            "start=2": [200],
            // `filterTime` is the range `FROM - TO`; only the second one includes today.
            "filterTime=2001-01-01+00:00:00+-+2002-01-01+00:00:00": [],
            "filterTime=2001-01-01+00:00:00+-+2100-01-01+00:00:00": [0, 500, 200],
        ]
        for (filter, codes) in filters {
            let page = try await client.send("POST /joblog/pageList", filter).json
            #expect(page.column("handleCode", of: "data") == codes, "\(filter)")
        }
        try await client.cli.cluster.end()
    }

    @Test func `do not count the jobs of workers`() async throws {
        let cluster = try await MasterCluster(compat: [.xxlJob])
        for name in ["a", "b", "c"] {
            try await cluster.makeJob(name, ["worker": ["app": "shop", "handler": "close"]])
            let key = ObjectKey(tenant: "default", kind: .job, name: name)
            let record = try #require(try await cluster.store.object(key))
            // Together, the three padded jobs exceed what can be read without paging.
            let padding = [UInt8](repeating: 0x20, count: Limits.unpagedJobsBytes / 3)
            let policy = ClaimPolicy(try JobDocument.decodeBody(record.body))
            let edit = ObjectEdit(
                key: key,
                expecting: .any,
                uid: record.uid,
                change: .put(body: record.body + padding, policy: policy)
            )
            _ = try await cluster.store.commit(
                [edit],
                id: RequestID(name),
                author: "li",
                posting: []
            )
        }
        try await cluster.makeJob(
            "sweep",
            ["executor": ["app": "shop", "handler": "sweep", "id": 7]]
        )
        let token = try await cluster.token(tenant: "default", role: .operator)
        // The list has only the executor's job, and the size of the others does not make it fail.
        let answer = try await cluster.ask("POST", "/compat/xxl-job/\(token)/jobinfo/pageList")
        #expect(answer.document["recordsTotal"] == 1, "\(answer.document)")
        try await cluster.end()
    }
}
