/// Identifies this boot of the machine; if the id has changed, every earlier process is gone.
package enum BootIdentity {
    /// `/proc/sys/kernel/random/boot_id`, or empty where it cannot be read.
    package static var current: String {
        let bytes = FileStore.kernelFile("/proc/sys/kernel/random/boot_id", limit: 128) ?? []
        return String(decoding: bytes.filter { $0 > 0x20 }, as: UTF8.self)
    }

    /// The addresses of the machine's network adapters, which a reboot keeps and a clone does not.
    ///
    /// It is empty where no adapter is visible, as in most containers.
    package static var hardware: String {
        (FileStore.names(in: "/sys/class/net") ?? []).map { "/sys/class/net/\($0)" }
            .filter { FileStore.exists("\($0)/device") }
            .map { FileStore.kernelText("\($0)/address", limit: 128) }.sorted().joined()
    }
}
