/// The settings of a hook: an HTTP address of the operator's, to which the cluster posts events.
/// The string constants are the kinds of events that a hook can ask for.
public struct HookSettings: Hashable, Sendable {
    /// The most hooks of a cluster.
    public static let countMaximum = 8
    /// Abuse reports that users have made.
    public static let report = "report"
    /// Codes for forgotten passwords.
    public static let passwordReset = "password_reset"
    /// Codes that confirm an e-mail address.
    public static let emailConfirmation = "email_confirmation"
    /// Log-ins, and changes of how a user logs in.
    public static let account = "account"
    /// The events that come from the node that serves a call, and not from a group's log.
    public static let accountKinds = [passwordReset, emailConfirmation, account]
    /// Push notifications.
    public static let notify = "notify"
    /// Notifications of users who were added to a group chat. Only together with `notify`.
    public static let added = "added"
    /// Notifications of friend requests.
    public static let friendRequest = "friend_request"
    /// Silent notifications that only update a user's total of unread messages.
    public static let unread = "unread"
    /// New entries of chats, by their kind.
    public static let entryKinds = [
        "message", "edit", "delete", "react", "pin", "join", "leave", "role", "title", "settings",
    ]
    /// Asks the app's server whether a user's message may be stored. A hook with this event gets no
    /// other events.
    public static let check = "check"
    /// The events that one hook may combine.
    public static let kinds =
        entryKinds + [notify, added, friendRequest, unread, report] + accountKinds

    /// The cluster stores under this name which events it has delivered to the hook, and finds the
    /// hook's secret by it. So the address may change without a loss of events.
    public var name: String
    public var address: HookAddress
    /// Some of `kinds`, or only `check`.
    public var events: [String]
    /// Whether events also name their chat and users by the app's ids.
    public var hasExternalIDs = false
    /// Whether notifications have the user's total of unread messages.
    public var hasBadges = true
    /// Nil unless this hook has the event `check`.
    public var check: CheckSettings?

    public init(name: String, address: HookAddress, events: [String]) {
        self.name = name
        self.address = address
        self.events = events
    }
}

/// The parts of an `http` or `https` address.
public struct HookAddress: Hashable, Sendable {
    public let usesTLS: Bool
    /// The host and the port as they were written.
    public let authority: String
    /// A host name, or an IP address without brackets.
    public let host: String
    public let port: UInt16
    /// The path with the query.
    public let target: String

    public var url: String { (usesTLS ? "https://" : "http://") + authority + target }

    /// Nil for other schemes, for credentials, and for characters that need an escape.
    public init?(_ url: String) {
        let usesTLS = url.hasPrefix("https://")
        guard usesTLS || url.hasPrefix("http://"),
            url.utf8.allSatisfy({ (0x21...0x7E).contains($0) && $0 != UInt8(ascii: "#") })
        else { return nil }
        let rest = url.dropFirst(usesTLS ? 8 : 7)
        let authority = String(rest.prefix { $0 != "/" && $0 != "?" })
        let path = rest.dropFirst(authority.count)
        target = path.hasPrefix("/") ? String(path) : "/" + path
        let colon = authority.hasSuffix("]") ? nil : authority.lastIndex(of: ":")
        let name = authority[..<(colon ?? authority.endIndex)]
        let isBracketed = name.hasPrefix("[") && name.hasSuffix("]")
        let host = String(isBracketed ? name.dropFirst().dropLast() : name)
        let digits = colon.map { authority[$0...].dropFirst() } ?? (usesTLS ? "443" : "80")
        guard let port = UInt16(digits), port > 0, !host.isEmpty, !host.contains("@"),
            isBracketed || !host.contains(":")
        else { return nil }
        self.usesTLS = usesTLS
        self.authority = authority
        self.host = host
        self.port = port
    }
}
