import ReferencePages
import HostSetup
import PeerNode
import TestSupport
import Testing

@Suite struct `The reference of rota-node` {
    @Test func `matches its command table`() throws {
        let page = NodeCommand.table.daemonReferencePage
        try expectGolden(page, named: "../../../docs/reference/rota-node.md")
    }
}
