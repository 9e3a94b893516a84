/// Limits of the key packages of MLS (RFC 9420). A request beyond one of them is refused.
///
/// A device stores key packages in advance, so that others can add it to end-to-end encrypted
/// chats. Its *stock* for one cipher suite consists of one-time packages, and of a last-resort
/// package that is given out when those are used up.
public enum KeyPackageBounds {
    /// The largest size of one key package.
    public static let bytesMaximum = 4 << 10
    /// The most one-time packages in one request, and in a device's stock for one suite. In a full
    /// stock, new packages replace the oldest.
    public static let oneTimeMaximum = 20
    /// The most users whose packages one request can claim. With 32 devices each, the answer still
    /// fits one message to a client.
    public static let usersMaximum = 10
    /// The most cipher suites of one device. The packages that name no suite count as one suite.
    public static let suitesMaximum = 4
    /// The most bytes of one device's packages in all suites together: the size of one full stock
    /// of the largest packages.
    public static let deviceBytesMaximum = (oneTimeMaximum + 1) * bytesMaximum
    /// Once a user has caused this many notices within an hour, no device of that user may refill
    /// an empty stock. A notice is an entry that tells a sealed chat of a member's removed device,
    /// or of a device whose empty stock was filled. Each sealed chat of the user gets one, and a
    /// user can have 10,000 chats.
    public static let noticesMaximum = 20_000
}
