// Which boot of the machine this is.

/// The kernel's boot id; if it has changed, every earlier process is gone.
package enum BootIdentity {
    /// `/proc/sys/kernel/random/boot_id`, or empty where it cannot be read.
    package static var current: String {
        let bytes = FileStore.kernelFile("/proc/sys/kernel/random/boot_id", limit: 128) ?? []
        return String(decoding: bytes.filter { $0 > 0x20 }, as: UTF8.self)
    }
}
