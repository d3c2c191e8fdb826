import Platform
import TestSupport
import Testing

@Suite struct `A setting from a file` {
    @Test func `follows the file, and keeps its last good value`() throws {
        let folder = try TestFolder()
        let setting = FileSetting("one", path: folder.path("secret"))
        #expect(setting.current() == "one")
        // An empty file, or one with two lines, leaves the previous value in force.
        for (saved, value) in [("two\r\n", "two"), ("", "two"), ("a\nb", "two"), ("3", "3")] {
            try FileStore.replace(folder.path("secret"), with: Array(saved.utf8))
            #expect(setting.current() == value)
        }
    }
}
