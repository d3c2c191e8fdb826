// What a run was given and has set, as bytes.

package import Vocabulary

extension RunValues {
    private static let noOrigin = ChainOrigin(first: UID(""), run: nil)

    /// None if there are no values.
    package var bytes: [UInt8] {
        guard !isEmpty else { return [] }
        var writer = CompactWriter()
        for texts in [inputs, startParameters, results] { writer.put(named: texts) { $0.put($1) } }
        writer.put(losses: dropped)
        writer.put(isMark)
        // A Pod stands behind the origin, so an empty one keeps its place.
        if origin != nil || pod != nil { writer.put(origin ?? Self.noOrigin) }
        if let pod {
            for text in [pod.site.description, pod.name] { writer.put(text) }
            writer.put(pod.successor) { $0.put($1.text) }
            writer.put(pod.leftAt) { $0.put($1) }
        }
        return writer.bytes
    }

    /// Bytes that make no sense are no values: nothing is decided by them that a run depends on.
    package init(_ bytes: [UInt8]) {
        self = Self()
        guard !bytes.isEmpty else { return }
        var reader = CompactReader(bytes)
        do throws(UnreadableValue) {
            inputs = try reader.namedTexts()
            startParameters = try reader.namedTexts()
            results = try reader.namedTexts()
            dropped = try reader.losses()
            isMark = try reader.flag()
            if !reader.isAtEnd { origin = try reader.chainOrigin() }
            if origin == Self.noOrigin { origin = nil }
            guard !reader.isAtEnd, let site = PodSite(try reader.text()) else { return }
            pod = PodTie(site: site, name: try reader.text())
            pod?.successor = try reader.flag() ? RunID(reader.text()) : nil
            pod?.leftAt = try reader.flag() ? reader.instant() : nil
        } catch { self = Self() }
    }
}

extension CompactWriter {
    mutating func put(_ origin: ChainOrigin) {
        put(origin.first.text)
        put(origin.run) { $0.put($1.text) }
    }

    mutating func put(losses: [String: ResultLoss]) { put(named: losses) { $0.put($1.rawValue) } }
}

extension CompactReader {
    mutating func chainOrigin() throws(UnreadableValue) -> ChainOrigin {
        ChainOrigin(first: UID(try text()), run: try flag() ? RunID(text()) : nil)
    }

    mutating func namedTexts() throws(UnreadableValue) -> [String: String] {
        try named { reader throws(UnreadableValue) in try reader.text() }
    }

    /// Those that only a later release knows are left out.
    mutating func losses() throws(UnreadableValue) -> [String: ResultLoss] {
        try namedTexts().compactMapValues(ResultLoss.init)
    }
}
