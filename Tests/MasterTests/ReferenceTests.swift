import ReferencePages
import HostSetup
import Master
import TestSupport
import Testing

@Suite struct `The reference of rota-master` {
    @Test func `is what its table says`() throws {
        let page = MasterCommand.table.daemonReferencePage
        try expectGolden(page, named: "../../../docs/reference/rota-master.md")
    }
}
