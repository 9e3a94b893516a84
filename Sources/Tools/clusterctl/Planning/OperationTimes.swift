/// The microseconds that one operation takes on the nodes' first threads, which run the event
/// loops, summed over the cluster.
struct OperationTimes {
    /// Opening and closing a session.
    var connect: Double
    /// A `sync` of a chat list in which nothing has changed.
    var sync: Double
    var message: Double
    /// What a push notification, with the unread count for the app's badge, adds to its message.
    var notification: Double
}
