public import Base

/// The fields that an edit replaces besides the text and `data`. An edit that gives such a field an
/// empty value clears it.
public struct EditedFields: OptionSet, Hashable, Sendable {
    public static let mentions = EditedFields(rawValue: 1)
    public static let mentionsAll = EditedFields(rawValue: 2)
    public static let attachments = EditedFields(rawValue: 4)
    public static let anyMentions: EditedFields = [.mentions, .mentionsAll]

    public let rawValue: UInt8

    public init(rawValue: UInt8) { self.rawValue = rawValue }
}

extension EditedFields: ByteCodable {
    public func encode(into writer: inout ByteWriter) { writer.write(rawValue) }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        rawValue = try reader.read()
        try reader.expect(isSubset(of: [.mentions, .mentionsAll, .attachments]), "edited fields")
    }
}
