/// Limits of the key packages of MLS. A request beyond one of them is refused.
public enum KeyPackageBounds {
    public static let bytesMaximum = 4 << 10
    /// The most one-time packages in one request, and in a device's stock for one suite. In a full
    /// stock, new packages replace the oldest.
    public static let oneTimeMaximum = 20
    /// Of one claim. With 32 devices each, the answer still fits one message to a client.
    public static let usersMaximum = 10
    /// Of one device. The packages that name no suite count as one.
    public static let suitesMaximum = 4
    /// Of a device in all suites together: what one full stock of the largest packages takes.
    public static let deviceBytesMaximum = (oneTimeMaximum + 1) * bytesMaximum
    /// How often chats are told of one user's devices in an hour. Beyond it no empty stock may be
    /// filled, since each such call can add an entry to 10,000 chats.
    public static let noticesMaximum = 20_000
}
