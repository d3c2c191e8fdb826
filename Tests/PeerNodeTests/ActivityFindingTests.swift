import MemberAPI
import Platform
import Testing

@Suite struct `Activities that fail` {
    @Test func `share a finding if they have the same error`() {
        let refused = ActivityHealth.Failure.failing(error: "wrong password")
        let findings = CheckResult.all(of: [
            .loop("prune"): refused, .loop("windows"): refused, .loop("self-check"): .hanging,
            .storeCall("renew(_:)"): refused, .storeCall("pulse()"): refused,
        ])
        #expect(
            findings.map(\.detail) == [
                #"the member's background work "prune, windows" keeps failing: wrong password"#,
                #"the member's background work "self-check" does not finish"#,
                #"the member's "pulse, renew" calls to the store keep failing: wrong password"#,
            ]
        )
    }
}
