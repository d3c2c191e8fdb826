// What tests of cgroups need of the machine.

internal import Glibc
internal import Platform

/// Whether this process may make cgroups; for `.enabled(if:)`, so that a test left out shows.
package let canMakeGroups: Bool = {
    guard let root = try? CgroupRoot(named: "rota-probe-\(getpid())") else { return false }
    root.remove()
    return true
}()
