import CronEval
import Documents
import Foundation
import Manifests
import Platform
import TestSupport
import Testing
import Vocabulary

@testable import Imports

@Suite struct `An import` {
    private static let folder = URL(filePath: #filePath).appending(
        path: "../../../examples/imports"
    ).standardized.path
    private let zones = ZoneCatalog(load: ZoneInfoFiles.bytes(named:))

    @Test(arguments: ImportKind.allCases)
    func `of the examples matches the golden files, and a master accepts every job`(
        kind: ImportKind
    ) throws {
        let folder = "\(Self.folder)/\(kind.rawValue)/"
        let names = try FileManager.default.contentsOfDirectory(atPath: folder).sorted()
        var files: [String: String?] = [:]
        for name in names {
            files["/" + name] = try String(contentsOfFile: folder + name, encoding: .utf8)
        }
        var text = ""
        // A systemd service file is not imported by itself, but read through its timer.
        for file in names where !file.hasSuffix(".service") {
            for job in try kind.plan(at: "/" + file, files).jobs {
                text += "== \(file): \(job.title)\n"
                if job.refusal == nil {
                    text += YAML.text(job.manifest, keyOrder: .ofManifests)
                    let spec = try JobDocument.decodeSpec(job.spec, zones: zones)
                    #expect(spec.fieldsWithoutEffect.isEmpty, "\(job.title)")
                }
                text += job.fields.map { "# \($0): \($1)\n" }.sorted().joined()
            }
        }
        try expectGolden(text, named: "\(kind.rawValue).txt")
    }

    @Test(arguments: [
        // In systemd, `~N` is the Nth last day of the month; in cron, `L-N` is N days before the
        // last. `+5` means that the weekday must match as well as the day of the month.
        ("daily", "0 0 * * *"), ("weekly", "0 0 * * 1"), ("*:0/15", "0/15 * * * *"),
        ("quarterly", "0 0 1 1,4,7,10 *"), ("Sat,Sunday 8..10:05:30", "30 5 8-10 * * 6,0"),
        ("Fri *-*-13", "0 0 13 * +5"), ("2030-01-31 09:00", "0 0 9 31 1 * 2030"),
        // Both `~1..6/2` and `~5/2` select the fifth last, third last and last days.
        ("*-*~1..6/2", "0 0 L-4,L-2,L * *"),
        ("*-02~03", "0 0 L-2 2 *"), ("*-*~5/2", "0 0 L-4,L-2,L * *"),
        ("12-24 18:00 UTC", "0 18 24 12 *"), ("semi-annually", "0 0 1 1,7 *"),
        ("biannually", "0 0 1 1,7 *"),
        ("27-03-05", "0 0 0 5 3 * 2027"), ("4:00:00.000", "0 4 * * *"),
        ("@1830000000", "@at 1830000000"),
    ])
    func `reads the calendar events of systemd`(event: String, cron: String) throws {
        #expect(try SystemdTime.schedule(event).cron == cron)
    }

    @Test(arguments: ["often", "1:2:3.5", "*-*-*-*", "*-*~0", "Mon Tue Wed", "12:"])
    func `refuses an invalid calendar event`(event: String) {
        #expect(throws: Untranslatable.self) { try SystemdTime.schedule(event) }
    }

    @Test(arguments: [
        ("1", "SUN"), ("2-6", "MON-FRI"), ("6#3", "FRI#3"), ("6L", "FRIL"), ("L", "SAT"),
        ("2/2", "MON-SAT/2"), ("1,7", "SUN,SAT"), ("MON", "MON"), ("*/2", "*/2"),
    ])
    func `counts the weekdays of Quartz from Sunday`(theirs: String, ours: String) throws {
        #expect(try XXLJob.schedule(ofQuartz: "0 0 1 ? * \(theirs)") == "0 0 1 ? * \(ours)")
    }

    @Test func `prefixes parents too, and refuses the children of what it refuses`() throws {
        var options = ImportKind.Options()
        (options.prefix, options.zone) = ("old/", "Asia/Shanghai")
        let task = "executor: shell, executor_config: {command: x}"
        let found = try ImportKind.dkron.jobs(
            in: """
                - {name: a, schedule: "@daily", \(task)}
                - {name: b, parent_job: a, \(task)}
                - {name: c, schedule: "0 61 * * * *", \(task)}
                - {name: d, parent_job: c, \(task)}
                - {name: a, \(task)}
                """,
            options
        )
        // `c` has an invalid minute, `d` is its child, and the second `a` repeats a name.
        #expect(found.map { $0.refusal == nil } == [true, true, false, false, false])
        #expect(found[0].spec["time_zone"] == "Asia/Shanghai")
        #expect(found[1].spec["after"] == "old/a")
    }

    @Test(arguments: ImportKind.allCases)
    func `survives damaged examples, seed 7`(kind: ImportKind) throws {
        var chance = SeededGenerator(seed: 7)
        let folder = "\(Self.folder)/\(kind.rawValue)/"
        for file in try FileManager.default.contentsOfDirectory(atPath: folder).sorted() {
            let whole = Array(try String(contentsOfFile: folder + file, encoding: .utf8))
            for _ in 0..<60 {
                var text = whole
                let place = Int.random(in: text.indices, using: &chance)
                text[place] = "0-:~/ %$\\\"9".randomElement(using: &chance) ?? " "
                for job in (try? kind.jobs(in: String(text))) ?? [] {
                    #expect(job.refusal != nil || ObjectKey.isValid(name: job.name))
                }
            }
        }
    }
}
