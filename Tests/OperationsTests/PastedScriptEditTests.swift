// Saving a command with a `#!` line in a cluster that is half upgraded.

import Operations
import Synchronization
import Testing
import Vocabulary

@Suite struct `Saving a pasted script` {
    /// An old member runs every command with `/bin/sh`, so `#!/bin/sh` needs no warning.
    @Test(arguments: [("bash", true, true), ("bash", false, false), ("sh", true, false)])
    func `warns of members that ignore its first line`(
        shell: String,
        hasOldMember: Bool,
        warns: Bool
    ) async throws {
        let shop = try ServiceFixture()
        if hasOldMember { shop.fleet.outdated.withLock { $0 = [NodeName("n2")] } }
        let job: Value = ["name": "a", "spec": ["shell": .string("#!/bin/\(shell)\ntrue")]]
        let warnings = try await shop.operations.manifests.apply([job], as: .editor).steps.flatMap(
            \.warnings
        )
        #expect(warnings.map(\.code) == (warns ? ["first-line-needs-release"] : []))
    }
}
