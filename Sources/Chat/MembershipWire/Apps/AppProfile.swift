public import Base
public import ChatTypes

/// The parts of an account that come from an app's server. Empty values stand for none.
public struct AppProfile: Hashable, Sendable {
    /// The app's id for the user. Only server keys may see it.
    public var external = Bytes()
    /// An `https` address, or the id of a picture.
    public var avatar = Bytes()
    /// The account belongs to a server key.
    public var isBot = false
    /// The app's own JSON fields for the user.
    @OnHeap public var data: AppData?

    public init() {}
}

extension AppProfile: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(external, avatar)
        // An addition is a field of a later format. It takes no bytes if it is nil.
        writer.write(addition: data)
        writer.write(isBot)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (external, avatar) = try reader.readFields()
        data = try reader.readAddition()
        isBot = try reader.readBool()
    }
}

/// An account as an app's server describes it.
public struct AppUser: Hashable, Sendable {
    /// The app's id for the user.
    public var external: Bytes
    public var profile = ProfileChange()
    /// Nil keeps the present avatar.
    public var avatar: Bytes?
    /// Ignored if the account exists already.
    public var data: AppData?

    public init(external: Bytes) { self.external = external }
}

extension AppUser: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(external, profile)
        writer.write(addition: data)
        avatar.encode(into: &writer)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (external, profile) = try reader.readFields()
        data = try reader.readAddition()
        avatar = try Bytes?(from: &reader)
    }
}
