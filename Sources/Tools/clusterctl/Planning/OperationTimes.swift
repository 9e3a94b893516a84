/// The microseconds that one operation takes on the first threads, which run the nodes' logic,
/// summed over the cluster.
struct OperationTimes {
    /// Opening and closing a session.
    var connect: Double
    /// A chat list without changes.
    var sync: Double
    var message: Double
    /// What a notification and its badge add to their message.
    var notification: Double
}
