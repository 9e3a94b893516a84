internal import Base

// A text can have hundreds of kilobytes, of which a chat list shows only a preview.
extension ChatHead {
    /// A text is cut to this size. That is still too large for the gateway to show it whole, so
    /// clients get the same preview as of the whole text.
    public static let cutTextBytes = 16 << 10

    /// Cuts the long texts of the row's entries.
    public mutating func cutTexts() {
        if let stored = encodedLast, stored.bytesCount > Self.cutTextBytes,
            let cut = stored.decoded.withCutText
        {
            last = cut
        }
        if let cut = details?.lastMessage?.withCutText { details?.lastMessage = cut }
        if let cut = details?.news?.preview?.withCutText { details?.news?.preview = cut }
    }
}

extension ChatEntry {
    /// Nil if the text is short enough.
    fileprivate var withCutText: ChatEntry? {
        guard let text: Bytes = body?.text else { return nil }
        var end: Int = ChatHead.cutTextBytes
        // The cut must not divide the bytes of a Unicode scalar.
        while end < text.count, text[end] & 0xC0 == 0x80 { end += 1 }
        guard end < text.count else { return nil }
        var cut: ChatEntry = self
        cut.body?.text = text.slice(0..<end)
        return cut
    }
}
