import Testing
import Vocabulary

@testable import Imports

@Suite struct `An import that leaves something out` {
    private let secret = "{name: DIR, valueFrom: {secretKeyRef: {name: shop, key: dir}}}"

    private func cronJob(
        _ container: String,
        suspend: Bool = false,
        _ options: ImportKind.Options = .init()
    ) throws -> ImportedJob {
        let text = """
            kind: CronJob
            metadata: {name: sweep}
            spec:
              schedule: "@daily"
              suspend: \(suspend)
              jobTemplate: {spec: {template: {spec: {containers: [{\(container)}]}}}}
            """
        return try ImportKind.kubernetes.job(in: text, options)
    }

    private func timer(_ service: String) throws -> ImportedJob {
        try ImportKind.systemd.job(in: "[Timer]\nOnCalendar=daily\n[Service]\n" + service)
    }

    @Test(arguments: [
        ("command", "command: [sh, -c, 'rm -r $DIR/']"), ("command", "command: [rm, '$(DIR)/']"),
        ("args", "command: [sh, -c], args: ['rm -r ${DIR}/']"),
        ("args", "command: [sh, -c], args: ['rm -r ${DIR:-/tmp}']"),
        ("args", "command: [python3, -c], args: ['clear(os.environ[\"DIR\"])']"),
        ("workingDir", "command: [tidy], workingDir: '/srv/$(DIR)'"),
    ])
    func `refuses a container that names a secret variable`(field: String, text: String) throws {
        let refusal = try #require(cronJob("\(text), env: [\(secret)]").refusal)
        #expect(refusal.contains("containers.0.\(field): it uses DIR, which the job would not"))
        #expect(try cronJob("\(text), env: [{name: DIR, value: x}]").refusal == nil)
    }

    @Test func `refuses a variable that is made of a secret one, before it or after`() throws {
        let url = "{name: URL, value: 'file://$(DIR)'}"
        let later = "{name: DIR, value: /tmp}"
        // `place` is the index of `url` in the list. A later plain DIR does not make it safe.
        for (list, place) in [([secret, url], 1), ([url, secret], 0), ([secret, url, later], 1)] {
            let job = try cronJob("command: [tidy], env: [\(list.joined(separator: ", "))]")
            #expect(job.refusal?.contains("env.\(place): it uses DIR") == true, "\(list)")
        }
    }

    @Test func `uses the later of two variables with one name`() throws {
        let plain = "{name: DIR, value: /tmp}"
        #expect(try cronJob("command: [rm, '$(DIR)'], env: [\(plain), \(secret)]").refusal != nil)
        let taken = try cronJob("command: [/bin/rm, '$(DIR)'], env: [\(secret), \(plain)]")
        #expect(taken.refusal == nil)
        #expect(taken.spec["shell"]?["argv"] == ["/bin/rm", "/tmp"])
    }

    @Test(arguments: [
        // The script, the prefix of envFrom, and whether the script reads a variable that may be
        // imported under that prefix. LEVEL is set by env, and HOME does not count.
        ("rm $DIR", "", true), ("rm $(dir)", "", true), ("rm $DB_DIR", "DB_", true),
        ("rm $DIR", "DB_", false), ("rm $LEVEL $HOME $(date)", "", false),
        ("d=/tmp; rm $d", "", false), ("clear(os.getenv(\"DIR\"))", "", true),
        ("clear(os.environ[\"DIR\"])", "", true), ("printenv DIR", "", true),
        ("DIR=/x prepare; rm -r \"$DIR/\"", "", true), ("printenv LEVEL", "", false),
        ("curl -X POST a && echo DONE", "", false),
    ])
    func `assumes that any unset variable comes from envFrom`(
        script: String,
        prefix: String,
        isRefused: Bool
    ) throws {
        let job = try cronJob(
            "command: [sh, -c, '\(script)'], env: [{name: LEVEL, value: x}], "
                + "envFrom: [{prefix: '\(prefix)', secretRef: {name: shop}}]"
        )
        #expect((job.refusal?.contains("which may come from envFrom") ?? false) == isRefused)
    }

    @Test func `pauses a job that loses its image, and names what only the image can set`() throws {
        let job = try cronJob("image: 'shop:4', command: [sh, -c, 'rm $APP'], env: [\(secret)]")
        #expect(job.refusal == nil)
        let reason = try #require(job.manifest["pause"]?["reason"]?.string)
        #expect(reason.hasPrefix("imported with changes (image);"))
        let fate = job.fields["spec.jobTemplate.spec.template.spec.containers.0.image"]
        #expect("\(fate as Any)".contains("does not set APP"))
        #expect(try cronJob("command: [tidy]").manifest["pause"] != nil)
    }

    @Test func `enables a job without its image on request, unless it is suspended`()
        throws
    {
        var options = ImportKind.Options()
        options.accepted = [.image]
        #expect(try cronJob("image: shop, command: [tidy]", options).manifest["pause"] == nil)
        let suspended = try cronJob("image: shop, command: [tidy]", suspend: true, options)
        #expect(suspended.manifest["pause"] == ["reason": "disabled"])
        #expect(try cronJob("command: [rm, $(DIR)], env: [\(secret)]", options).refusal != nil)
    }

    @Test(arguments: [
        ("CacheDirectory=shop", "CACHE_DIRECTORY"),
        ("LoadCredential=a:/b", "CREDENTIALS_DIRECTORY"),
        ("PassEnvironment=A B\nPassEnvironment=C", "B"), ("Type=oneshot", "INVOCATION_ID"),
    ])
    func `refuses a service that names a variable of systemd's`(line: String, name: String) throws {
        let unit = "\(line)\nExecStart=/bin/true\nExecStartPre=/bin/rm -r ${\(name)}/\n"
        #expect(try timer(unit).refusal?.contains("ExecStartPre: it uses \(name),") == true)
        #expect(try timer(unit + "Environment=\(name)=/tmp").refusal == nil)
        #expect(try timer("\(line)\nExecStart=/bin/echo $OPTIONS").refusal == nil)
    }

    @Test func `takes a service that only sets a variable of systemd's`() throws {
        let line = "ExecStart=/usr/bin/env XDG_RUNTIME_DIR=/run/user/1000 notify-send hi"
        #expect(try timer(line).refusal == nil)
        // systemd fills this in before any shell has set it.
        let filled = "ExecStart=/bin/sh -c 'true; MAINPID=1; kill ${MAINPID}'"
        #expect(try timer(filled).refusal != nil)
    }

    @Test(arguments: ["RootImage", "RootDirectory"])
    func `pauses a service that had a root of its own`(key: String) throws {
        #expect(try timer("\(key)=/srv/jail\nExecStart=/bin/true").unaccepted == [.image])
        #expect(try timer("ExecStart=/bin/true").pauseReason == nil)
    }

    @Test(arguments: [
        // The script, and the variable for which it is refused. Cronicle sets JOB_* and the
        // parameter SHOP; MODE is imported. A variable that the script surely sets first is safe.
        ("echo $JOB_NOW", "JOB_NOW"), ("echo ${JOB_ODD}", "JOB_ODD"), ("rm $MODE", nil),
        ("rm $SHOP", "SHOP"), ("JOB_OWN=1; echo $JOB_OWN $OTHER JSON", nil),
        ("JOB_ID=$(submit); echo $JOB_ID", nil), ("echo $JOB_ID; JOB_ID=1", "JOB_ID"),
        ("for a in b; do JOB_ID=$(submit $a); echo $JOB_ID; done", nil),
        ("for JOB_ID in 1 2; do echo $JOB_ID; done", nil), ("SHOP=/x prepare; rm $SHOP", "SHOP"),
        ("if test -d /x; then SHOP=/x; fi; rm $SHOP", "SHOP"),
        ("if test -d /x; then SHOP=/x; else rm $SHOP; fi", "SHOP"),
        ("test -d /x && SHOP=/x; rm $SHOP", "SHOP"), ("cd / && SHOP=/x && rm $SHOP", nil),
    ])
    func `refuses a script that names a variable of Cronicle's`(
        script: String,
        name: String?
    )
        throws
    {
        let export = """
            global/plugins/0 - {"items":[{"id":"shellplug","env":{"MODE":"live"}}]}
            global/schedule/0 - {"items":[{"id":"e1","title":"a","plugin":"shellplug",\
            "params":{"script":"\(script)","shop":"north","json":0}}]}
            """
        let refusal = try ImportKind.cronicle.job(in: export).refusal
        #expect(refusal?.prefix { $0 != "," } == name.map { "params.script: it uses \($0)"[...] })
    }

    /// Cronicle fills in placeholders in square brackets; `[1]` is not taken for one.
    @Test(arguments: [("[now]", true), ("[params/shop]", true), ("[1]", false)])
    func `refuses a request with a placeholder of Cronicle's`(text: String, isRefused: Bool) throws
    {
        let event = #"{"title":"a","plugin":"urlplug","params":{"url":"http://a/?at=\#(text)"}}"#
        #expect((try ImportKind.cronicle.job(in: event).refusal != nil) == isRefused)
    }
}
