public import Base
internal import ChatTypes
internal import MessageWire

/// Extracts the words of messages and edits for the search indexes of history files. A *key* is a
/// word packed into a number. A *chunk* is a few consecutive entries of one chat.
struct WordIndexer: ChunkIndexer {
    /// Raise this version whenever the same text would get other keys, as after a change of
    /// `FoldedText`, which removes case and accents and separates the words.
    private static let rules: UInt32 = 1
    /// The version of the index. It includes which characters Unicode has assigned, because a newer
    /// toolchain may know further letters and symbols.
    private static let fingerprint = (0..<UInt32(0x1F300)).reduce(rules) { sum, value in
        sum &* 31 &+ (Unicode.Scalar(value)?.properties.generalCategory == .unassigned ? 0 : 1)
    }

    private var folded = FoldedText()

    var version: UInt32 { Self.fingerprint }

    /// Passes the keys of a chunk's words to `visit`. Each edit gets a call of its own, with the
    /// `seq` of the edited message. The words of all messages come in one last call, with nil.
    mutating func readKeys(
        in chunk: EntryChunk, _ visit: ([IndexKey], SequenceNumber?) -> Void
    ) throws(DecodeFailure) {
        // History files store a chat's index of edits and reactions under a variant of the chat's
        // id, which `storedChat` maps back to the real id. That index is not searched.
        guard chunk.chat == chunk.chat.storedChat else { return }
        var (scanner, keys) = (try ChunkScanner(chunk), [IndexKey]())
        keys.reserveCapacity(chunk.bytes.count / 4)
        while try scanner.advance() {
            let entry = try scanner.entry()
            guard let text = entry.searchedText else { continue }
            text.withUnsafeBytes { folded.replace(with: $0) }
            if entry.kind == .edit {
                var own: [IndexKey] = []
                Self.forEachWord(in: folded.bytes) { own.append($0.lowerBound) }
                visit(own, entry.message)
            } else {
                Self.forEachWord(in: folded.bytes) { keys.append($0.lowerBound) }
            }
        }
        visit(keys, nil)
    }

    /// For each word, calls `body` with the range of the keys of all words that have it as a
    /// prefix. The lowest key is that of the word itself.
    ///
    /// A key has up to ten digits of 6 bits. A letter of an alphabet gives one digit. A character
    /// of three or four bytes gives two or three, since it may be a whole word.
    static func forEachWord(
        in folded: ArraySlice<UInt8>, _ body: (ClosedRange<IndexKey>) -> Void
    ) {
        var (key, freeBits): (IndexKey, IndexKey) = (0, 64)
        // The first byte of a longer UTF-8 sequence is skipped. Each other byte gives a digit.
        for byte in folded where byte < 0xC0 {
            if byte == FoldedText.space {
                if freeBits < 64 { body(key...key | (1 &<< freeBits - 1)) }
                (key, freeBits) = (0, 64)
            } else if freeBits >= 6 {
                freeBits -= 6
                // The numerals 0 to 9 are moved to the values 1 to 10, because their lowest six
                // bits equal those of the letters p to y.
                key |= IndexKey(byte < 0x40 ? byte &- 0x2F : byte & 0x3F) &<< freeBits
            }
        }
    }
}

extension MessageMachine {
    /// The indexer with which the history store writes the search indexes of this machine's history
    /// files.
    public static var indexer: any ChunkIndexer { WordIndexer() }
}

extension ChatEntry {
    /// The text of a message or an edit, and the file names that the app has put into `data.files`;
    /// nil without a body.
    var searchedText: Bytes? {
        guard let text = body?.text, let data else { return body?.text }
        let files: [JSONValue]
        do throws(JSONFailure) {
            files = try JSONValue.parse(data)["files"]?.array ?? []
        } catch {
            // Gateways accept only JSON here. Other bytes name no files.
            return text
        }
        var writer = ByteWriter()
        writer.writeRaw(text)
        for name in files.compactMap({ $0["name"]?.bytes }) {
            writer.write(FoldedText.space)
            writer.writeRaw(name)
        }
        return writer.take()
    }
}
