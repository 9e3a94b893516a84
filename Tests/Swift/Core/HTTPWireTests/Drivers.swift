import Base
import HTTPWire

/// The output of a decoder: messages, and the failure after them.
struct Outcome<Message: Hashable>: Equatable {
    var messages: [Message] = []
    var failure: HTTPFailure?
}

/// Decodes all requests of a stream that arrives in pieces, split at `cuts`.
func requests(
    in stream: Bytes, cutAt cuts: [Int] = [], limits: HTTPLimits = HTTPLimits()
) -> Outcome<HTTPRequest> {
    var decoder = HTTPRequestDecoder(limits: limits)
    var outcome = Outcome<HTTPRequest>()
    for piece in pieces(of: stream, cutAt: cuts) {
        decoder.append(piece)
        do {
            while let request = try decoder.next() { outcome.messages.append(request) }
        } catch {
            outcome.failure = error
        }
    }
    return outcome
}

/// Decodes all responses of a stream that arrives in pieces, split at `cuts`, until the
/// connection's end.
func responses(
    in stream: Bytes, cutAt cuts: [Int] = [], answering method: HTTPMethod = .get
) -> Outcome<HTTPResponse> {
    var decoder = HTTPResponseDecoder()
    var outcome = Outcome<HTTPResponse>()
    do {
        for piece in pieces(of: stream, cutAt: cuts) {
            decoder.append(piece)
            while let response = try decoder.next(answering: method) {
                outcome.messages.append(response)
            }
        }
        if let last = try decoder.finish() { outcome.messages.append(last) }
    } catch {
        outcome.failure = error
    }
    return outcome
}

func pieces(of stream: Bytes, cutAt cuts: [Int]) -> [Bytes] {
    let ends = cuts + [stream.count]
    return zip([0] + cuts, ends).map { stream.slice($0..<$1) }
}

/// `text` with CR LF in place of each line feed.
func wire(_ text: String) -> Bytes {
    Bytes(text.utf8.flatMap { $0 == 10 ? [13, 10] : [$0] })
}
