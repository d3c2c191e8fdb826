// The binary encoding of a run's inputs, its results, and the structured reason for its end.

package import Vocabulary

extension RunRecord {
    /// The placeholder written for a run without an origin when later fields must follow.
    private static let noOrigin = ChainOrigin(first: UID(""), run: nil)

    /// The encoded fields that have no column of their own in a store; empty for most runs.
    ///
    /// New releases append fields, and older ones stop reading after the last field they support.
    package var details: [UInt8] {
        let hasGrace = values.outageGrace > .zero
        let writesEndingDetails = ending.details != nil || hasGrace
        guard !values.isEmpty || writesEndingDetails else { return [] }
        var writer = ByteWriter()
        for texts in [values.inputs, values.startParameters, values.results] {
            writer.put(named: texts) { $0.put($1) }
        }
        writer.put(losses: values.dropped)
        writer.put(values.isMarkedOutcome)
        guard values.origin != nil || values.pod != nil || writesEndingDetails else {
            return writer.bytes
        }
        writer.put(values.origin ?? Self.noOrigin)
        guard values.pod != nil || writesEndingDetails else { return writer.bytes }
        writer.put(values.pod?.site.description ?? "")
        if let pod = values.pod {
            writer.put(pod.name)
            writer.put(pod.successor) { $0.put($1.text) }
            writer.put(pod.unwatchedSince) { $0.put($1) }
        }
        guard writesEndingDetails else { return writer.bytes }
        writer.put(factsOf: ending)
        if hasGrace { writer.put(values.outageGrace) }
        return writer.bytes
    }

    /// Decodes ``details`` into a record whose ending already has its text.
    ///
    /// Invalid bytes are treated as empty, so that the rest of the record stays readable.
    package mutating func read(details bytes: [UInt8]) {
        guard !bytes.isEmpty else { return }
        var reader = ByteReader(bytes)
        do throws(UnreadableValue) {
            values.inputs = try reader.namedTexts()
            values.startParameters = try reader.namedTexts()
            values.results = try reader.namedTexts()
            values.dropped = try reader.losses()
            values.isMarkedOutcome = try reader.flag()
            if !reader.isAtEnd { values.origin = try reader.chainOrigin() }
            if values.origin == Self.noOrigin { values.origin = nil }
            if !reader.isAtEnd, let site = PodSite(try reader.text()) {
                values.pod = PodReference(site: site, name: try reader.text())
                values.pod?.successor = try reader.flag() ? RunID(reader.text()) : nil
                values.pod?.unwatchedSince = try reader.flag() ? reader.instant() : nil
            }
            guard !reader.isAtEnd else { return }
            ending = try reader.ending(withText: ending.text)
            if !reader.isAtEnd { values.outageGrace = try reader.duration() }
        } catch { values = RunValues() }
    }
}

extension ByteWriter {
    mutating func put(_ origin: ChainOrigin) {
        put(origin.first.text)
        put(origin.run) { $0.put($1.text) }
    }

    mutating func put(losses: [String: ResultLoss]) { put(named: losses) { $0.put($1.rawValue) } }
}

extension ByteReader {
    mutating func chainOrigin() throws(UnreadableValue) -> ChainOrigin {
        ChainOrigin(first: UID(try text()), run: try flag() ? RunID(text()) : nil)
    }

    mutating func namedTexts() throws(UnreadableValue) -> [String: String] {
        try named { try $0.text() }
    }

    /// Reads why each named result was dropped, omitting unknown reasons from later releases.
    mutating func losses() throws(UnreadableValue) -> [String: ResultLoss] {
        try namedTexts().compactMapValues(ResultLoss.init)
    }
}
