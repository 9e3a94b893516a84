public import Base
public import ChatTypes
import ChatWire
public import ClusterRequests
public import MembershipWire

// Tells a user of log-ins and of changes in how the account is entered.

extension GatewayInstance {
    /// Tells the user's sessions here. A device that misses the frame sees `account_version` rise.
    public mutating func accountChanged(
        of user: UserID, _ event: AccountEvent, except logIn: LogInID?, at now: Moment,
        into directives: inout [GatewayDirective]
    ) {
        begin(at: now, &directives)
        for connection in sessions.connections(of: user)
        where sessions[connection]?.identity.logIn != logIn && canSendNow(connection) {
            send(.account(event), to: connection)
        }
        end(&directives)
    }

    /// Sends the notice that comes with the reply to an operator's command, and returns the reply.
    public mutating func takeNotice(
        from answer: ClusterResponse, at now: Moment, into directives: inout [GatewayDirective]
    ) -> ClusterResponse {
        begin(at: now, &directives)
        defer { end(&directives) }
        return takeNotice(from: answer)
    }

    mutating func takeNotice(from answer: ClusterResponse) -> ClusterResponse {
        guard case .membership(.noticed(let notice, let reply)) = answer else { return answer }
        send(AccountMessage(notice))
        return .membership(reply)
    }
}
