/// The microseconds that all first threads of a cluster together spend on one operation.
struct OperationTimes {
    /// Opening and closing a session.
    var connect: Double
    /// A chat list without changes.
    var sync: Double
    var message: Double
    /// What a notification and its badge add to their message.
    var notification: Double
}
