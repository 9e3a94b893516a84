public import Base

/// An attachment's position in the list of its owner's uploads. Attachments from format 2 have the
/// time zero.
public struct UploadPlace: Hashable, Comparable, Sendable {
    public let time: WallTime
    public let attachment: AttachmentID

    public init(time: WallTime, attachment: AttachmentID) {
        self.time = time
        self.attachment = attachment
    }

    public static func < (left: Self, right: Self) -> Bool {
        (left.time, left.attachment) < (right.time, right.attachment)
    }
}

/// A page of a user's attachments, the newest first.
public struct UploadList: Hashable, Sendable {
    public struct Row: Hashable, Sendable {
        public let attachment: AttachmentID
        public let upload: Upload
        /// How much of the attachment has been uploaded so far.
        public let storedBytes: UInt32
        public let time: WallTime

        public init(
            _ attachment: AttachmentID, _ upload: Upload, storedBytes: UInt32, time: WallTime
        ) {
            self.attachment = attachment
            self.upload = upload
            self.storedBytes = storedBytes
            self.time = time
        }
    }

    public static let rowsMaximum = 100

    public let rows: [Row]
    /// The bytes that all of the user's attachments count towards the quota.
    public let usedBytes: UInt64
    /// Pass it as the query's `before` to get the next page; nil after the last page.
    public let next: UploadPlace?

    public init(rows: [Row], usedBytes: UInt64, next: UploadPlace?) {
        self.rows = rows
        self.usedBytes = usedBytes
        self.next = next
    }
}

extension UploadPlace: ByteCodable {
    public func encode(into writer: inout ByteWriter) { writer.write(time, attachment) }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (time, attachment) = try reader.readFields()
    }
}

extension UploadList.Row: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(attachment, upload, storedBytes, time)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (attachment, upload, storedBytes, time) = try reader.readFields()
    }
}

extension UploadList: ByteCodable {
    public func encode(into writer: inout ByteWriter) { writer.write(rows, usedBytes, next) }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (rows, usedBytes, next) = try reader.readFields()
    }
}
