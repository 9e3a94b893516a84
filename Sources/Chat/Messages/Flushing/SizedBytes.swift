internal import Base

// An idle chat stays in memory as encoded bytes. Some sections of that encoding begin with their
// length, so that a reader can skip them.

extension ByteWriter {
    /// Writes the length of what `body` writes as a varint, and then these bytes.
    mutating func writeSized(_ body: (inout ByteWriter) -> Void) {
        var inner = ByteWriter()
        body(&inner)
        writeVarint(count: inner.count)
        if inner.count > 0 { writeRaw(inner.take()) }
    }
}

extension ByteReader {
    mutating func readSized() throws(DecodeFailure) -> Bytes { try readRaw(try readVarintCount()) }
}
