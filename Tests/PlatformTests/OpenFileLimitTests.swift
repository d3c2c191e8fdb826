// A member raises its own limit of open files, but not that of its children.

import Foundation
import Platform
import TestSupport
import Testing

@Suite(.reapsLeftovers) struct OpenFileLimitTests {
    @Test func `the soft limit rises to the hard one, and the original is handed on`() async {
        // In a process of its own, which cannot take its hard limit back.
        await #expect(processExitsWith: .success) {
            var limit = rlimit(rlim_cur: 256, rlim_max: 512)
            let code = unsafe setrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &limit)
            try #require(code == 0)
            // The second call must not replace the remembered original limit.
            for _ in 1...2 { OpenFileLimit.raise() }
            let raised = sysconf(Int32(_SC_OPEN_MAX))
            try #require(raised == 512)
            OpenFileLimit.restore(in: getpid())
            let restored = sysconf(Int32(_SC_OPEN_MAX))
            try #require(restored == 256)
        }
    }
}
