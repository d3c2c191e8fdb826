// Any bytes as a question or an answer on a stream of gossip.

internal import Gossip
internal import Vocabulary

func fuzzStreams(_ bytes: [UInt8]) {
    if let request = try? StreamCodec.decodeRequest(bytes) {
        let again = try? StreamCodec.decodeRequest(StreamCodec.encode(request))
        check(again == request, "a question is read otherwise the second time")
    }
    if let reply = try? StreamCodec.decodeReply(bytes) {
        // A refusal is cut to what a log may show.
        if case .refused = reply { return }
        let again = try? StreamCodec.decodeReply(StreamCodec.encode(reply))
        check(again == reply, "an answer is read otherwise the second time")
    }
}
