import Foundation
import TestSupport
import Testing

@testable import RotaWorker

@Suite struct `A token file` {
    @Test func `is read again, and an empty one keeps the last token`() throws {
        let folder = try TestFolder()
        let file = TokenFile(path: folder.path("token"))
        #expect(file.read().error != nil)
        for (saved, token) in [("one\n", "one"), ("two", "two"), ("", "two")] {
            try Data(saved.utf8).write(to: URL(filePath: folder.path("token")))
            #expect(file.read().token == token)
        }
    }
}
