import HTTPService
import Manifests
import Testing

@Suite struct `The size of an apply that the command line allows` {
    @Test func `is that of a request's body`() {
        #expect(Manifest.applyBytes == HTTPServerSettings().maximumBody)
    }
}
