// Scripts that are pasted as commands.

import Manifests
import Testing
import Vocabulary

@Suite struct `A pasted script` {
    /// Each row has a command, the program that runs it, and the code of its warning, if any.
    ///
    /// A `#!` line counts only if it has an absolute path and no carriage return. The warnings
    /// about hidden failures apply only to shells, and `set -e` or `pipefail` prevents them.
    @Test(arguments: [
        ("#!/bin/bash\na", "/bin/bash", ""),
        ("\n#!/usr/bin/python3\na | b\nc", "/usr/bin/python3", ""),
        ("#!/bin/sh -e\na\nb", "/bin/sh", ""), ("#!bash\na", "/bin/sh", "first-line-ignored"),
        ("#!/bin/bash\r\na", "/bin/sh", "first-line-ignored"),
        ("a; b", "/bin/sh", "semicolon-hides-failure"), ("set -e; a; b", "/bin/sh", ""),
        ("for a in b; do c; done", "/bin/sh", ""), ("if a; then b; fi", "/bin/sh", ""),
        ("[[ -f a ]]", "/bin/sh", "brackets-need-bash"),
        ("#!/bin/bash\n[[ -f a ]]", "/bin/bash", ""),
        ("#!/bin/bash -euo pipefail\na", "/bin/bash", ""),
        ("#!/usr/bin/env python3 -u\na", "/usr/bin/env", "first-line-one-argument"),
        ("#!/usr/bin/env -S bash -e\na", "/usr/bin/env", ""),
        ("a\nb", "/bin/sh", "lines-hide-failure"),
        ("dump | gzip", "/bin/sh", "pipe-hides-failure"), ("a 'x|y' || b # c | d", "/bin/sh", ""),
        ("a \\\n -v &&\nb", "/bin/sh", ""),
        ("#!/usr/bin/env bash\nset -euo pipefail\na | b", "/usr/bin/env", ""),
    ])
    func `runs by its shebang line, or gets a note`(text: String, program: String, note: String) {
        let task = ShellTask(command: text)
        let spec = JobSpec(task: .shell(task))
        #expect(task.effective.executable == program)
        #expect((spec.ignoredFields() + spec.shellWarnings).map(\.code).joined() == note)
    }
}
