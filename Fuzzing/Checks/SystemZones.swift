// The host's time zones, without the module that knows the host.

internal import CronEval
internal import Glibc

enum SystemZones {
    static let catalog = ZoneCatalog { name in
        guard let file = unsafe fopen("/usr/share/zoneinfo/\(name)", "r") else { return nil }
        defer { unsafe fclose(file) }
        var bytes = [UInt8](repeating: 0, count: 1 << 16)
        let count = unsafe fread(&bytes, 1, bytes.count, file)
        return Array(bytes[..<count])
    }
}
