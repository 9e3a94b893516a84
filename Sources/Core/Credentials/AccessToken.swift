public import Base

/// The claims of a token that a client sends with every request.
public struct AccessToken: Hashable, Sendable {
    public let user: UserID
    public let device: DeviceID
    /// Each device has a counter, its generation, and this is its value when the token was issued.
    /// Revoking the tokens of a device raises the counter, which invalidates all tokens with a
    /// lower value.
    public let generation: UInt32
    public let issued: WallTime
    /// The token is invalid from this time on.
    public let expires: WallTime
    public let nonce: TokenNonce
    /// A cluster-wide number that goes into the signature of each token. An operator can replace it
    /// with `clusterctl token void`, which invalidates all earlier tokens. Nil for claims that are
    /// never signed, such as those of a server key.
    public var epoch: TokenEpoch?

    public init(
        user: UserID, device: DeviceID, generation: UInt32 = 0, issued: WallTime,
        expires: WallTime, nonce: TokenNonce, epoch: TokenEpoch? = .first
    ) {
        self.user = user
        self.device = device
        self.generation = generation
        self.issued = issued
        self.expires = expires
        self.nonce = nonce
        self.epoch = epoch
    }
}

/// The claims of a token that a client exchanges, once, for a new pair of tokens. It gives no other
/// access.
///
/// The membership group makes sure that it works only once.
public struct RefreshToken: Hashable, Sendable {
    public let user: UserID
    public let device: DeviceID
    public let generation: UInt32
    /// A random number that identifies the log-in from which the token comes.
    public let logIn: UInt64
    /// 0 for the token of the log-in, 1 for the one that it was exchanged for, and so on.
    public let serial: UInt32
    public let issued: WallTime
    /// The token is invalid from this time on.
    public let expires: WallTime
    public let epoch: TokenEpoch

    public init(
        user: UserID, device: DeviceID, generation: UInt32, logIn: UInt64, serial: UInt32,
        issued: WallTime, expires: WallTime, epoch: TokenEpoch = .first
    ) {
        self.epoch = epoch
        self.user = user
        self.device = device
        self.generation = generation
        self.logIn = logIn
        self.serial = serial
        self.issued = issued
        self.expires = expires
    }
}
