internal import Vocabulary

/// The failure of an ``Activity`` that a test of a real cluster has asked for.
///
/// `ROTA_TEST_FAULTS` names a folder. A file `NAME.fail` or `NAME.hang` in it takes effect until it
/// is removed. The activity removes `NAME.unreached`, which tells a test that the activity has
/// reached this check.
package struct InjectedFault: Error, CustomStringConvertible {
    private static let folder = ProcessVariables.value(of: .testFaults)

    package static var isEnabled: Bool { folder != nil }

    package var description: String { "failure injected by ROTA_TEST_FAULTS" }

    /// Waits or throws if a test has asked for that for the activity `name`.
    package static func check(_ name: String) async throws(Self) {
        guard let folder else { return }
        FileStore.discard("\(folder)/\(name).unreached")
        while FileStore.exists("\(folder)/\(name).hang"), await Task.pause(for: .milliseconds(200))
        {}
        if FileStore.exists("\(folder)/\(name).fail") { throw Self() }
    }
}
