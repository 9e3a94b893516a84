public import Base

extension Workload {
    /// The client's current token, so that other readers can act as its user.
    public func currentToken(of client: Int) -> Bytes? { clients[client].token }

    /// Nil until the client has logged in.
    public func user(of client: Int) -> UserID? { users[client] }
}
