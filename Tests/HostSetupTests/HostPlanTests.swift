import Foundation
import HostSetup
import Platform
import Testing
import Vocabulary

@Suite struct `The plan of a host` {
    private let root = URL(filePath: #filePath).appending(path: "../../..").standardized

    private func text(_ path: String) throws -> String {
        try String(contentsOf: root.appending(path: path), encoding: .utf8)
    }

    @Test(arguments: MemberProgram.allCases)
    func `is what the packages install, with every setting`(program: MemberProgram) throws {
        #expect(
            try text("packaging/etc/\(program.rawValue).conf")
                == HostPlan().settingsText(of: program)
        )
        #expect(try text("debian/changelog").hasPrefix("rota (\(rotaVersion)) "))
    }

    @Test func `keeps what the owner has set, unless it was told otherwise`() throws {
        let present =
            try HostPlan().settingsText(of: .node).replacing("0.0.0.0:8471", with: "10.0.0.1:443")
            + "slots = 4\n"
        var plan = HostPlan()
        plan.address = SocketAddress("10.0.0.1:0")
        #expect(
            try plan.settingsText(of: .node, over: present)
                == present.replacing("advertise = auto", with: "advertise = 10.0.0.1:8473")
        )
    }

    @Test(arguments: [("127.0.0.1:0", "127.0.0.1:8470"), ("[2001:db8::7]:0", "[::]:8470")])
    func `derives the listen address from its address`(address: String, listen: String) throws {
        var plan = HostPlan()
        plan.address = SocketAddress(address)
        #expect(try plan.settingsText(of: .master).contains("\nlisten = \(listen)\n"))
    }
}
