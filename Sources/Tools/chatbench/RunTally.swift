import Base

/// Counts and latencies of a run.
struct RunTally {
    /// From sending to acknowledgement, of messages acknowledged in the measured window.
    var latencies = Histogram()
    /// From sending to the receiver, of messages delivered in the measured window.
    var deliveries = Histogram()
    /// Length of the measured window.
    var duration: Duration = .zero
    /// Number of errors after which a request was retried, by code.
    var retries: SortedMap<String, Int> = SortedMap()
    var reconnectsCount = 0
    /// Messages that got `overloaded` and were not retried.
    var givenUpCount = 0
    /// Entries pushed to senders' devices and to receivers.
    var pushesCount = 0
    /// Chats that a client must fetch itself, because it read too slowly.
    var gapsCount = 0
    /// Messages still unacknowledged when `drain()` timed out.
    var unansweredCount = 0

    var retriesCount: Int { retries.values.reduce(0, +) }
}
