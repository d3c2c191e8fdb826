import Platform
import Testing

@Suite struct LineSplitterTests {
    @Test(arguments: [1, 3, 7, 1_000])
    func `lines do not depend on chunk boundaries`(size: Int) {
        let long = String(repeating: "x", count: 2_000)
        let bytes = Array("one\n\n\(long)\nrest".utf8)
        var splitter = LineSplitter()
        let lines = stride(from: 0, to: bytes.count, by: size).flatMap {
            splitter.lines(endedBy: Array(bytes[$0...].prefix(size)))
        }
        #expect(lines.map { String(decoding: $0, as: UTF8.self) } == ["one", "", long])
        #expect(splitter.rest == Array("rest".utf8))
    }
}
