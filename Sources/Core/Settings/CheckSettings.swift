/// The settings of the app's check: an HTTP request that shows a message to the app's server (a
/// hook) before it is stored. That server accepts, changes or refuses the message.
public struct CheckSettings: Hashable, Sendable {
    /// What becomes of a message if the hook gives no valid answer in time.
    public enum OnFailure: String, CaseIterable, Sendable {
        /// The sender gets `overloaded`, and retries the message.
        case wait
        case accept
    }

    /// The largest `timeout` that may be configured. A longer wait would make clients give up on
    /// their connection.
    public static let timeoutMillisecondsMaximum: Int64 = 5_000
    /// How many checks a node runs at once. Each has a connection of its own.
    public static let runningMaximum = 256
    /// How many of them may be for one user.
    public static let runningPerUserMaximum = 64

    /// The time limit of a whole request, including the time to connect.
    public var timeout: Duration = .milliseconds(1_500)
    public var onFailure = OnFailure.wait

    public init() {}
}
