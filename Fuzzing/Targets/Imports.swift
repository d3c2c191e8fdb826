// Any text as another scheduler's export; its first line says whose.

internal import CronEval
internal import Documents
internal import Imports
internal import Vocabulary

func fuzzImports(_ bytes: [UInt8]) {
    let head = bytes.prefix { $0 != 0x0A }
    guard let kind = ImportKind(rawValue: String(decoding: head, as: UTF8.self)) else { return }
    let text = String(decoding: bytes.dropFirst(head.count + 1), as: UTF8.self)
    checkEscapes(text)
    var options = ImportKind.Options()
    if bytes.count.isMultiple(of: 2) {
        options.prefix = "old/"
        options.zone = "Asia/Tokyo"
        options.apps = ["*": "shop"]
    }
    func read() throws(Problem) -> [ImportedJob] {
        try kind.plan(of: text, at: "a.timer", options, zones: SystemZones.catalog).jobs
    }
    let jobs: [ImportedJob]
    do throws(Problem) {
        jobs = try read()
    } catch {
        return check(!error.detail.isEmpty && error.detail.utf8.count < 1_000, "\(error)")
    }
    // Two dictionaries list the same entries in different orders, which must not show.
    check((try? read()) == jobs, "the second import is another: \(jobs)")
    let taken = jobs.filter { $0.refusal == nil }
    let names = taken.map(\.name)
    check(names.allSatisfy { ObjectKey.isValid(name: $0) }, "no names: \(names)")
    check(Set(names).count == names.count, "a name is there twice: \(names)")
    taken.forEach(checkTaken)
}

/// Imports hand foreign text to shells and to templates, which both go by bytes.
private func checkEscapes(_ text: String) {
    let filled = try? TaskTemplate(Value.escapingBraces(text).string ?? "").filled(with: [:])
    check(filled?.utf8.elementsEqual(text.utf8) == true, "a template changes it: \(text)")
    let word = Array(text.shellQuoted.utf8)
    guard word != Array(text.utf8) else { return }
    let pieces = word.dropFirst().dropLast()
        .split(separator: #"'\''"#.utf8, omittingEmptySubsequences: false)
    check(!pieces.joined().contains(0x27), "a quote ends the word: \(text)")
    check(pieces.joined(separator: [0x27]).elementsEqual(text.utf8), "another word: \(text)")
}

private func checkTaken(_ job: ImportedJob) {
    let tasks = ["shell", "http", "executor"].filter { job.spec[$0] != nil }
    check(tasks.count == 1, "a job with the tasks \(tasks): \(job)")
    // The largest request that a master takes.
    check(JSON.bytes(job.manifest).count <= 4 << 20, "a small export became a huge job")
    for text in job.spec["http"]?.allStrings ?? [] where text != job.spec["http"]?.text("method") {
        // Other schedulers fill nothing in, so nothing in their requests may name a secret.
        let isPattern = text == job.spec["http"]?.text("expect_body")
        check(isPattern || (try? TaskTemplate(text))?.isPlain == true, "a template: \(text)")
    }
}
