import Base
import Credentials
import MembershipWire

/// The user and the device that a token names.
struct Identity: Hashable, Sendable {
    let user: UserID
    let device: DeviceID
    /// Tells the log-ins of a device apart.
    var generation: UInt32 = 0
    /// Of the token; nil for a server key.
    var epoch: TokenEpoch?

    var logIn: LogInID { LogInID(device: device, generation: generation) }

    /// For operations that are open to anyone.
    static let nobody = Identity(user: UserID(0), device: DeviceID(0))
}

extension Identity {
    init(_ token: AccessToken) {
        self.init(user: token.user, device: token.device, generation: token.generation)
        epoch = token.epoch
    }

    init(_ key: ServerKey) { self.init(user: key.bot, device: key.id) }
}
