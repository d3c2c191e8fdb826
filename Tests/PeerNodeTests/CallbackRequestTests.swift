import API
import Documents
import Runner
import Testing

@Suite struct `The description of a callback` {
    @Test(arguments: CallbackRequest.End.allCases)
    func `has the fields that a runner reads`(end: CallbackRequest.End) throws {
        var request = CallbackRequest()
        request.state = OpenEnum(end)
        request.message = "no such file"
        let outcome = try CallbackOutcome(body: JSON.bytes(request.value))
        #expect(outcome == CallbackOutcome(succeeded: end == .succeeded, message: "no such file"))
    }
}
