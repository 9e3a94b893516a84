public import Base

/// Names a state of a user's chat settings, so that the membership group can confirm it without
/// sending the settings.
///
/// Each change of the settings stores an update in the account, with one exception: a user can
/// accept a chat request by writing or reading in the chat. That lowers the number of requests.
public struct KnownSettings: Hashable, Sendable, ByteCodable {
    /// For a caller that needs neither the settings nor the blocks. It names no real state.
    public static let unwanted: KnownSettings = KnownSettings(
        at: TimelinePosition(LogIndex(.max), of: TimelineID.unnamed), requestsCount: UInt32.max)

    /// Where the membership group read the settings.
    public let position: TimelinePosition
    /// How many of them had a chat request.
    public let requestsCount: UInt32

    public init(at position: TimelinePosition, requestsCount: UInt32) {
        self.position = position
        self.requestsCount = requestsCount
    }

    /// Names the settings that are in this answer.
    public init(in list: UserChatList) {
        position = TimelinePosition(list.updates.through, of: list.timeline)
        requestsCount = UInt32(clamping: list.values.count(where: { $0.request != nil }))
    }

    public func encode(into writer: inout ByteWriter) { writer.write(position, requestsCount) }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (position, requestsCount) = try reader.readFields()
    }
}
