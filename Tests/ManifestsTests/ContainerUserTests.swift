// The advice for a container's `user`, which is a numeric id in other tools.

import Fields
import Manifests
import Testing
import Vocabulary

@Suite struct `The user of a container` {
    @Test(arguments: [1_000, "1000", "1000:1000"] as [Value])
    func `is refused with a hint if it is an id`(user: Value) {
        let problem = #expect(throws: Problem.self) {
            try ContainerTask(checking: ["image": "alpine", "user": user])
        }
        #expect(problem?.errors.contains { "\($0)".contains("set map_user") } == true)
    }
}
