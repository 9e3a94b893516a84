// Friends, and requests for friendship.
extension RookeryClient {
    /// The friends with their presence, and the open requests in both directions.
    public func friends() async throws(ChatClientFailure) -> FriendsAnswer {
        try await perform("GET", "/v1/friends").value(FriendsAnswer.self)
    }

    /// Sends a friend request. If the other user has already sent one, this accepts it.
    public func requestFriendship(with user: UserID) async throws(ChatClientFailure) {
        try await perform("POST", "/v1/friends", FriendRequest(user: user).encoded())
    }

    public func acceptFriendship(with user: UserID) async throws(ChatClientFailure) {
        try await perform("POST", "/v1/friends/\(user.digits)/accept")
    }

    public func declineFriendship(with user: UserID) async throws(ChatClientFailure) {
        try await perform("POST", "/v1/friends/\(user.digits)/decline")
    }

    /// Ends a friendship, or withdraws the user's request for one.
    public func endFriendship(with user: UserID) async throws(ChatClientFailure) {
        try await perform("DELETE", "/v1/friends/\(user.digits)")
    }
}
