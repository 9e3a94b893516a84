/// The lengths of an account's texts. The decoder of a request checks them before any costly step,
/// and the membership group checks them again. A change needs a new version of `MachineRules`.
public enum AccountBounds {
    public static let nameBytesMaximum: Int = 64
    public static let displayNameBytesMaximum: Int = 256
    public static let aboutBytesMaximum: Int = 1_024
    /// The emoji of a user's status. The next limit is for the status's text.
    public static let emojiBytesMaximum: Int = 64
    public static let statusBytesMaximum: Int = 256
    public static let pushProviderBytesMaximum: Int = 64
    /// APNs tokens have up to 200 digits, and those of FCM a few hundred characters. A Web Push
    /// subscription has an address of any length, and two keys.
    public static let pushTokenBytesMaximum: Int = 4_096
}
