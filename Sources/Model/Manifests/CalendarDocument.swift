// The one place that turns documents into calendars and back.

package import CronEval
internal import Documents
internal import Fields
package import Vocabulary

/// The user-defined part of a calendar.
package struct CalendarSpec: Equatable, Sendable {
    package var description = ""
    package var calendar = DayCalendar()

    package init() {}
}

/// A calendar as the job list stores it: its current spec, and its earlier definitions.
package struct CalendarBody: Equatable, Sendable {
    package static let eraLimit = 4

    package var spec: CalendarSpec
    /// The last ``eraLimit`` earlier definitions, each with the time it ended, oldest first.
    package var eras: [DatedCalendar.Era]
    /// The name given to `rota apply --set` when the calendar was applied, if any.
    package var applySet: String?

    package init(spec: CalendarSpec, eras: [DatedCalendar.Era] = []) {
        self.spec = spec
        self.eras = eras
    }

    /// Returns the calendar with `newSpec` in effect from `time`, and the old spec until then.
    ///
    /// An edit dated before the previous one adds no era, so that recorded history never changes.
    package func edited(with newSpec: CalendarSpec, at time: Instant) -> Self {
        var body = self
        body.spec = newSpec
        guard newSpec.calendar != spec.calendar, eras.last.map({ $0.until < time }) ?? true
        else { return body }
        body.eras.append(DatedCalendar.Era(calendar: spec.calendar, until: time))
        body.eras.removeFirst(max(0, body.eras.count - Self.eraLimit))
        return body
    }
}

/// Decodes and encodes calendars, both as users write them and as the job list stores them.
package enum CalendarDocument {
    /// Decodes and validates a user's spec, which is located at `pointer`.
    ///
    /// - Throws: All errors at once.
    package static func decodeSpec(
        _ value: Value,
        at pointer: String = "#/spec"
    ) throws(FieldErrors) -> CalendarSpec {
        try DecodingContext.result(at: pointer) { CalendarSpec.format.read(value, $0) }
    }

    /// Encodes `spec`, omitting the fields that have their default values.
    package static func encodeSpec(_ spec: CalendarSpec) -> Value {
        spec.encoded
    }

    /// The canonical bytes, as ``ObjectRecord/body`` holds them: equal calendars, equal bytes.
    package static func encodeBody(_ body: CalendarBody) -> [UInt8] {
        JSON.bytes(body.encoded)
    }

    /// Decodes the output of ``encodeBody(_:)``; a field unknown to this release is an error.
    ///
    /// - Throws: All errors at once; invalid JSON is one error at `#`.
    package static func decodeBody(_ bytes: [UInt8]) throws(FieldErrors) -> CalendarBody {
        try CalendarBody(stored: bytes)
    }

    /// Decodes a record into the calendar that is used to compute scheduled times.
    package static func decode(_ record: ObjectRecord) throws(FieldErrors) -> DatedCalendar {
        let body = try decodeBody(record.body)
        return DatedCalendar(
            current: body.spec.calendar,
            eras: body.eras,
            // The first edit can predate the creation, if the clock was ahead at the creation.
            since: min(record.createdAt, body.eras.first?.until ?? .endOfTime)
        )
    }
}
