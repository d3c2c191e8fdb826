import ClusterAccess
import Testing

@Suite struct `The file of contexts` {
    @Test func `keeps both tokens when a second cluster with the same name is added`() {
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

    @Test func `keeps its format, and the readable part of a hand-edited file`() throws {
        let stored = #"""
            {"contexts":{"a":{"authority":"pem","tenant":"shop","token":"t","token_file":"f",\#
            "urls":["u"]},"b":{"urls":[]}},"current":"a"}
            """#
        var file = try #require(ContextFile(Array(stored.utf8)))
        #expect(String(decoding: file.bytes, as: UTF8.self).filter { !$0.isWhitespace } == stored)
        var context = ClusterContext(urls: ["u"], tenant: "shop", token: "t", authority: "pem")
        context.tokenFile = "f"
        #expect(file.contexts["a"] == context && file.current == "a")
        let odd = #"""
            {"contexts":{"a":{"urls":["u",1],"token":2},"b":3},"current":null}
            """#
        file = try #require(ContextFile(Array(odd.utf8)))
        #expect(file.contexts == ["a": .init(urls: ["u"]), "b": .init(urls: [])])
        #expect(file.current == nil && ContextFile(Array("{}".utf8)) == nil)
    }
}
