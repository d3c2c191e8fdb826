// The messages with stable codes (reasons) that are shared by all parts of Rota.

extension Reasons {
    package static let general = GeneralReasons()
}

/// General-purpose reasons, including wrappers for external text and for other reasons.
package final class GeneralReasons: Catalogue {
    /// Wraps a message that has no code of its own, such as a database error.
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
