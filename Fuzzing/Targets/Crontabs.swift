// Any bytes as a crontab of either layout, planned, and imported a second time.

internal import CronEval
internal import Crontab
internal import Vocabulary

private let host = CrontabHost(isUser: { $0 == "ada" }, isFile: { $0.hasSuffix("/backup") })

func fuzzCrontabs(_ bytes: [UInt8]) {
    for layout in [CrontabFile.Layout.user, .system] {
        guard let file = try? CrontabFile(reading: bytes, layout: layout, on: host) else { return }
        let numbers = file.lines.map(\.number)
        check(zip([0] + numbers, numbers).allSatisfy { $0 < $1 }, "lines out of order: \(numbers)")
        check(numbers.last ?? 0 <= bytes.count, "a line beyond the end")
        file.lines.forEach(checkLine)

        var options = CrontabOptions()
        options.prefix = layout == .user ? "" : "web-"
        let plan = CrontabPlan(file, options, zones: SystemZones.catalog)
        check(plan.lines.map(\.number) == numbers, "a line has no outcome")
        checkJobs(of: plan)
    }
}

private func checkLine(_ line: CrontabFile.Line) {
    switch line.content {
    case .variable(let name, _, let note): check(!name.isEmpty && !note.isEmpty, "\(line)")
    case .refused(let reason): check(!reason.isEmpty, "a refusal without words: \(line)")
    case .entry(let entry):
        check(!entry.command.isEmpty, "no command: \(line)")
        check(entry.description.utf8.count <= JobSpec.Limits.descriptionBytes, "a long description")
        // cron goes by bytes: the command is the end of its line, up to a bare percent sign.
        let text = Array(line.text.utf8)
        let isCut = zip([0] + text, text).contains { $0 != 0x5C && $1 == 0x25 }
        let kept = entry.command.utf8.count { $0 == 0x25 }
        let hasOwn = text.dropLast(entry.command.utf8.count).contains(0x25)
        check(!isCut || hasOwn || kept < text.count { $0 == 0x25 }, "not cut at %: \(line)")
        guard !text.contains(0x25) else { return }
        let end = text.reversed().drop { $0 == 0x20 || $0 == 0x09 }
        check(end.starts(with: entry.command.utf8.reversed()), "another command: \(line)")
        check(entry.input == nil, "input without a percent sign: \(line)")
    }
}

private func checkJobs(of plan: CrontabPlan) {
    let names = plan.jobs.map(\.name)
    check(names.allSatisfy { ObjectKey.isValid(name: $0) }, "no names: \(names)")
    check(Set(names).count == names.count, "a name is there twice: \(names)")
    let told = plan.lines.compactMap { line -> String? in
        if case .job(let name, _, _) = line.outcome { name } else { nil }
    }
    check(told == names, "the lines tell of other jobs: \(told)")
    // The same crontab again changes nothing.
    let fit = EarlierImport(plan.manifests, plan.options).match(plan.jobs)
    check(fit.gone.isEmpty && fit.names.sorted() == names.sorted(), "\(names) became \(fit)")
}
