import Platform
import TestSupport
import Testing
import Vocabulary

@testable import Runner

@Suite struct `The runner's log store` {
    @Test(arguments: [true, false])
    func `gets a new password from the operator's file or the next node`(_ hasFile: Bool) throws {
        let folder = try TestFolder()
        defer { withExtendedLifetime(folder) {} }
        let data = folder.path("data")
        try FileStore.makeFolder(RunnerFile.folder(in: data))
        var path = RunnerFile.logStore.path(in: data)
        try FileStore.replace(path, with: Array("postgres://u:one@db/rota".utf8))
        if hasFile {
            path = folder.path("log.url")
            try FileStore.replace(RunnerFile.logStoreSource.path(in: data), with: Array(path.utf8))
        }
        let setting = try RunnerSettings(name: NodeName("a"), dataFolder: data).logStoreSetting()
        try FileStore.replace(path, with: Array("postgres://u:two@db/rota".utf8))
        #expect(setting.current() == "postgres://u:two@db/rota")
    }
}
