public import Base
public import Credentials
public import MembershipWire

/// The user and the device that a token names.
public struct Identity: Hashable, Sendable {
    public let user: UserID
    public let device: DeviceID
    /// Distinguishes the successive log-ins of one device.
    public var generation: UInt32
    /// A number that the token's signature covers; nil for a server key. `clusterctl token void`
    /// changes the cluster's number, and so invalidates all earlier tokens.
    public var epoch: TokenEpoch?

    public init(user: UserID, device: DeviceID, generation: UInt32 = 0, epoch: TokenEpoch? = nil) {
        (self.user, self.device, self.generation, self.epoch) = (user, device, generation, epoch)
    }

    public var logIn: LogInID { LogInID(device: device, generation: generation) }

    /// The caller of an operation that needs no token.
    public static let nobody = Identity(user: UserID(0), device: DeviceID(0))
}

extension Identity {
    public init(_ token: AccessToken) {
        self.init(user: token.user, device: token.device, generation: token.generation)
        epoch = token.epoch
    }

    public init(_ key: ServerKey) { self.init(user: key.bot, device: key.id) }
}
