import ReferencePages
import CommandTable
import HostSetup
import TestSupport
import Testing

@Suite struct `The reference of settings` {
    @Test func `is what the daemons' options say`() throws {
        let node = MemberProgram.node.settings
        let master = MemberProgram.master.settings
        let page = """
            # Settings

            `rota-node` reads `/etc/rota/node.conf`, and `rota-master` `/etc/rota/master.conf`.
            Each setting has the name of its flag, and a flag wins over it.
            Defaults are shown in parentheses.
            [Managing hosts](../operate/hosts.md) says how to change one, and
            [rota](rota.md#environment) has those of the command line.
            This page is generated.

            ## Of every member

            \(CommandTable.settingsTable(of: node.filter(master.contains)))

            ## Of a node

            \(CommandTable.settingsTable(of: node.filter { !master.contains($0) }))

            ## Of a master

            \(CommandTable.settingsTable(of: master.filter { !node.contains($0) }))

            """
        try expectGolden(page, named: "../../../docs/reference/settings.md")
    }
}
