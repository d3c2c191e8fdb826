// When the limits of a cgroup leave no room for another task.

import Platform
import TestSupport
import Testing

@Suite struct `The headroom of a cgroup` {
    @Test(
        arguments: [
            // The limits are 100 processes and 1,024 MiB, of which 4 and 16 MiB must be spare.
            // Each row has the processes, the MiB in use, the free swap in kB, and the result.
            (96, 100, 0, nil),
            (97, 100, 0, "the cgroup /rota has reached its limit of 100 processes"),
            (9, 1_010, 0, "the cgroup /rota has reached its limit of 1024 MiB of memory"),
            (9, 1_010, 500, nil),
        ] as [(Int, Int, Int, String?)]
    )
    func `counts its parents' limits, but not the page cache`(
        processes: Int,
        mebibytes: Int,
        swap: Int,
        shortage: String?
    ) throws {
        let folder = try TestFolder()
        for name in ["proc/self", "sys/fs/cgroup/rota/runner"] { try folder.make(name) }
        let files = [
            "runner/pids.max": "max", "runner/memory.max": "max", "pids.max": "100",
            "pids.current": "\(processes)", "memory.max": "\(1 << 30)",
            "memory.stat": "anon \(mebibytes << 20)\nfile \(1 << 30)\nshmem 0",
        ]
        for (name, text) in files { try folder.write(text, to: "sys/fs/cgroup/rota/" + name) }
        try folder.write("0::/rota/runner\n", to: "proc/self/cgroup")
        try folder.write("SwapFree: \(swap) kB\n", to: "proc/meminfo")
        #expect(CgroupHeadroom.shortage(below: folder.path("")) == shortage)
    }
}
