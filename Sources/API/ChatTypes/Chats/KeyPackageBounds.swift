/// Limits of the key packages of MLS. A request beyond one of them is refused.
public enum KeyPackageBounds {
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
    /// Once changes of one user's devices have added this many entries to sealed chats within an
    /// hour, no device of that user may refill an empty stock. Each refill can add an entry to
    /// 10,000 chats.
    public static let noticesMaximum = 20_000
}
