// Extraction of a job's outline from its stored bytes, without parsing the rest.

internal import Documents
internal import Fields
package import Vocabulary

/// Extracts and decodes outlines: stored jobs reduced to the fields that affect scheduling.
///
/// Equal jobs have equal bytes, so equal outlines nearly always do too. If they do not, the same
/// outline is merely kept twice.
package enum OutlineCodec {
    /// Whether each field belongs in the outline; one unknown to this release has no entry.
    private static func keptFields<Owner>(_ table: FieldTable<Owner>) -> [String: Bool] {
        table.descriptions.reduce(into: [:]) { $0[$1.name] = $1.traits.contains(.scheduling) }
    }

    private static let jobFields = keptFields(Job.table)
    private static let specFields = keptFields(JobSpec.table)
    private static let workerFields = keptFields(WorkerTask.table)
    private static let specName = Job.name(of: \.spec)
    private static let clusterName = PodTask.name(of: \.site.cluster)
    private static let placeholderCommand = JSON.bytes(":")  // It does nothing in a shell.
    private static let tenantName = "tenant"

    /// Extracts the outline from `body`, a job of `tenant`.
    ///
    /// It returns `nil` if `body` is not a job or has fields unknown to this release, since no part
    /// of such a job can be relied on.
    ///
    /// - Complexity: O(bytes), without building a parsed document.
    package static func bytes(of body: ArraySlice<UInt8>, in tenant: String) -> [UInt8]? {
        var scanner = FieldScanner(body)
        var outline = Array("{".utf8)
        outline.reserveCapacity(256)
        var hasSpec = false
        let isValid = scanner.forEachField { key, scanner in
            if key == specName {
                hasSpec = true
                return appendSpec(&scanner, body, to: &outline)
            }
            guard let isKept = jobFields[key], let value = scanner.value() else { return false }
            if isKept { append(key, body[value], to: &outline) }
            return true
        }
        guard isValid, hasSpec, scanner.isAtEnd else { return nil }
        append(tenantName, JSON.bytes(.string(tenant))[...], to: &outline)
        outline.append(UInt8(ascii: "}"))
        return outline
    }

    /// Appends the spec's scheduling fields to `outline`; returns whether the spec was readable.
    ///
    /// The task is replaced by a stub that keeps only what decides which nodes can run it.
    private static func appendSpec(
        _ scanner: inout FieldScanner,
        _ body: ArraySlice<UInt8>,
        to outline: inout [UInt8]
    ) -> Bool {
        var spec = Array("{".utf8)
        var kind = TaskKind.shell  // Stands for every task but a container, a Pod or a worker.
        var stub = placeholderCommand
        var workerStub: [UInt8] = []  // Stays empty unless the task is a worker.
        let isValid = scanner.forEachField { key, scanner in
            if key == TaskKind.container.rawValue {
                kind = .container
                stub = JSON.bytes(.string(ImageName.placeholder.text))
            }
            if key == TaskKind.pod.rawValue {
                var cluster = PodSite.defaultName
                kind = .pod
                let isPodValid = scanner.forEachField { key, scanner in
                    guard let value = scanner.value() else { return false }
                    guard key == clusterName else { return true }
                    cluster = JSON.parseIfValid(Array(body[value]))?.string ?? ""
                    return true
                }
                stub = JSON.bytes(PodTask(anyOf: cluster).encoded)
                return isPodValid
            }
            if key == TaskKind.worker.rawValue {
                workerStub = Array("{".utf8)
                return scanner.forEachField { key, scanner in
                    guard let value = scanner.value() else { return false }
                    // An unknown field is kept, so that decoding the outline reports it.
                    if workerFields[key] ?? true { append(key, body[value], to: &workerStub) }
                    return true
                }
            }
            guard let isKept = specFields[key], let value = scanner.value() else { return false }
            if isKept { append(key, body[value], to: &spec) }
            return true
        }
        // A spec without a task would be invalid.
        if workerStub.isEmpty {
            append(kind.rawValue, stub[...], to: &spec)
        } else {
            append(TaskKind.worker.rawValue, workerStub[...] + "}".utf8, to: &spec)
        }
        spec.append(UInt8(ascii: "}"))
        append(specName, spec[...], to: &outline)
        return isValid
    }

    private static func append(
        _ key: String,
        _ value: ArraySlice<UInt8>,
        to object: inout [UInt8]
    ) {
        if object.count > 1 { object.append(UInt8(ascii: ",")) }  // A count of 1 is just `{`.
        object.append(UInt8(ascii: "\""))
        object += key.utf8
        object.append(UInt8(ascii: "\""))
        object.append(UInt8(ascii: ":"))
        object += value
    }

    /// Decodes an outline that ``bytes(of:in:)`` has extracted.
    ///
    /// - Throws: All errors at once.
    package static func read(_ bytes: [UInt8]) throws(FieldErrors) -> JobOutline {
        var members = try Value(stored: bytes).object ?? [:]
        let tenant = members.removeValue(forKey: tenantName)?.string ?? ""
        let job = try DecodingContext.result(at: "#") { Job.format.read(.object(members), $0) }
        return JobOutline(of: job, in: tenant)
    }
}

/// Scans compact, machine-written JSON, and fails on anything else.
struct FieldScanner {
    private let bytes: ArraySlice<UInt8>
    private var position: Int

    init(_ bytes: ArraySlice<UInt8>) {
        self.bytes = bytes
        position = bytes.startIndex
    }

    var isAtEnd: Bool { position == bytes.endIndex }

    /// Calls `visit` with each key and the scanner at its value, which `visit` must consume.
    ///
    /// - Returns: Whether there was an object, and `visit` accepted every field.
    mutating func forEachField(_ visit: (String, inout FieldScanner) -> Bool) -> Bool {
        guard accept("{") else { return false }
        if accept("}") { return true }
        while true {
            guard let key = keyWithoutEscapes(), accept(":"), visit(key, &self) else {
                return false
            }
            if accept("}") { return true }
            guard accept(",") else { return false }
        }
    }

    /// Advances past the next value, and returns its byte range.
    mutating func value() -> Range<Int>? {
        let start = position
        var depth = 0
        while position < bytes.endIndex {
            switch bytes[position] {
            case UInt8(ascii: "\""):
                guard skipString() else { return nil }
            case UInt8(ascii: "{"), UInt8(ascii: "["):
                depth += 1
                position += 1
            case UInt8(ascii: "}"), UInt8(ascii: "]"):
                guard depth > 0 else { return start < position ? start..<position : nil }
                depth -= 1
                position += 1
            case UInt8(ascii: ",") where depth == 0:
                return start < position ? start..<position : nil
            case UInt8(ascii: " "), UInt8(ascii: "\n"), UInt8(ascii: "\t"), UInt8(ascii: "\r"):
                // Rota's canonical JSON has no white space.
                return nil
            default:
                position += 1
            }
        }
        return nil
    }

    private mutating func keyWithoutEscapes() -> String? {
        let start = position
        guard position < bytes.endIndex, bytes[position] == UInt8(ascii: "\""), skipString() else {
            return nil
        }
        let text = bytes[start + 1..<position - 1]
        guard !text.contains(UInt8(ascii: "\\")) else { return nil }
        return String(decoding: text, as: UTF8.self)
    }

    private mutating func skipString() -> Bool {
        position += 1
        while position < bytes.endIndex {
            switch bytes[position] {
            case UInt8(ascii: "\""):
                position += 1
                return true
            case UInt8(ascii: "\\"): position += 2
            default: position += 1
            }
        }
        return false
    }

    private mutating func accept(_ character: Unicode.Scalar) -> Bool {
        guard position < bytes.endIndex, bytes[position] == UInt8(ascii: character) else {
            return false
        }
        position += 1
        return true
    }
}
