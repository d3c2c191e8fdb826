/// Which of Debian's packages to install where a time zone is missing.
package enum ZonePackage {
    /// The areas whose zones are in `tzdata`, except for obsolete names.
    private static let areas: Set<Substring> = [
        "Africa", "America", "Antarctica", "Arctic", "Asia", "Atlantic", "Australia", "Etc",
        "Europe", "Indian", "Pacific",
    ]

    /// Returns a message such as `has no time zone US/Pacific: install tzdata-legacy`.
    ///
    /// Since Debian 13 old names are in a package of their own.
    package static func reason(lacking zone: String) -> Reason {
        Reasons.general.zoneMissing(zone, areas.contains(zone.prefix { $0 != "/" }))
    }
}
