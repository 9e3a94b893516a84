public import Base

extension Workload {
    /// The token that a client uses now, for further readers in its name.
    public func currentToken(of client: Int) -> Bytes? { clients[client].token }

    /// Nil until the client has logged in.
    public func user(of client: Int) -> UserID? { users[client] }
}
