internal import Base
internal import MessageWire

/// A `MessageCommand.post` with nothing but a text, as nearly all commands are. Its fields are read
/// in place, without decoding the command.
///
/// It points into the command's bytes, so it must not outlive the call that lends them.
struct PlainPost {
    let chat: ChatID
    /// The sender and the client id.
    let key: MessageKey
    /// What `MessageBody.encode(into:)` writes. An entry has the same bytes.
    private let body: UnsafeRawBufferPointer
    /// The last entry that the sender's device has displayed.
    let seen: SequenceNumber?
    /// The sender's previous message, which must be in the chat before this one.
    let follows: ClientMessageID?

    /// The body comes after the tag, the chat, the sender and the client id.
    private static let bodyOffset = 33
    /// The zero bytes after the text: no `replyTo`, no mentions, no attachments.
    private static let zerosCount = 9

    /// Nil unless the bytes are a post with only a text.
    init?(_ command: UnsafeRawBufferPointer) {
        func word(at offset: Int) -> UInt64 {
            UInt64(littleEndian: command.loadUnaligned(fromByteOffset: offset, as: UInt64.self))
        }
        func id(at offset: Int) -> ClientMessageID {
            ClientMessageID(
                high: word(at: offset).byteSwapped, low: word(at: offset + 8).byteSwapped)
        }
        guard command.count >= Self.bodyOffset + 8 else { return nil }
        // The command is: tag (1 byte), chat (8), sender (8), client id (16), length of the text
        // (4), text, zeros, a flag and perhaps `seen` (8), and perhaps `follows` (16).
        let hasFollows = command[0] == MessageCommand.followingPostTag
        let textEnd = Self.bodyOffset + 4 + Int(word(at: Self.bodyOffset) & 0xFFFF_FFFF)
        let bodyEnd = textEnd + Self.zerosCount
        guard hasFollows || command[0] == MessageCommand.postTag, bodyEnd < command.count,
            command[textEnd] == 0, word(at: textEnd + 1) == 0, command[bodyEnd] <= 1
        else { return nil }
        let hasSeen = command[bodyEnd] == 1
        let seenEnd = bodyEnd + (hasSeen ? 9 : 1)
        guard command.count == seenEnd + (hasFollows ? 16 : 0) else { return nil }
        chat = ChatID(word(at: 1))
        key = MessageKey(sender: UserID(word(at: 9)), id: id(at: 17))
        body = UnsafeRawBufferPointer(rebasing: command[Self.bodyOffset..<bodyEnd])
        seen = hasSeen ? SequenceNumber(word(at: bodyEnd + 1)) : nil
        follows = hasFollows ? id(at: seenEnd) : nil
    }

    @inline(__always) var text: UnsafeRawBufferPointer {
        UnsafeRawBufferPointer(rebasing: body[4..<body.count - Self.zerosCount])
    }

    /// The number of bytes that `encodeContent` writes: 35 before the body, and 5 after it.
    var contentBytes: Int { body.count + 40 }

    /// Writes its entry as `ChatEntry.encodeContent` does.
    func encodeContent(at time: WallTime, into writer: inout ByteWriter) {
        writer.write(atMost: contentBytes) { pen in
            pen.writeLittleEndian(time.milliseconds)
            pen.writeLittleEndian(key.sender.rawValue)
            ChatEntry.beginMessage(key.id, with: &pen)
            pen.write(body)
            // No users, and no role.
            pen.writeLittleEndian(UInt32(0))
            pen.write(UInt8(0))
        }
    }
}
