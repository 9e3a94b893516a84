import Base

/// The counts and latencies of a benchmark run. The measured window is the time after the warm-up.
struct RunTally {
    /// The times from sending to acknowledgement, for messages acknowledged in the measured window.
    var latencies = Histogram()
    /// The times from sending to the arrival at a receiver, for messages delivered in the measured
    /// window.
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
    /// The `gap` frames, which tell a client that reads too slowly to fetch entries itself.
    var gapsCount = 0
    /// Messages that were still unacknowledged when the run stopped waiting for them.
    var unansweredCount = 0

    var retriesCount: Int { retries.values.reduce(0, +) }
}
