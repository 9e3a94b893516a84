import Base
import HTTPWire

/// The output of a decoder: messages, and the close code of the failure after them.
struct SocketOutcome: Equatable {
    var messages: [WebSocketMessage] = []
    var closeCode: UInt16?
}

/// Decodes all messages of a stream that arrives in pieces, split at `cuts` (ascending).
func messages(
    in stream: Bytes, cutAt cuts: [Int] = [], role: WebSocketDecoder.Role = .client,
    limits: WebSocketLimits = WebSocketLimits(messageBytesMaximum: 1 << 20)
) -> SocketOutcome {
    var decoder = WebSocketDecoder(role: role, limits: limits)
    var outcome = SocketOutcome()
    for (start, end) in zip([0] + cuts, cuts + [stream.count]) {
        decoder.append(stream.slice(start..<end))
        do {
            while let message = try decoder.next() { outcome.messages.append(message) }
        } catch {
            outcome.closeCode = error.closeCode
        }
    }
    return outcome
}

/// A frame from a server, which may be invalid. `first` contains the opcode and the flags.
func frame(_ first: UInt8, _ payload: Bytes = Bytes()) -> Bytes {
    var writer = ByteWriter()
    writer.write(first)
    switch payload.count {
    case ...125: writer.write(UInt8(payload.count))
    case ...0xFFFF:
        writer.write(126 as UInt8)
        writer.writeBigEndian(UInt16(payload.count))
    default:
        writer.write(127 as UInt8)
        writer.writeBigEndian(UInt64(payload.count))
    }
    writer.writeRaw(payload)
    return writer.take()
}

func joined(_ frames: Bytes...) -> Bytes { Bytes(frames.flatMap(\.array)) }

/// Parses hexadecimal bytes with spaces in between.
func hexadecimal(_ digits: String) -> Bytes {
    Bytes(digits.split(separator: " ").map { UInt8($0, radix: 16) ?? 0 })
}

/// The failure after a decoder's messages; nil if it waits for more bytes.
func failure(of decoder: inout WebSocketDecoder) -> WebSocketFailure? {
    do {
        while try decoder.next() != nil {}
        return nil
    } catch {
        return error
    }
}
