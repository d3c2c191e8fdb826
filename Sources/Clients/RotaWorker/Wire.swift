// The JSON that workers exchange with nodes; see `docs/reference/worker-protocol.md`.

internal import Foundation

/// A run that a node offers to this worker.
struct Offer: Decodable, Sendable {
    let run: String
    /// The fencing token, which increases with each attempt of the job.
    var fence: Int64
    let job: String
    let handler: String
    /// The scheduled time, in RFC 3339.
    let instant: String
    var attempt: Int
    /// Which of the job's parallel runs this is, as in `2/4`.
    let shard: String
    /// The idempotency key, shared by all attempts.
    let key: String
    let payload: JSON?
    /// The key of the timer that started the run, if any.
    var timer: String?
    /// If `"exit"`, the process must exit when the handler ignores its cancellation.
    var deaf: String?
    var traceparent: String?
    var payloadText: String?
    var localTime: String?
    var timeZone: String?
    var retriesLeft: Int?
    /// The primary key of the work's row in `rota_guard`.
    var `guard`: [String: String]?

    private enum CodingKeys: String, CodingKey {
        case run, fence, job, handler, instant, attempt, shard, key, payload, timer, deaf
        case traceparent, `guard`
        case retriesLeft = "retries_left"
        case payloadText = "payload_text"
        case localTime = "local_time"
        case timeZone = "time_zone"
    }

    /// Decodes `payloadText`, which keeps every digit, or falls back to `payload` if that string is
    /// invalid JSON or has an incomplete character.
    func decodedPayload<Wanted: Decodable>() throws -> Wanted {
        do { return try JSON.decode(Data((payloadText ?? "").utf8)) } catch {
            return try (payload ?? .null).decoded()
        }
    }
}

extension Offer {
    /// The offer of a run that no node has made; attempts at the same work have the same `key`.
    init(testing handler: String, of job: String, payload: JSON?, due: Date, key: String) throws {
        let time = due.ISO8601Format()  // It ends in `Z`, which `localTime` replaces by an offset.
        self.init(
            run: "test",
            fence: 1,
            job: job,
            handler: handler,
            instant: time,
            attempt: 1,
            shard: "1/1",
            key: key,
            payload: payload,
            payloadText: try payload?.encodedText(),
            localTime: "\(time.dropLast())+00:00",
            timeZone: "UTC",
            guard: ["job": key, "instant": time]
        )
    }
}

/// An arbitrary JSON value, which holds a payload until its handler's type is known.
enum JSON: Codable, Equatable, Sendable {
    case null
    case bool(Bool)
    case integer(Int)
    case number(Double)
    /// A number that a `Double` would round.
    case decimal(Decimal)
    case text(String)
    case array([JSON])
    case object([String: JSON])

    init(from decoder: any Decoder) throws {
        let value = try decoder.singleValueContainer()
        if value.decodeNil() {
            self = .null
        } else if let text = try? value.decode(String.self) {
            self = .text(text)
        } else if let number = try? value.decode(Int.self) {
            self = Self.exact(value, unless: "\(number)") ?? .integer(number)
        } else if let flag = try? value.decode(Bool.self) {
            self = .bool(flag)
        } else if let members = try? value.decode([String: JSON].self) {
            self = .object(members)
        } else if let items = try? value.decode([JSON].self) {
            self = .array(items)
        } else {
            let number = try value.decode(Double.self)
            self = Self.exact(value, unless: "\(number)") ?? .number(number)
        }
    }

    /// Returns `value` as a decimal, or `nil` if `rounded` already represents it exactly.
    private static func exact(
        _ value: any SingleValueDecodingContainer,
        unless rounded: String
    ) -> Self? {
        do {
            let number = try value.decode(Decimal.self)
            return number == Decimal(string: rounded) ? nil : .decimal(number)
        } catch {
            return nil  // Its exponent is beyond a Decimal.
        }
    }

    func encode(to encoder: any Encoder) throws {
        var value = encoder.singleValueContainer()
        switch self {
        case .null: try value.encodeNil()
        case .bool(let flag): try value.encode(flag)
        case .integer(let number): try value.encode(number)
        case .number(let number): try value.encode(number)
        case .decimal(let number): try value.encode(number)
        case .text(let text): try value.encode(text)
        case .array(let items): try value.encode(items)
        case .object(let members): try value.encode(members)
        }
    }

    init(_ duration: Duration) { self = .text("\(duration.milliseconds)ms") }

    init(encoding value: some Encodable) throws {
        let encoder = JSONEncoder()
        encoder.dateEncodingStrategy = .iso8601
        self = try JSONDecoder().decode(Self.self, from: encoder.encode(value))
    }

    func encodedText() throws -> String {
        String(decoding: try JSONEncoder().encode(self), as: UTF8.self)
    }

    func decoded<Wanted: Decodable>() throws -> Wanted {
        try Self.decode(JSONEncoder().encode(self))
    }

    static func decode<Wanted: Decodable>(_ data: Data) throws -> Wanted {
        let decoder = JSONDecoder()
        decoder.dateDecodingStrategy = .iso8601
        return try decoder.decode(Wanted.self, from: data)
    }

    subscript(name: String) -> JSON? {
        if case .object(let members) = self { members[name] } else { nil }
    }

    var items: [JSON] { if case .array(let items) = self { items } else { [] } }

    var text: String? { if case .text(let text) = self { text } else { nil } }

    /// The value as a duration, if it is an integer number of milliseconds.
    var duration: Duration? {
        if case .integer(let count) = self { .milliseconds(count) } else { nil }
    }

    static func date(_ text: String) -> Date? {
        try? Date.ISO8601FormatStyle(includingFractionalSeconds: text.contains(".")).parse(text)
    }
}

extension Duration {
    /// The whole milliseconds, clamped to between zero and 10^15.
    var milliseconds: Int { Int(min(1e15, max(0, self / .milliseconds(1)))) }
}
