import CronEval
import Crontab
import Documents
import Platform
import TestSupport
import Testing
import Vocabulary

@Suite struct CrontabTests {
    private static let userCrontab = """
        # m h  dom mon dow   command
        SHELL=/bin/bash
        PATH = "/usr/local/bin:/usr/bin:/bin"
        MAILTO=ops@acme.example
        MAILTO=""

        */5 * * * * /opt/sync.sh
        0 3 * * * pg_dump -Fc shop | gzip > /backup/shop.$(date +\\%F).gz
        @daily /usr/bin/certbot -q renew
        @reboot /opt/agent
        @midnite /opt/typo
        30 2 * * 1-5 cd /srv/app && php artisan schedule:run >> /dev/null 2>&1
        15 4 * * * flock -n /tmp/r.lock nice -n 19 /opt/scripts/report.py --all
        0 0 1 * * mail -s "It's%0" boss%Dear boss,%%the month begins.
        */10 * * * * [ -x /usr/lib/php/sessionclean ] && /usr/lib/php/sessionclean
        1 2 3
        0 25 * * * /bin/never
        0 0 30 2 * /bin/february
        \t 7 7 * * 7 sleep 30; curl -fsS https://hc.example/ping/1 > /dev/null
        GREETING='hello  world'
        CRON_TZ=Asia/Shanghai
        0 9 * * * python3 -m reports.daily --to=$GREETING
        0 9 * * * python3 -m reports.daily --again
        TZ=Europe/Berlin
        RANDOM_DELAY=30
        HOME=/srv/app
        5 5 * * * A=1 B=2 ./run_all.sh
        0 1 * * * root /usr/sbin/tool
        0 1 * * *
        2 2 * * * echo done
        3 3 * * * /opt/备份.sh
        4 4 * * * sudo -u postgres /usr/bin/vacuumdb --all
        """

    private func plan(
        _ text: String,
        layout: CrontabFile.Layout = .user,
        zone: String? = nil,
        prefix: String = ""
    ) throws -> CrontabPlan {
        var options = CrontabOptions()
        options.zone = zone
        options.prefix = prefix
        let host = CrontabHost(
            isUser: { ["mail", "backup", "games"].contains($0) },
            isFile: { $0 == "/usr/bin/mail" }
        )
        return CrontabPlan(
            try CrontabFile(reading: Array(text.utf8), layout: layout, on: host),
            options,
            zones: ZoneCatalog { ZoneInfoFiles.bytes(named: $0) }
        )
    }

    private func transcript(_ plan: CrontabPlan) -> String {
        var text = ""
        for line in plan.lines {
            text += "\(line.number): \(line.text)\n"
            switch line.outcome {
            case .noted(let note): text += "   → \(note)\n"
            case .refused(let reason): text += "   ✕ \(reason)\n"
            case .job(let name, let words, let notes):
                text += "   → job \(name), \(words)\n"
                for note in notes { text += "     note: \(note)\n" }
            }
        }
        for manifest in plan.manifests {
            text += String(decoding: JSON.bytes(manifest), as: UTF8.self) + "\n"
        }
        return text
    }

    @Test func `a user's crontab becomes jobs, and what cannot says why`() throws {
        try expectGolden(transcript(try plan(Self.userCrontab)), named: "crontab-user.txt")
    }

    @Test func `a system crontab has a user before each command`() throws {
        let text = """
            SHELL=/bin/sh
            17 *\t* * *\troot    cd / && run-parts --report /etc/cron.hourly
            25 6\t* * *\troot\ttest -x /usr/sbin/anacron || { cd / && run-parts /etc/cron.daily; }
            09,39 * * * * www-data [ -x /usr/lib/php/sessionclean ] && /usr/lib/php/sessionclean
            0 4 * * * postgres psql -c 'select 1'
            5 5 * * * root
            """
        try expectGolden(
            transcript(try plan(text, layout: .system, zone: "Asia/Shanghai", prefix: "web1/")),
            named: "crontab-system.txt"
        )
    }

    @Test func `names are valid, unique and the same each time`() throws {
        let lines = (0..<200).map { "0 0 * * * /opt/\(String(repeating: "x", count: $0)).sh" }
        let text = (lines + lines).joined(separator: "\n")
        let names = try plan(text).manifests.compactMap { $0["name"]?.string }
        #expect(Set(names).count == 400)
        #expect(names.allSatisfy { $0.utf8.count <= 127 })
        #expect(try names == plan(text).manifests.compactMap { $0["name"]?.string })
    }

    @Test func `a name is valid behind a prefix, whatever the command begins with`() throws {
        let lines = """
            7 7 * * * (sleep 5; echo on > /tmp/late) &
            8 7 * * * "/opt/my backup" --full
            9 7 * * * ../x
            """
        let names = try plan(lines, prefix: "bg/").manifests.compactMap { $0["name"]?.string }
        #expect(names == ["bg/sleep", "bg/opt-my", "bg/x"])
    }

    @Test func `carriage returns and a missing last newline do not matter`() throws {
        let entries = try plan("0 0 * * * /bin/a\r\n1 1 * * * /bin/b\r").manifests
        #expect(
            entries.compactMap { $0["spec"]?["shell"]?["command"]?.string } == [
                "/bin/a", "/bin/b",
            ]
        )
    }

    /// Lines of other crons and other files, each by itself; `system` are read with a user field.
    private static let others: [(text: String, layout: CrontabFile.Layout)] = [
        ("5 1\t* * *\tbackup\t/opt/backup", .user),
        ("17 *\t* * *\troot\tcd / && run-parts /x", .user),
        ("5 5 * * * mail -s hello boss", .user), ("5 5 * * * games", .user),
        ("5 1 * * * /opt/backup --full", .system), ("0 5 4 * * * /opt/backup", .user),
        ("0 5 4 * * * * /opt/backup", .user), ("0 5 4 * * MON-FRI /opt/backup", .user),
        ("0 5 4 * * * root /opt/backup", .system),
        ("@monthly 45 cron.monthly run-parts /etc/cron.monthly", .user),
        ("1 5 cron.daily run-parts /etc/cron.daily", .user), ("3 5 rare /opt/rare", .user),
        ("0 4 * * * -ns /opt/a", .user), ("0 4 * * * -x /opt/a", .user),
        ("0 4 * * * root -q /opt/a", .system), ("\"0 4 * * *\" /opt/backup", .user),
        ("-*/15 * * * * root run-crons", .system), ("0~59 3 * * * /opt/a", .user),
        ("~ 4 * * * /opt/a", .user), ("~30/10 4 * * ~ /opt/a", .user), ("H 3 * * * /opt/h", .user),
        ("@every_minute /opt/a", .user), ("@every_second /opt/a", .user), ("@600 /opt/a", .user),
        ("@every 5m /opt/a", .user), ("0 22-2 * * * /opt/a", .user),
        ("0 0 * * fri-mon /opt/b", .user), ("0 0 13 * fri-mon /opt/b", .user),
        ("0 1,22-2 * * * /opt/a", .user), ("5/10 * * * * /opt/a", .user),
        ("0 0 L * * /opt/a", .user), ("0 4\u{A0}* * * /opt/backup", .user),
        ("0 4 * * *\u{A0}/opt/backup", .user), ("0 4 * * * /opt/backup\u{A0}--full", .user),
        ("30 8 * * * /opt/bak > $(date +%F).log", .user),
    ]

    @Test func `lines of other crons are accepted if they are plain, and else refused`() throws {
        var text = ""
        for (line, layout) in Self.others {
            let plan = try plan(line, layout: layout)
            text += layout == .system ? "(with a user) " : ""
            text += transcript(plan).escapingInvisibles.replacing("U+000A", with: "\n")
        }
        try expectGolden(text, named: "crontab-others.txt")
    }

    @Test func `variables have the meaning that cron gives them, and odd ones are reported`() throws
    {
        let addresses = (1...14).map { "person.number\($0)@example.com" }.joined(separator: ",")
        let text = """
            PATH=$PATH:/opt/bin
            MAILTO=\(addresses)
            0 1 * * * /opt/a
            RANDOM_DELAY=30
            0 2 * * * /opt/b
            RANDOM_DELAY=soon
            START_HOURS_RANGE=3-22
            CRON_TZ=Mars/Phobos
            0 3 * * * /opt/c
            CRON_TZ=Europe/Berlin
            0 4 * * * /opt/d
            USER=kim
            LOGNAME=kim
            ROTA_X=1
            0 5 * * * /opt/e
            """
        try expectGolden(transcript(plan(text)), named: "crontab-variables.txt")
    }

    @Test func `a comment right above a line describes its job`() throws {
        let text = """
            # m h  dom mon dow   command
            0 1 * * * /opt/a
            #Ansible: Nightly backup
            0 2 * * * /opt/b
            # mails the invoices
            # to everybody
            0 3 * * * /opt/c
            # an old one

            0 4 * * * /opt/d
            #0 5 * * * /opt/old
            0 5 * * * /opt/e
            # *  *  *  *  * user command
            # |  |
            0 6 * * * /opt/f
            # MAILTO=x
            0 7 * * * /opt/g
            """
        // Column headings, disabled lines and comments before a blank line describe no job.
        let found = try plan(text).manifests.map { $0["spec"]?["description"]?.string }
        #expect(
            found == [nil, "Nightly backup", "mails the invoices to everybody", nil, nil, nil, nil]
        )
    }

    @Test func `a corrupt line is refused alone, and a byte order mark is ignored`() throws {
        // 0xFC is "ü" in Latin-1, and is not valid UTF-8.
        let bytes =
            Array("\u{FEFF}MAILTO=ops\r\n0 1 * * * /opt/M".utf8) + [0xFC] + Array("ller\r\n".utf8)
        let more = Array("0 2 * * * /opt/a\r\n\u{FEFF}0 3 * * * /opt/b\r\n".utf8)
        let file = try CrontabFile(reading: bytes + more, layout: .user)
        let plan = CrontabPlan(file, CrontabOptions(), zones: ZoneCatalog { _ in nil })
        #expect(plan.manifests.map { $0["spec"]?["owner"] } == ["ops", "ops"])
        guard case .refused(let reason) = plan.lines[1].outcome else {
            Issue.record("\(plan.lines[1])")
            return
        }
        #expect(reason.contains("line 2 is not UTF-8") && reason.contains("iconv"))
        let utf16 = "\u{FEFF}0 4 * * * /opt/ü\r\n".utf16.flatMap {
            [UInt8($0 & 0xFF), UInt8($0 >> 8)]
        }
        let read = try CrontabFile(reading: utf16, layout: .user)
        #expect(read.lines.first?.text == "0 4 * * * /opt/ü")
    }

    @Test func `plans thousands of jobs, and refuses those with too many variables`() throws {
        let many = (0..<2_000).map { "0 1 * * * /opt/report.sh shop\($0)" }.joined(separator: "\n")
        let names = Set(try plan(many).manifests.compactMap { $0["name"]?.string })
        #expect(names.count == 2_000 && names.contains("opt-report-shop1999"))
        // A job can have 256 variables, of which cron sets 3. Job N has N variables above it, so
        // all jobs after the 253rd are refused.
        let mixed = (0..<2_000).map { "V\($0)=x\n0 1 * * * /opt/a\($0)" }.joined(separator: "\n")
        let plan = try plan(mixed)
        #expect(plan.manifests.count == 253 && plan.refusedCount == 1_747)
    }

    @Test func `a line with more variables above it than a job can have keeps none of them`() throws
    {
        let text = (0..<5_000).map { "V\($0)=xxxxxxxxxx\n* * * * * /opt/p\($0)" }
            .joined(separator: "\n")
        let file = try CrontabFile(reading: Array(text.utf8), layout: .user)
        let kept = file.lines.reduce(0) { sum, line in
            guard case .entry(let entry) = line.content else { return sum }
            return sum + entry.settings.environment.count
        }
        // Job N keeps its N variables up to N = 253, and the later ones keep none.
        #expect(kept == 253 * 254 / 2)
        let last = try plan(text).lines.last?.outcome
        let reason = "there are 5000 variables above it, but a job can have at most 253"
        #expect(last == .refused(reason))
    }
}
