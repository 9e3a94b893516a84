public import Base

/// A new title and new settings for a group chat. Nil keeps a value, an empty value clears it.
public struct GroupEdit: Hashable, Sendable {
    public static let titleBytesMaximum = 1_024
    public static let avatarBytesMaximum = 64
    public static let aboutBytesMaximum = 1_024
    public static let slowSecondsMaximum: UInt32 = 86_400
    /// The error message for an attempt to change `sealed`. It follows the field's name.
    public static let sealedRule: String = "is chosen when a group is created, and never changes"

    public var title: String?
    public var settings: GroupSettings

    public init(title: String? = nil, settings: GroupSettings = GroupSettings()) {
        self.title = title
        self.settings = settings
    }

    /// The first invalid field, with its name in the client protocol and the reason; nil if all are
    /// valid.
    public var invalidField: (name: String, reason: String)? {
        if let title, title.utf8.count > Self.titleBytesMaximum {
            return ("title", "must have \(Self.titleBytesMaximum) bytes at most")
        }
        if let avatar = settings.avatar?.utf8,
            avatar.count > Self.avatarBytesMaximum || !avatar.allSatisfy(Self.isSafe)
        {
            return ("avatar", "must be up to \(Self.avatarBytesMaximum) letters, digits, - or _")
        }
        if let about = settings.about, about.utf8.count > Self.aboutBytesMaximum {
            return ("about", "must have \(Self.aboutBytesMaximum) bytes at most")
        }
        if let seconds = settings.slowSeconds, seconds > Self.slowSecondsMaximum {
            return ("slow_s", "must be \(Self.slowSecondsMaximum) at most")
        }
        if let seconds = settings.expireSeconds, seconds > Limits.lifetimeSecondsMaximum {
            return ("expire_s", "must be \(Limits.lifetimeSecondsMaximum) at most")
        }
        if settings.data?.fits == false { return ("data", AppData.rule) }
        return settings.isSealed ? ("sealed", Self.sealedRule) : nil
    }

    /// Whether it sets the expiry and nothing else, as both members of a direct chat may.
    public var isOnlyExpiry: Bool {
        guard let seconds = settings.expireSeconds else { return false }
        return title == nil && settings == GroupSettings(expireSeconds: seconds)
    }

    /// Whether it changes `data` and nothing else, as a server key may in a direct chat.
    public var isOnlyData: Bool {
        settings.data != nil && self == GroupEdit(settings: GroupSettings(data: settings.data))
    }

    /// Whether a byte may be in the id of an avatar. Clients put that id into the path of a URL.
    private static func isSafe(_ byte: UInt8) -> Bool {
        switch byte {
        case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
            UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "-"), UInt8(ascii: "_"):
            true
        default: false
        }
    }
}

extension GroupEdit: ByteCodable {
    public func encode(into writer: inout ByteWriter) { writer.write(title, settings) }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (title, settings) = try reader.readFields()
    }
}

// In a group chat's stored settings, nil stands for the default value.
extension GroupSettings {
    /// Applies a change, and returns the settings whose values have changed.
    @discardableResult
    public mutating func apply(_ change: GroupSettings) -> GroupSettings {
        var changed = GroupSettings()
        // Whether two strings are equal depends on the version of Unicode, so bytes are compared.
        if let new = change.avatar, !new.utf8.elementsEqual((avatar ?? "").utf8) {
            changed.avatar = new
            avatar = new.isEmpty ? nil : new
        }
        if let new = change.about, !new.utf8.elementsEqual((about ?? "").utf8) {
            changed.about = new
            about = new.isEmpty ? nil : new
        }
        if let new = change.posting, new != posting ?? .all {
            changed.posting = new
            posting = new == .all ? nil : new
        }
        if let new = change.slowSeconds, new != slowSeconds ?? 0 {
            changed.slowSeconds = new
            slowSeconds = new == 0 ? nil : new
        }
        if let new = change.expireSeconds, new != expireSeconds ?? 0 {
            changed.expireSeconds = new
            expireSeconds = new == 0 ? nil : new
        }
        if let new = change.data, new != data ?? .empty {
            changed.data = new
            data = new.isEmpty ? nil : new
        }
        if let new = change.isFrozen, new != (isFrozen ?? false) {
            changed.isFrozen = new
            isFrozen = new ? true : nil
        }
        if change.isSealed, !isSealed { (changed.isSealed, isSealed) = (true, true) }
        return changed
    }
}
