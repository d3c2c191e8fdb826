"""Linux 4.18, as far as a seccomp filter can imitate it: every newer system call fails."""

import ctypes
import errno
import platform
import struct
import subprocess
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

# Every call that was added after 4.18 has this number or a higher one, on all processors.
FIRST_NEWER_CALL = 424
CLONE, WAITID = {"x86_64": (56, 247), "aarch64": (220, 95)}[platform.machine()]
PIDFD_SEND_SIGNAL, CLONE3 = 424, 435
CLONE_PIDFD, P_PIDFD, CLONE_NEWNS = 0x1000, 3, 0x20000
LOAD, IF_EQUAL, IF_AT_LEAST, IF_HAS_BITS, RETURN = 0x20, 0x15, 0x35, 0x45, 0x06
NUMBER, FIRST_ARGUMENT = 0, 16
ALLOW, FAIL_WITH = 0x7FFF0000, 0x00050000
PR_SET_SECCOMP, PR_SET_NO_NEW_PRIVS, SECCOMP_MODE_FILTER = 22, 38, 2

Filter = list[tuple[int, int, int, int]]
# An operation, how many steps to skip if it is true and if it is false, and its operand.
FILTER: Filter = [
    (LOAD, 0, 0, NUMBER),
    (IF_AT_LEAST, 0, 1, FIRST_NEWER_CALL),
    (RETURN, 0, 0, FAIL_WITH | errno.ENOSYS),
    (IF_EQUAL, 0, 2, CLONE),
    (LOAD, 0, 0, FIRST_ARGUMENT),
    (IF_HAS_BITS, 3, 4, CLONE_PIDFD),
    (IF_EQUAL, 0, 3, WAITID),
    (LOAD, 0, 0, FIRST_ARGUMENT),
    (IF_EQUAL, 0, 1, P_PIDFD),
    (RETURN, 0, 0, FAIL_WITH | errno.EINVAL),
    (RETURN, 0, 0, ALLOW),
]


def forbidding(call: int) -> Filter:
    """A profile that denies one call as not permitted, as old container runtimes do with those that they do not know."""
    return [(LOAD, 0, 0, NUMBER), (IF_EQUAL, 0, 1, call), (RETURN, 0, 0, FAIL_WITH | errno.EPERM), (RETURN, 0, 0, ALLOW)]


def restrict_this_thread(rules: Filter) -> None:
    steps = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *step) for step in rules))
    program = struct.pack("HP", len(rules), ctypes.addressof(steps))
    library, zero = ctypes.CDLL(None), ctypes.c_ulong(0)
    assert library.prctl(PR_SET_NO_NEW_PRIVS, ctypes.c_ulong(1), zero, zero, zero) == 0
    assert library.prctl(PR_SET_SECCOMP, ctypes.c_ulong(SECCOMP_MODE_FILTER), program, zero, zero) == 0


def on_old_kernel(work: Callable[[], None], rules: Filter = FILTER) -> None:
    """Runs `work` in a thread of its own, whose filter all processes that it starts inherit."""
    with ThreadPoolExecutor(1, initializer=restrict_this_thread, initargs=(rules,)) as thread:
        thread.submit(work).result()


def hide_cgroups() -> None:
    """Leaves this thread's new processes without cgroups. A user who may not make a namespace has none to use anyway."""
    if ctypes.CDLL(None).unshare(CLONE_NEWNS) == 0:
        subprocess.run("mount --make-rprivate / && mount -t tmpfs -o ro none /sys/fs/cgroup", shell=True, check=True)
