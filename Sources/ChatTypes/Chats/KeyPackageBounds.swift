/// Limits of the key packages of MLS. A request beyond one of them is refused.
public enum KeyPackageBounds {
    public static let bytesMaximum = 4 << 10
    /// Of one request, and of one device. There, new packages replace the oldest ones.
    public static let oneTimeMaximum = 20
    /// Of one claim. With 32 devices each, the answer still fits one message to a client.
    public static let usersMaximum = 10
}
