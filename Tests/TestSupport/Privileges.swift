// Traits for tests that need more than an ordinary user has. Without that they show as skipped.

internal import Glibc
internal import Platform
package import Testing

/// Whether this process may create cgroups.
package let canMakeGroups: Bool = {
    guard let root = try? CgroupRoot(named: "rota-probe-\(getpid())") else { return false }
    root.remove()
    return true
}()

extension Trait where Self == ConditionTrait {
    package static var needsRoot: Self {
        .enabled(if: geteuid() == 0, "it needs root, to run a process as another user")
    }

    package static var needsCgroups: Self {
        .enabled(if: canMakeGroups, "it needs the right to create cgroups of version 2")
    }
}
