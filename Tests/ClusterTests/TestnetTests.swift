// The shell functions that start and end the members of a testnet.

import Foundation
import TestSupport
import Testing

@Suite struct TestnetTests {
    /// Launches a member that blocks on a pipe, once with its pid file and once with that removed.
    ///
    /// Between fork and exec a member cannot be recognized by its command line. The script replaces
    /// `setsid` to make that interval 0.3 seconds long.
    private static let script = """
        . "$1/testnet/common.sh"
        mkdir -p "$dir/m1"
        mkfifo "$dir/m1/never"
        printf '%s\\0' /bin/sh -c 'read line <never' member --data "$dir/m1" --name m1 \\
            >"$dir/m1/command"
        setsid() { sleep 0.3; exec /usr/bin/setsid "$@"; }
        launch m1
        pid_of m1 >/dev/null && echo started
        end_members m1
        launch m1
        rm "$dir/m1/pid"
        [ -n "$(all_pids_of m1)" ] && echo found
        end_members m1
        [ -z "$(all_pids_of m1)" ] && echo gone
        """

    @Test func `a member is found once launched, and stopped without its pid file`() async throws {
        let folder = FileManager.default.temporaryDirectory
            .appending(path: "rota-testnet-\(UUID().uuidString.prefix(8))")
        defer { try? FileManager.default.removeItem(at: folder) }
        let output = try await TestChild.run(
            ["/bin/bash", "-uc", Self.script, "test", Repository.root],
            environment: ["ROTA_TESTNET": folder.path, "PATH": "/usr/bin:/bin"]
        )
        #expect(output.out == "started\nfound\ngone\n", "\(output.err)")
    }
}
