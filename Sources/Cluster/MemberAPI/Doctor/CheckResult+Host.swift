// The health checks of one host, and their thresholds.

internal import API
internal import Certificates
package import LockLease
internal import Membership
internal import Platform
package import Vocabulary

extension CheckResult {
    /// The fix for time zone data that is missing or old.
    package static let updateZoneData = "apt update && apt install tzdata"
    private static let day = Duration.seconds(86_400)

    /// Checks this host's clock, its time zone data and the disk that holds `folder`.
    package static func ofHost(folder: String) -> [Self] {
        let zones = ["Europe/Berlin", "America/New_York", "Asia/Shanghai"]
        let lacking = zones.first { ZoneInfoFiles.bytes(named: $0) == nil }
        return [
            Machine.isClockSynchronized.map(clock(isSynchronized:)),
            zoneData(ZoneInfoFiles.version, lacking: lacking, at: SystemClock.wall),
            DiskSpace.bytes(at: folder).map { disk(folder, free: $0.free, of: $0.total) },
        ].compactMap(\.self)
    }

    /// The failure of this process to open another file, if it cannot.
    static func ofOpenFiles() -> Self? {
        do { _ = try FileStore.read("/dev/null", limit: 1) } catch {
            let process = "/proc/\(Machine.processID)"
            let fix = "ls \(process)/fd | wc -l; grep files \(process)/limits"
            return .fail(.background, Reasons.checks.cannotOpenFiles("\(error)"), fix: fix)
        }
        return nil
    }

    private static func clock(isSynchronized: Bool) -> Self {
        isSynchronized
            ? .ok(.clock, "its clock is synchronized")
            : .warn(.clock, Reasons.checks.noTimeService(), fix: "apt install systemd-timesyncd")
    }

    /// Checks the time zone data, whose `release` is a version such as `2024b`.
    ///
    /// Fails if `zone` names a zone that is missing, and warns of a release from before last year.
    package static func zoneData(_ release: String, lacking zone: String?, at now: Instant) -> Self
    {
        let fix = updateZoneData
        if let zone { return .fail(.tzdata, Reasons.checks.zoneMissing(zone), fix: fix) }
        guard let year = Int(release.prefix(4)), let present = Int(now.description.prefix(4)),
            year < present - 1
        else { return .ok(.tzdata, "time zone data \(release)") }
        return .warn(.tzdata, Reasons.checks.zonesOld(release), fix: fix)
    }

    /// Fails if the disk is too full to keep output; warns below both 10% and 5 GiB free.
    package static func disk(_ folder: String, free: Int64, of total: Int64) -> Self {
        let freeSpace = free >= 10 << 30 ? "\(free >> 30) GiB" : "\(free >> 20) MiB"
        let fix = Reasons.checks.freeDiskSpace(folder.shellQuoted)
        if DiskSpace.isLow(free: free, of: total) {
            return .fail(.disk, Reasons.checks.diskLow(freeSpace, folder), fix: fix)
        }
        return free < min(total / 10, 5 << 30)
            ? .warn(.disk, Reasons.checks.diskLow(freeSpace, folder), fix: fix)
            : .ok(.disk, freeSpace + " free")
    }

    /// Checks the member's certificate and the authority that issued it.
    package static func certificates(_ manager: CertificateManager?, at now: Instant) -> [Self] {
        guard let manager else {
            return [
                .warn(.certificate, Reasons.checks.plainHTTP(), fix: Reasons.checks.makeAuthority())
            ]
        }
        let fix =
            manager.settings.ownFiles.map { Reasons.checks.replaceCertificate($0.certificate) }
            ?? Reasons.checks.startIssuer()
        guard let own = manager.certificate else {
            return [.fail(.certificate, Reasons.checks.noCertificate(), fix: fix)]
        }
        // Warn when renewal is overdue: Rota renews with two thirds left, and other tools later.
        let margin =
            manager.settings.ownFiles == nil ? own.lifetime / 2 : min(day * 14, own.lifetime / 4)
        let authorities = manager.trusted.filter(own.isIssued).map {
            validity(
                of: $0,
                called: "its certificate authority",
                margin: day * 180,
                at: now,
                fix: "rota-master authority generate FOLDER"
            )
        }
        return [validity(of: own, called: "its certificate", margin: margin, at: now, fix: fix)]
            + authorities.filter { $0.status != .ok }
    }

    private static func validity(
        of certificate: Certificate,
        called name: String,
        margin: Duration,
        at now: Instant,
        fix: some ReasonConvertible
    ) -> Self {
        let end = certificate.notAfter
        guard now < end else {
            return .fail(.certificate, Reasons.checks.expired(name, end), fix: fix)
        }
        guard now.duration(to: end) >= margin else {
            return .warn(.certificate, Reasons.checks.expiresSoon(name, end), fix: fix)
        }
        return .ok(.certificate, "\(name) is valid until \(end.description.prefix(10))")
    }

    /// Checks that this host can reach the store that `open` returns.
    package static func store(_ open: () throws -> any LeaseStore) async -> Self {
        do {
            _ = try await open().identify()
            return .ok(.store, "it reaches the store")
        } catch {
            return .fail(
                .store,
                Reasons.checks.storeFailed("\(error)"),
                fix: Reasons.checks.seeStore()
            )
        }
    }
}
