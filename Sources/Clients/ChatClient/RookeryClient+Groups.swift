import ClientCore

// The members, settings and invites of group chats.
extension RookeryClient {
    public func members(of chat: ChatID) async throws(ChatClientFailure) -> MembersAnswer {
        try await perform(.members(chat)).value(MembersAnswer.self)
    }

    /// Gives a member a role, or forbids the member to write for a time.
    public func changeMember(_ user: UserID, of chat: ChatID, _ change: MemberRequest)
        async throws(ChatClientFailure)
    {
        try await perform(.putMember(chat, user), body: change.encoded())
    }

    /// Changes the title and the settings that are not nil. An empty value clears its field.
    public func changeGroup(_ chat: ChatID, _ edit: GroupEdit) async throws(ChatClientFailure) {
        // End-to-end encryption can be chosen only when a group chat is created.
        guard !edit.settings.isSealed else { throw .invalid("sealed: \(GroupEdit.sealedRule)") }
        let body = GroupEditRequest(edit).encoded()
        try await perform("PATCH", "/v1/chats/\(chat.digits)", body)
    }

    /// Deletes a chat for all its members. A server key with the rights `chats` and `members` may
    /// do that. So may the owner of a group chat, if its `ConversationHead.isDeletable` is true.
    public func deleteChat(_ chat: ChatID) async throws(ChatClientFailure) {
        let route = APIRoute("DELETE", Bytes("/v1/chats/\(chat.digits)"))
        try await perform(route) { $0.succeedsIfGone = true }
    }

    /// Deletes all messages and reactions of one user, and returns their number. Admins may do
    /// that, and server keys with `write`. A long chat takes several requests.
    @discardableResult
    public func removeMessages(of user: UserID, from chat: ChatID)
        async throws(ChatClientFailure) -> UInt64
    {
        let path = "/v1/chats/\(chat.digits)/messages?from=\(user.digits)"
        var (total, position): (UInt64, String) = (0, "")
        while true {
            let answer = try await perform("DELETE", path + position).value(RemovalAnswer.self)
            total += answer.removed
            guard let before = answer.before else { return total }
            position = "&before=\(before.rawValue)"
        }
    }

    /// Returns the code with which users join.
    public func createInvite(to chat: ChatID, uses: UInt64? = nil, expires: WallTime? = nil)
        async throws(ChatClientFailure) -> String
    {
        let request = InviteRequest(uses: uses, expires: expires)
        return try await perform("POST", "/v1/chats/\(chat.digits)/invites", request.encoded())
            .value(InviteAnswer.self).code
    }

    public func invites(to chat: ChatID) async throws(ChatClientFailure) -> [InviteAnswer] {
        try await perform("GET", "/v1/chats/\(chat.digits)/invites").value(InvitesAnswer.self)
            .invites
    }

    /// Shows the group of an invite without joining it.
    public func preview(invite code: String) async throws(ChatClientFailure) -> InvitedGroupAnswer {
        try await perform("GET", Self.invitePath(code)).value(InvitedGroupAnswer.self)
    }

    @discardableResult
    public func join(invite code: String) async throws(ChatClientFailure) -> ChatID {
        try await perform("POST", Self.invitePath(code)).value(ConversationAnswer.self).chat
    }

    public func revoke(invite code: String) async throws(ChatClientFailure) {
        try await perform("DELETE", Self.invitePath(code))
    }

    private static func invitePath(_ code: String) throws(ChatClientFailure) -> String {
        try "/v1/invites/" + code.pathSegment(for: "code of an invite")
    }
}
