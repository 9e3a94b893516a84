/// The release that this program belongs to.
public enum Release {
    /// Nodes tell it to each other and to clients.
    public static let version = "0.10"
}
