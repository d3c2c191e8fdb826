import RotaCLI
import TestSupport
import Testing

@Suite struct DoctorTests {
    private func finding(
        _ member: String,
        _ status: String,
        _ check: String,
        fix: String = ""
    ) -> String {
        #"{"member":"\#(member)","status":"\#(status)","check":"\#(check)","#
            + #""detail":"what was seen","mend":"\#(fix)"}"#
    }

    @Test func `equal findings share a line, the worst come last, and only FAIL fails the command`()
        async throws
    {
        let mild =
            [finding("n1", "WARN", "clock", fix: "timedatectl"), finding("", "OK", "store")]
            + (1...4).map { finding("n\($0)", "OK", "disk") }
        var transcript = ""
        for items in [mild, [finding("n2", "FAIL", "members", fix: "rota node rm n2")] + mild] {
            let answer = Canned.json(Canned.list(items.joined(separator: ",")))
            let fake = FakeSystem(answer: Canned.routes(["GET /v1/cluster/checks": answer]))
            await fake.rota("doctor")
            transcript += fake.transcript
        }
        let alone = FakeSystem()
        await alone.rota("doctor")
        await alone.rota("doctor", "--local")
        try expectGolden(transcript + alone.transcript, named: "doctor.txt")
    }
}
