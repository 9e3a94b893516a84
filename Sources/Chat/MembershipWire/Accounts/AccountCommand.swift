public import Base

/// A change of one user's account.
public struct AccountCommand: Hashable, Sendable {
    public enum Change: Hashable, Sendable {
        /// The password was checked against the hash with this `PasswordMark`. If the device is nil
        /// or is not one of the user's, the log-in creates a device.
        case logIn(DeviceID?, PasswordMark)
        case refresh(RefreshUse)
        case describeDevice(DeviceID, ClientDescription)
        /// Removes the device and revokes its tokens. Unlike `removeDevice`, it also succeeds if
        /// the device is unknown.
        case logOut(DeviceID)
        case removeDevice(DeviceID)
        case removeDevices
        /// Nil turns push notifications off.
        case setPush(DeviceID, PushTarget?)
        /// Like `setPush`, but the push token is removed when the log-in `by` ends.
        case registerPush(DeviceID, PushTarget, by: LogInID)
        /// Removes a push token that the push service has rejected as invalid. It does nothing if
        /// the device has registered another token or other options since.
        case dropPush(DeviceID, PushTarget)
        /// Also removes all devices except `keeping`. `replacing` is nil if the old password was
        /// not asked for.
        case setPassword(hash: Bytes, replacing: PasswordMark?, keeping: DeviceID?)
        case setDisabled(Bool)
        case editProfile(ProfileChange)
        /// Deletes the account. One command leaves or closes only a limited number of the user's
        /// chats, so the caller must send it again while the reply is `unfinished`.
        case delete
        /// Like `delete`, but also removes the name and the copies of the user's messages in
        /// reports. It works on an account that is already deleted, too.
        case erase
        case requestFriend(UserID)
        case acceptFriend(UserID)
        case declineFriend(UserID)
        case removeFriend(UserID)
        case block(UserID)
        case unblock(UserID)
        /// Changes the user's personal settings of a chat.
        case setChat(ChatID, ChatSettingsChange)
        /// Stores a value that only the user's own devices can read. The write succeeds only if the
        /// stored value has this `version`. With nil it always does.
        case setData(key: String, value: Bytes, version: UInt64?)
        case removeData(key: String)
    }

    public var user: UserID
    public var change: Change

    public init(_ user: UserID, _ change: Change) {
        self.user = user
        self.change = change
    }
}

/// Identifies the hash of a password. It tells whether the password has changed since it was
/// checked.
public struct PasswordMark: Hashable, Sendable, ByteCodable {
    private let rawValue: UInt64

    public init(_ hash: Bytes) { rawValue = XXH64.hash(hash) }

    public func encode(into writer: inout ByteWriter) { writer.write(rawValue) }
    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        rawValue = try reader.read()
    }
}

/// The fields of a refresh token whose signature the node has already checked.
public struct RefreshUse: Hashable, Sendable {
    public var device: DeviceID
    /// Tells the log-ins of one device apart, from format 4 on (see `LogInID`).
    public var generation: UInt32
    /// Identifies the log-in from which the token comes. Log-ins from before format 4 share a
    /// generation, so only this number tells them apart.
    public var logIn: UInt64
    /// 0 for the log-in's first refresh token, 1 for the token that this was exchanged for, and so
    /// on.
    public var serial: UInt32
    public var issued: WallTime

    public init(
        device: DeviceID, generation: UInt32, logIn: UInt64, serial: UInt32, issued: WallTime
    ) {
        self.device = device
        self.generation = generation
        self.logIn = logIn
        self.serial = serial
        self.issued = issued
    }
}

extension AccountCommand: ByteCodable {
    public func encode(into writer: inout ByteWriter) { writer.write(user, change) }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        self.init(try reader.read(), try reader.read())
    }
}

extension AccountCommand.Change: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .logIn(let device, let mark): writer.write(tag: 0, device, mark)
        case .refresh(let use): writer.write(tag: 1, use)
        case .describeDevice(let device, let client): writer.write(tag: 2, device, client)
        case .logOut(let device): writer.write(tag: 3, device)
        case .removeDevice(let device): writer.write(tag: 4, device)
        case .setPush(let device, let target): writer.write(tag: 5, device, target)
        case .setPassword(let hash, let replacing, let keeping):
            writer.write(tag: 6, hash, replacing, keeping)
        case .setDisabled(let isDisabled): writer.write(tag: 7, isDisabled)
        case .editProfile(let change): writer.write(tag: 8, change)
        case .delete: writer.write(tag: 9)
        case .erase: writer.write(tag: 20)
        case .requestFriend(let other): writer.write(tag: 10, other)
        case .acceptFriend(let other): writer.write(tag: 11, other)
        case .declineFriend(let other): writer.write(tag: 12, other)
        case .removeFriend(let other): writer.write(tag: 13, other)
        case .block(let other): writer.write(tag: 14, other)
        case .unblock(let other): writer.write(tag: 15, other)
        case .setChat(let chat, let change): writer.write(tag: 16, chat, change)
        case .setData(let key, let value, let version): writer.write(tag: 17, key, value, version)
        case .removeData(let key): writer.write(tag: 18, key)
        case .removeDevices: writer.write(tag: 19)
        case .dropPush(let device, let target): writer.write(tag: 96, device, target)
        case .registerPush(let device, let target, let logIn):
            writer.write(tag: 97, device, target, logIn.device, logIn.generation)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 0: self = try reader.readCase(Self.logIn)
        case 1: self = .refresh(try reader.read())
        case 2: self = try reader.readCase(Self.describeDevice)
        case 3: self = .logOut(try reader.read())
        case 4: self = .removeDevice(try reader.read())
        case 5: self = try reader.readCase(Self.setPush)
        case 6: self = try reader.readCase(Self.setPassword)
        case 7: self = .setDisabled(try reader.readBool())
        case 8: self = .editProfile(try reader.read())
        case 9: self = .delete
        case 10: self = .requestFriend(try reader.read())
        case 11: self = .acceptFriend(try reader.read())
        case 12: self = .declineFriend(try reader.read())
        case 13: self = .removeFriend(try reader.read())
        case 14: self = .block(try reader.read())
        case 15: self = .unblock(try reader.read())
        case 16: self = try reader.readCase(Self.setChat)
        case 17: self = try reader.readCase(Self.setData)
        case 18: self = .removeData(key: try reader.readCountedText())
        case 19: self = .removeDevices
        case 20: self = .erase
        case 96: self = try reader.readCase(Self.dropPush)
        case 97:
            self = .registerPush(
                try reader.read(), try reader.read(),
                by: LogInID(device: try reader.read(), generation: try reader.read()))
        case let tag: throw reader.unknown("change of an account", tag: tag)
        }
    }
}

extension RefreshUse: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(device, generation, logIn, serial, issued)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (device, generation, logIn, serial, issued) = try reader.readFields()
    }
}
