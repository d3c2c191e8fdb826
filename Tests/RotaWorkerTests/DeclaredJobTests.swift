import Documents
import Fields
import Foundation
import Manifests
import Testing
import Vocabulary

@testable import RotaWorker

/// The library sees nothing of the server, and so spells the names of a job's fields itself.
@Suite struct `A job that a handler declares` {
    @Test func `has the fields of the tables, and only those that code may declare`() throws {
        let handler = On("close") { _ in }
            .due(
                "@daily",
                zone: "Asia/Tokyo",
                payload: 7,
                as: "night",
                retries: 2,
                timeout: .seconds(9)
            )
        let declared = try handler.jobs.map { try $0() }
        let items = try Documents.JSON.parse(Array(JSONEncoder().encode(declared)))
        let manifest = try #require(items.array?.first)
        #expect(manifest[.name] == "night")
        var written = try #require(manifest[.spec]?.object)
        let allowed = JobSpec.table.names(with: .declarableByCode)
        #expect(Set(written.keys).isSubset(of: allowed))

        // The master adds the app.
        let task = TaskKind.worker.rawValue
        written[task] = written[task]?.with([WorkerTask.name(of: \.app): "billing"])
        let spec = try JobSpec(checking: .object(written))
        #expect(spec.schedule == "@daily")
        #expect(spec.timeZone == "Asia/Tokyo")
        #expect(spec.retries.limit == 2)
        #expect(spec.timeout == .seconds(9))
        guard case .worker(let worker) = spec.task else {
            Issue.record("it is no job of a worker")
            return
        }
        #expect(worker.handler == "close")
        #expect(worker.payload == 7)
    }
}
