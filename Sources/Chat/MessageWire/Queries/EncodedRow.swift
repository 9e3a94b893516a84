public import Base

/// A row of a chat list (`ChatHead`), in the encoded form in which caches and answers have it.
///
/// A list is merged from the rows of several groups by their places alone. So a row is decoded only
/// when it is written for a client.
public struct EncodedRow: Hashable, Sendable {
    public let place: ListPlace
    /// Bytes from another node are checked only by `decoded`.
    public private(set) var bytes: Bytes

    public var chat: ChatID { place.chat }

    public init(_ head: ChatHead) {
        var writer: ByteWriter = ByteWriter(reserving: 256 + (head.encodedLast?.bytesCount ?? 0))
        writer.writeRow(head, isWhole: true)
        place = head.place
        bytes = writer.take()
    }

    public func decoded() throws(DecodeFailure) -> ChatHead {
        var reader: ByteReader = ByteReader(bytes)
        let head: ChatHead = try reader.readRow(isWhole: true)
        try reader.expectEnd()
        try reader.expect(head.place == place, "a row with another place")
        return head
    }

    /// Copies the bytes, so that the row no longer keeps alive the larger buffer from which it
    /// came.
    public mutating func detach() { bytes = bytes.detached() }
}

extension EncodedRow: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        place.encode(into: &writer)
        writer.writeCounted(bytes)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        place = try ListPlace(from: &reader)
        bytes = try reader.readCounted()
    }
}

extension MessageAnswer {
    /// Turns `listIn`, with which groups answer before `Feature.encodedRows`, into `rows`. All
    /// other answers stay as they are.
    public var withEncodedRows: MessageAnswer {
        guard case .listIn(let timeline, let index, let heads, let isDone, let totals) = self else {
            return self
        }
        let rows: [EncodedRow] = heads.map { EncodedRow($0) }
        return .rows(timeline, index: index, rows, isDone: isDone, totals: totals)
    }
}
