import API
import Manifests
import RotaCLI
import Testing
import Vocabulary

@Suite struct `Every kind of object` {
    /// A master that has one object of `kind`, and agrees to all else.
    private func fake(with name: String, of kind: ManifestKind) -> FakeSystem {
        let object = #"{"name":"\#(name)","version":1,"spec":{}}"#
        let path = "/v1/\(kind.plural)/\(PercentCoding.encode(name))"
        return FakeSystem(
            answer: Canned.routes([
                "GET /v1/\(kind.plural)?": Canned.json(Canned.list(object)),
                "GET \(path)": Canned.json(object), "DELETE \(path)": Canned.json(object),
            ])
        )
    }

    @Test(arguments: ManifestKind.allCases)
    func `is removed by its printed name, unless an object has that literal name`(
        kind: ManifestKind
    ) async {
        let printed = "\(kind.rawValue)/a"
        // `rm job/a` deletes the job `a`, or the job called `job/a` if there is one.
        for name in ["a", printed] {
            let fake = fake(with: name, of: kind)
            #expect(
                await fake.rota(kind.rawValue, "rm", printed, "--yes") == .done,
                "\(fake.errors)"
            )
            #expect(fake.output.contains("\(kind.rawValue)/\(name) deleted"))
        }
    }

    @Test(arguments: ManifestKind.allCases)
    func `has its names completed`(kind: ManifestKind) async {
        let fake = fake(with: "abc", of: kind)
        await fake.rota("__complete", "--", kind.rawValue, "rm", "a")
        #expect(fake.output.hasPrefix("abc"))
    }

    @Test(arguments: ManifestKind.allCases)
    func `shows what a master has put beside its spec`(kind: ManifestKind) async {
        let object = #"{"name":"a","spec":{},"labels":{"team":"shop"},"origin":"git"}"#
        let fake = FakeSystem(
            answer: Canned.routes(["GET /v1/\(kind.plural)/a": Canned.json(object)])
        )
        await fake.rota(kind.rawValue, "show", "a")
        #expect(fake.output.contains(/\nlabels +team=shop\norigin +git\n/), "\(fake.output)")
    }

    @Test func `is found in its list where a master shows no single one`() async {
        let pool = #"{"kind":"pool","name":"db","version":4,"spec":{"limit":2}}"#
        let fake = FakeSystem(
            answer: Canned.routes([
                "GET /v1/pools?": Canned.json(Canned.list(pool)),
                "GET /v1/pools/": Canned.problem(405, "Not this method"),
                "POST /v1/apply": Canned.json("{}"),
            ])
        )
        #expect(await fake.rota(line: "pool set db 3") == .done)
        #expect(fake.transcript.contains(#""spec":{"limit":3},"version":4"#))
        #expect(await fake.rota(line: "pool show other") == .notFound)
    }

    @Test func `that is deleted with a tenant is named in the confirmation prompt`() async {
        let fake = FakeSystem()
        #expect(await fake.rota(line: "tenant rm shop") == .refused)
        // The prompt names only the supporting kinds, such as channels, which go with the tenant.
        for kind in ManifestKind.allCases {
            #expect(
                fake.errors.contains(kind.plural) == (kind.objectKind.owner == .tenantSupporting)
            )
        }
    }
}
