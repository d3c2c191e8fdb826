import ClusterAccess
import Testing

@Suite struct `The file of contexts` {
    @Test func `loses no token to a second cluster of the same name`() {
        var file = ContextFile()
        let names = ["a", "b"].map {
            file.add(
                ClusterContext(urls: ["https://m1"], token: $0, authority: "pem"),
                like: "local"
            )
        }
        #expect(names == ["local", "local-2"] && file.current == "local-2")
        #expect(file.contexts["local"]?.token == "a")
        #expect(ContextFile(file.bytes) == file)
    }
}
