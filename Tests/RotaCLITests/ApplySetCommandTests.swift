import Documents
import RotaCLI
import Testing
import Vocabulary

@Suite struct `The option --set` {
    private static let follower = "{name: a, spec: {shell: x, pool: theirs}}"

    /// A master that answers every request with a plan to delete `a`, plus the JSON `members`.
    ///
    /// A master that supports sets confirms the set in the member `set`.
    private func fake(answering members: String, file: String = follower) -> FakeSystem {
        let plan =
            #"{"rev":"1.2","results":[{"kind":"job","name":"a","action":"delete"}]\#(members)}"#
        return FakeSystem(files: ["jobs.yaml": file], answer: { _ in Canned.json(plan) })
    }

    @Test func `goes to the master, for the plan and for the change`() async {
        let fake = fake(answering: #","set":"shop""#)
        let code = await fake.rota(line: "apply -f jobs.yaml --set shop --prune --take-over --yes")
        #expect(code == .done)
        let query = "http://m1/v1/apply?prune=1&set=shop&take_over=1"
        #expect(fake.calls.map(\.url) == [query + "&dry_run=1", query])
    }

    @Test func `changes nothing through a master that ignores it`() async {
        let fake = fake(answering: "")
        #expect(await fake.rota(line: "apply -f jobs.yaml --set shop --prune --yes") == .failed)
        #expect(fake.calls.count == 1)
        #expect(fake.errors.contains("too old to support --set"))
    }

    @Test(arguments: ["", "My Shop"], ["apply -f jobs.yaml", "export"])
    func `is refused unless it is a name`(name: String, command: String) async {
        let fake = fake(answering: "")
        #expect(await fake.rota(line: "\(command) --set '\(name)'") == .usage)
        #expect(fake.calls.isEmpty)
    }

    @Test func `lets a check pass what another set may have`() async {
        // The job uses the pool `theirs`, which is not in the file and would be pruned. With
        // `--set`, that pool may belong to another set.
        let check = "apply --check -f jobs.yaml --prune --prune-kind pool"
        #expect(await fake(answering: "").rota(line: check) == .failed)
        #expect(await fake(answering: "").rota(line: check + " --set shop") == .done)
        // A manifest that names a different set than `--set` is an error.
        let other = fake(answering: "", file: "{name: a, set: bank, spec: {shell: x}}")
        #expect(await other.rota(line: "apply --check -f jobs.yaml --set shop") == .failed)
    }

    @Test func `of a manifest is left out by add, which says so`() async {
        let fake = fake(answering: "", file: "{name: a, set: bank, spec: {shell: x}}")
        #expect(await fake.rota(line: "job add -f jobs.yaml") == .done)
        #expect(fake.errors.contains("set is ignored; to apply it, use rota apply -f jobs.yaml"))
    }

    @Test func `filters an export, which keeps the set field`() async {
        // The pool `a` is in the set `shop`, `b` is in `bank`, and `c` is in no set.
        let objects = [#""a","set":"shop""#, #""b","set":"bank""#, #""c""#]
            .map { #"{"name":\#($0),"spec":{"limit":1}}"# }
        let page = Canned.json(Canned.list(objects.joined(separator: ",")))
        let fake = FakeSystem(answer: { _ in page })
        #expect(await fake.rota(line: "export pool --set shop -o jsonl") == .done)
        #expect(
            fake.output == #"{"kind":"pool","name":"a","set":"shop","spec":{"limit":1}}"# + "\n"
        )
        #expect(
            await FakeSystem(answer: { _ in page }).rota(line: "export --set none") == .notFound
        )
    }
}
