internal import ChatTypes

/// The rules of the fields that `MembershipRefusal.invalidField` names, in words.
public enum FieldRules {
    private typealias Bounds = MembershipBounds

    /// What the field must be, such as `must have 256 bytes at most`.
    public static func rule(of field: String) -> String {
        switch field {
        case "name": characters(Bounds.nameBytesMaximum)
        case "key": characters(Bounds.valueKeyBytesMaximum)
        case "display_name": atMost(Bounds.displayNameBytesMaximum)
        case "email": atMost(Bounds.emailBytesMaximum)
        case "about": atMost(Bounds.aboutBytesMaximum)
        case "avatar": atMost(AppBounds.avatarBytesMaximum)
        case "title": atMost(Bounds.titleBytesMaximum)
        case "device": atMost(Bounds.deviceLabelBytesMaximum)
        case "idempotency_key": atMost(Bounds.idempotencyKeyBytesMaximum)
        case "text": atMost(AppBounds.reportTextBytesMaximum)
        case "reason": "must have 1 to \(AppBounds.reasonBytesMaximum) bytes"
        case "seq": "must be a message of \(AppBounds.reportedEntryBytesMaximum) bytes at most"
        case "password": "must have a hash of 1 to \(Bounds.passwordHashBytesMaximum) bytes"
        case "hash": "must have \(AppBounds.keyHashBytes) bytes, and be that of no other key"
        case "status":
            "must have an emoji of \(Bounds.emojiBytesMaximum) bytes and a text of"
                + " \(Bounds.statusBytesMaximum) bytes at most"
        case "client":
            "must have a name and a version of \(Bounds.clientBytesMaximum) bytes at most"
        case "token":
            "must have 1 to \(Bounds.pushTokenBytesMaximum) bytes"
                + " (\(Bounds.earlierPushTokenBytesMaximum) before format 3),"
                + " and a provider of 1 to \(Bounds.pushProviderBytesMaximum) bytes"
        case "external":
            "must have 1 to \(AppBounds.externalBytesMaximum) bytes, and cannot be a second id of"
                + " an existing chat"
        case "data": AppData.rule
        case "sealed": "must be as in the chat that has this external id"
        case "packages":
            "must be \(KeyPackageBounds.oneTimeMaximum) at most, of \(packageBytes); a device keeps"
                + " \(KeyPackageBounds.deviceBytesMaximum) bytes in all suites together"
        case "last_resort": "must have \(packageBytes), and differ from all one-time packages"
        case "suite":
            "must be one of at most \(KeyPackageBounds.suitesMaximum) for a device, where packages"
                + " without a suite count as one"
        case "users": "must be \(KeyPackageBounds.usersMaximum) at most"
        case "reuse": "needs at least one member"
        case "user": "must be another user"
        case "uses": "must be 1 or more"
        case "expires": "must be in the future"
        case "hook":
            "must have \(AppBounds.hookNameBytesMaximum) bytes at most, and its position must not"
                + " be beyond the newest report"
        case "version": "must be that of the chat's oldest change in the outbox"
        // A leader of a newer release may refuse a field that this node does not know.
        default: unknown
        }
    }

    /// For a field that this program has no rule for.
    public static let unknown = "breaks a rule that this node's version does not know"

    private static let packageBytes = "1 to \(KeyPackageBounds.bytesMaximum) bytes"

    private static func atMost(_ bytes: Int) -> String { "must have \(bytes) bytes at most" }

    private static func characters(_ count: Int) -> String {
        "must have 1 to \(count) characters of A-Z a-z 0-9 _ . -"
    }
}
