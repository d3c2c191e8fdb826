// Reasons that any subject may need.

extension Reasons {
    package static let general = GeneralReasons()
}

/// General-purpose reasons, including wrappers for external text and for other reasons.
package final class GeneralReasons: Catalogue {
    package let relayed = Sentence<String>("relayed", "{text}")
    package let withNote = Sentence<Reason, Reason>("with-note", "{reason}; {note}")
    package let zoneMissing = Sentence<String, Bool>(
        "zone-missing",
        """
        has no time zone {zone}: install [[{is_of_area}tzdata, and tzdata-legacy for old \
        names||tzdata-legacy]]
        """
    )
}
