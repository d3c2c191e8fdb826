// Any bytes as a manifest in YAML: the text, and then every kind of object in it.

internal import CronEval
internal import Documents
internal import Manifests
internal import Vocabulary

func fuzzManifests(_ bytes: [UInt8]) {
    let documents: [Value]
    do throws(DocumentError) {
        documents = try YAML.parse(bytes, texts: .ofManifests)
    } catch {
        return DocumentChecks.refusal(error, of: bytes)
    }
    for document in documents {
        // `?` alone is a mapping with a null in it.
        check(DocumentChecks.count(document) <= 2 * bytes.count, "more values than were written")
        DocumentChecks.roundTrip(document)
        let objects = document.array ?? [document]
        let whole = ManifestCheck(objects, for: nil, zones: SystemZones.catalog, at: .epoch)
        check(whole.errors.allSatisfy { $0.pointer.hasPrefix("#") }, "a fault has no place")
        for object in objects {
            readSpec(object["spec"] ?? object, kind: object.text("kind"))
        }
    }
}

private func readSpec(_ spec: Value, kind: String) {
    let zones = SystemZones.catalog
    guard kind != "tenant" else {
        return readStored(spec) {
            _ = try TenantSpec($0, zones: zones)
            return $0
        }
    }
    let kind = ManifestKind(rawValue: kind) ?? .job
    switch kind {
    case .job: readJob(spec)
    case .calendar: readCalendar(spec)
    case .pool, .secret, .channel, .template, .policy:
        readStored(spec) { try kind.checked($0, zones: zones, at: "#/spec") }
    }
}

/// A job that was taken is the same when it is exported and applied, and when nodes read it.
private func readJob(_ value: Value) {
    let spec: JobSpec
    do throws(FieldErrors) {
        spec = try JobDocument.decodeSpec(value, zones: SystemZones.catalog)
    } catch {
        return checkFaults(error.errors)
    }
    let manifest = Manifest(.object(.job), name: "job", spec: JobDocument.encodeSpec(spec))
    let export = YAML.text(manifest.encoded, keyOrder: .ofManifests)
    let documents = (try? YAML.parse(Array(export.utf8), texts: .ofManifests)) ?? []
    let read = documents.map { try? Manifest($0, for: "shop", from: .epoch, at: "#") }
    let applied = read.map {
        try? JobDocument.decodeSpec($0?.spec ?? .null, zones: SystemZones.catalog)
    }
    check(read.map { $0?.title } == [manifest.title], "the export is of something else: \(export)")
    check(applied == [spec], "the export is another job: \(export) \(applied)")

    let body = JobDocument.encodeBody(Job(spec: spec))
    guard let stored = try? JobDocument.decodeBody(body) else {
        return check(false, "nodes cannot read the job: \(export)")
    }
    check(JobDocument.encodeBody(stored) == body, "nodes read another job: \(export)")
    let outline = OutlineCodec.bytes(of: body[...], in: "shop").flatMap {
        try? OutlineCodec.read($0)
    }
    check(outline == JobOutline(of: stored, in: "shop"), "schedulers read another job: \(export)")
}

private func readCalendar(_ value: Value) {
    do throws(FieldErrors) {
        let spec = try CalendarDocument.decodeSpec(value)
        let written = CalendarDocument.encodeSpec(spec)
        check((try? CalendarDocument.decodeSpec(written)) == spec, "another calendar: \(written)")
        let body = CalendarDocument.encodeBody(CalendarBody(spec: spec))
        check((try? CalendarDocument.decodeBody(body))?.spec == spec, "nodes read another calendar")
    } catch {
        checkFaults(error.errors)
    }
}

/// What `read` answers is stored and exported, so it must be taken again as it is.
private func readStored(_ value: Value, by read: (Value) throws -> Value) {
    do {
        let stored = try read(value)
        check((try? read(stored)) == stored, "what is stored is not taken again: \(stored)")
    } catch {
        let faults = (error as? Problem)?.errors ?? []
        checkFaults(faults.map { FieldError(pointer: $0.pointer, .relaying($0.detail)) })
    }
}

private func checkFaults(_ faults: [FieldError]) {
    check(!faults.isEmpty, "a refusal without a fault")
    for fault in faults {
        check(fault.pointer.utf8.starts(with: "#/spec".utf8), "a fault elsewhere: \(fault)")
        check(!fault.detail.isEmpty, "a fault without words at \(fault.pointer)")
    }
}
