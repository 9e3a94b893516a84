/// Where the next bytes of a download are in the S3 bucket. Any node can read them there.
///
/// An attachment part is cold if it is stored in the bucket and needs no file on the nodes.
public struct ColdRange: Hashable, Sendable {
    /// The most parts in `following`.
    public static let followingMaximum = 8

    /// The bucket and the prefix of its keys, as `s3://BUCKET/PREFIX`.
    public let address: String
    public let part: AttachmentPart
    /// The wanted bytes, within the part.
    public let range: Range<Int>
    /// The cold parts that the download will need next.
    public let following: [AttachmentPart]

    public init(
        _ range: Range<Int>, of part: AttachmentPart, following: [AttachmentPart],
        at address: String
    ) {
        self.address = address
        self.part = part
        self.range = range
        self.following = following
    }
}

extension ColdRange: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(address, part, following, UInt32(range.lowerBound), UInt32(range.upperBound))
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        let (address, part, following): (String, AttachmentPart, [AttachmentPart]) =
            try reader.readFields()
        let (start, end): (UInt32, UInt32) = try reader.readFields()
        try reader.expect(start <= end && end <= part.bytesCount, "bytes \(start) to \(end)")
        try reader.expect(following.count <= Self.followingMaximum, "too many following parts")
        self.init(Int(start)..<Int(end), of: part, following: following, at: address)
    }
}
