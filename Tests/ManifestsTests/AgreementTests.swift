// The tables beside the readers and writers that they replace.

import Documents
import Fields
import FormerManifests
import Manifests
import TestSupport
import Testing
import Vocabulary

@Suite(.tags(.randomized)) struct `The tables and the former readers` {
    /// What is stored, or the faults.
    enum Outcome: Equatable {
        case taken(String)
        case refused([String])

        init(_ read: () throws -> Value) {
            do {
                self = .taken(String(decoding: JSON.bytes(try read()), as: UTF8.self))
            } catch {
                let faults =
                    (error as? DocumentFaults)?.faults
                    ?? (error as? Problem)?.faults.map {
                        DocumentFault(pointer: $0.pointer, detail: $0.detail)
                    } ?? []
                self = .refused(faults.map(\.description))
            }
        }

        /// Faults, and the names of fields that they list, stand in the order of the table now.
        var inAnyOrder: Self {
            guard case .refused(let faults) = self else { return self }
            let sorted = faults.map { fault in
                guard let list = fault.firstRange(of: #/it may have |write a mapping with /#) else {
                    return fault
                }
                let names = fault[list.upperBound...].split(separator: ", ").sorted()
                return fault[..<list.upperBound] + names.joined(separator: ", ")
            }
            return .refused(sorted.sorted())
        }

        /// Without what the former readers said of a field that they had refused already.
        var withoutEchoes: Self {
            guard case .refused(let faults) = self, faults.count > 1 else { return self }
            let unknown = faults.filter { $0.contains(": there is no field") }
                .map { $0.prefix { $0 != ":" } }
            return .refused(
                faults.filter { fault in
                    let isBelow = unknown.contains {
                        fault.hasPrefix($0 + ":") || fault.hasPrefix($0 + "/")
                    }
                    return !fault.hasSuffix("write the template in its job")
                        && (!isBelow || fault.contains(": there is no field"))
                }
            )
        }

        /// Whether both refuse, and `other` tells at least the same.
        func isToldIn(_ other: Self) -> Bool {
            guard case .refused(let ours) = self, case .refused(let theirs) = other else {
                return false
            }
            return Set(ours).isSubset(of: theirs)
        }
    }

    private func compare(
        _ name: String,
        _ values: [(seed: Int, value: Value)],
        allowing excuse: (_ old: Outcome, _ new: Outcome) -> Bool,
        former: (Value) throws -> Value,
        present: (Value) throws -> Value
    ) {
        var taken = 0
        var reordered = 0
        var excused = 0
        var different = 0
        for (seed, value) in values {
            let old = Outcome { try former(value) }
            let new = Outcome { try present(value) }
            if case .taken = old { taken += 1 }
            guard old != new else { continue }
            guard old.inAnyOrder != new.inAnyOrder else {
                reordered += 1
                continue
            }
            guard !excuse(old.inAnyOrder, new.inAnyOrder) else {
                excused += 1
                continue
            }
            different += 1
            if different <= 8 {
                Issue.record("\(name) \(seed): \(JSON.printable(value))\nOLD \(old)\nNEW \(new)")
            }
        }
        print(
            "AGREE \(name): \(values.count) specs, \(taken) taken, "
                + "\(reordered) reordered, \(excused) excused"
        )
        #expect(different == 0 && taken > 0 && taken < values.count, "\(name)")
    }

    @Test func `agree on jobs, as written and as stored`() throws {
        let golden = (JobDocumentTests.faulty + [JobDocumentTests.whole]).compactMap {
            try? value($0)
        }
        let values =
            golden.map { (-1, $0) } + SpecGenerator.values(of: JobSpec.format.shape, count: 10_000)
        compare("job", values) { _, _ in
            false
        } former: {
            let spec = try FormerManifests.JobDocument.decodeSpec($0, zones: zones)
            #expect(try Manifests.JobDocument.decodeSpec($0, zones: zones) == spec)
            return FormerManifests.JobDocument.encodeSpec(spec)
        } present: {
            Manifests.JobDocument.encodeSpec(try Manifests.JobDocument.decodeSpec($0, zones: zones))
        }
        // The former reader gave up on a damaged body sooner.
        compare("stored job", SpecGenerator.values(of: Job.format.shape, count: 3_000)) {
            $0.isToldIn($1)
        } former: {
            let job = try FormerManifests.JobDocument.decodeBody(JSON.bytes($0))
            return try JSON.parse(FormerManifests.JobDocument.encodeBody(job))
        } present: {
            let job = try Manifests.JobDocument.decodeBody(JSON.bytes($0))
            return try JSON.parse(Manifests.JobDocument.encodeBody(job))
        }
    }

    @Test(arguments: [ManifestKind.calendar, .pool, .channel, .template, .policy])
    func `agree on the other kinds`(kind: ManifestKind) {
        compare(kind.rawValue, SpecGenerator.values(of: kind.shape, count: 3_000)) {
            $0.withoutEchoes == $1.withoutEchoes
        } former: { value in
            switch kind {
            case .calendar, .job:
                let spec = try FormerManifests.CalendarDocument.decodeSpec(value)
                return FormerManifests.CalendarDocument.encodeSpec(spec)
            case .pool: return try PoolDocument.spec(value, at: "#/spec")
            case .channel: return try ChannelDocument.spec(value, at: "#/spec")
            case .template: return try TemplateDocument.spec(value, at: "#/spec")
            case .policy: return try PolicyDocument.spec(value, zones: zones, at: "#/spec")
            }
        } present: {
            try kind.checked($0, zones: zones, at: "#/spec")
        }
    }

    @Test func `agree on tenants and on messages that callers ask for`() {
        compare("tenant", SpecGenerator.values(of: Manifests.TenantSpec.format.shape, count: 3_000))
        { _, _ in
            false
        } former: {
            try FormerManifests.TenantSpec($0, zones: zones).value
        } present: {
            try Manifests.TenantSpec($0, zones: zones).value
        }
        compare("message", SpecGenerator.values(of: MessageRequest.format.shape, count: 3_000)) {
            _,
            _ in
            false
        } former: {
            let (task, values) = try MessageTaskForm.request($0)
            return [task.written, .object(values.mapValues(Value.string))]
        } present: {
            let request = try MessageRequest(checking: $0)
            return [request.task.written, .object(request.values.mapValues(Value.string))]
        }
    }
}
