public import Base
import SystemIO

/// When a request is retried. Only a deadline ends the attempts, never their number.
///
/// Source: Amazon S3, "Timeouts and Retries for Latency-Sensitive Applications".
public enum RetryPolicy: Sendable {
    /// Users wait for a node's requests, so each has one limit for all its attempts.
    case node(totalMaximum: Duration)
    /// For `clusterctl`, which moves files of any size. An attempt goes on for as long as bytes
    /// move.
    case command(silenceMaximum: Duration)

    private static let firstPause = Duration.milliseconds(200)
    private static let pauseMaximum = Duration.seconds(15)
    /// How long a node's first attempt waits for a silent server. This doubles after each timeout.
    private static let firstSilence = Duration.seconds(2)
    /// How long `clusterctl` retries in the cases in which it gives up early: see `period`.
    private static let briefPeriod = Duration.seconds(15)
    private static let doublingsMaximum = 10

    /// The configured time: a node's `totalMaximum`, or the `silenceMaximum` of `clusterctl`. The
    /// pauses and the period of retries are derived from it.
    var timeout: Duration {
        switch self {
        case .node(let duration), .command(let duration): duration
        }
    }

    var totalMaximum: Duration? { if case .node(let total) = self { total } else { nil } }

    /// How long a request is retried. A node counts from the request's start, and `clusterctl` from
    /// its first failure.
    ///
    /// `clusterctl` gives up early in two cases. Before any request has succeeded, the address may
    /// be wrong, and no work is lost. And it deletes an object after checking that nothing needs
    /// it, which may no longer be true much later.
    public func period(for request: BucketRequest, successesCount: Int) -> Duration {
        if let totalMaximum { return totalMaximum }
        let long = timeout * 15
        return successesCount > 0 && request.method != .delete ? long : min(long, Self.briefPeriod)
    }

    /// The pause before the next attempt. It doubles, and jitter takes up to half of it away.
    ///
    /// - Parameter wanted: what the server has asked for.
    public func pause(
        afterFailures count: Int, wanted: Duration?, _ random: inout SeededRandom
    ) -> Duration {
        let doubled = Self.firstPause * (1 << min(count - 1, Self.doublingsMaximum))
        let full = min(doubled, timeout / 8, Self.pauseMaximum)
        return max(full * (50 + random.below(51)) / 100, min(wanted ?? .zero, timeout / 2))
    }

    /// The silence that ends an attempt. A node's last attempt gets all the time that is left, so
    /// that a server which is only slow can still answer.
    public func silenceMaximum(afterTimeouts count: Int, elapsed: Duration) -> Duration {
        guard let totalMaximum else { return timeout }
        let silence = Self.firstSilence * (1 << min(count, Self.doublingsMaximum))
        return elapsed + silence * 2 < totalMaximum ? silence : totalMaximum
    }
}
