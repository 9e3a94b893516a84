public import Base

/// The response to `GET /admin/v1/accounts`: the highest ids first.
public struct AccountList: AdminShape {
    public enum State: String, CaseIterable, Sendable { case active, disabled, deleted }

    public struct Row: AdminShape {
        public var user: UserID
        public var state: State
        /// Empty for a deleted account.
        public var name = ""
        public var displayName = ""
        public var isBot = false
        public var devicesCount: UInt64 = 0
        public var chatsCount: UInt64 = 0

        public init(user: UserID, state: State) { (self.user, self.state) = (user, state) }

        public func writeMembers(into json: inout JSONWriter) {
            json.member("user", named: user)
            json.member("name", name)
            json.member("display_name", displayName)
            json.member("state", state.rawValue)
            json.member("bot", isBot)
            json.member("devices_count", devicesCount)
            json.member("chats", chatsCount)
        }

        public init(from value: JSONValue) throws(AdminFailure) {
            let fields = try AdminFields(value, of: "account")
            self.init(user: try fields.named("user"), state: try fields.choice("state"))
            name = try fields.text("name")
            displayName = try fields.text("display_name")
            isBot = try fields.flag("bot")
            devicesCount = try fields.number("devices_count")
            chatsCount = try fields.number("chats")
        }
    }

    public var accounts: [Row]
    /// The value of the query parameter `before` that asks for the next page; nil on the last page.
    public var next: UserID?

    public init(accounts: [Row], next: UserID?) { (self.accounts, self.next) = (accounts, next) }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("accounts", accounts)
        json.member("next", ifAny: next?.digits)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "answer")
        self.init(accounts: try fields.list("accounts"), next: try fields.namedIfAny("next"))
    }
}
