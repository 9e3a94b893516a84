import Base
import Settings

/// Checks the settings that depend on each other, such as a minimum and its maximum.
enum SettingRelations {
    /// The error in `section`; nil if there is none.
    static func problem(_ section: String, in settings: ClusterSettings) -> String? {
        switch section {
        case "raft": raftProblem(settings.node.replica.raft)
        case "log": logProblem(settings.node.log)
        case "gateway", "accounts": gatewayProblem(settings.node.gateway)
        case "peering":
            settings.node.peering.redialMinimum <= settings.node.peering.redialMaximum
                ? nil : "redialMillisecondsMinimum is above redialMillisecondsMaximum"
        case "routing":
            settings.node.router.retryInterval <= settings.node.router.retryIntervalMaximum
                ? nil : "retryIntervalMilliseconds is above retryIntervalMillisecondsMaximum"
        case "delivery":
            settings.node.delivery.progressInterval * 3 <= settings.node.delivery.silenceMaximum
                ? nil
                : "silenceMillisecondsMaximum is below three times progressIntervalMilliseconds"
        case "coordination": coordinationProblem(settings.node.coordination)
        default: nil
        }
    }

    /// Adapts defaults to the keys that a file has. So a file with one of two related keys stays
    /// valid, whatever the default of the other becomes.
    ///
    /// - Parameter given: the names of the section's keys that the file has.
    static func adapt(_ section: String, given: Set<String>, in settings: inout ClusterSettings) {
        if section == "backup" {
            // With this key, the warning about an old backup is also given if there is no backup.
            settings.node.expectsBackups = given.contains("ageSecondsMaximum")
        }
        if section == "delivery" { adapt(&settings.node.delivery, given: given) }
    }

    /// Keeps the longest allowed silence at three progress intervals or more, by changing the one
    /// of the two that the file does not set.
    private static func adapt(_ delivery: inout DeliverySettings, given: Set<String>) {
        let hasProgress = given.contains("progressIntervalMilliseconds")
        let hasSilence = given.contains("silenceMillisecondsMaximum")
        if !hasSilence {
            delivery.silenceMaximum = max(
                DeliverySettings.answerTimeout, delivery.progressInterval * 3)
        } else if !hasProgress {
            let third = Duration.milliseconds(delivery.silenceMaximum.nanoseconds / 3_000_000)
            delivery.progressInterval = min(delivery.progressInterval, third)
        }
    }

    private static func coordinationProblem(_ settings: CoordinationServiceSettings) -> String? {
        do throws(CoordinationServiceSettingsFailure) {
            try settings.validate()
            return nil
        } catch {
            return error.message
        }
    }

    private static func raftProblem(_ settings: RaftSettings) -> String? {
        do throws(RaftSettingsFailure) {
            try settings.validate()
            return nil
        } catch {
            switch error {
            case .notPositive(let name): return "\(name) must be above 0"
            case .negative(let name): return "\(name) must not be negative"
            case .electionTimeoutTooShort(let timeout, let heartbeat):
                return "electionTimeoutMillisecondsMinimum is \(timeout), below three heartbeats of"
                    + " \(heartbeat): one delayed packet would cause an election"
            case .electionTimeoutsWithoutSpread:
                return "electionTimeoutMillisecondsMaximum must be above"
                    + " electionTimeoutMillisecondsMinimum, or votes may split again and again"
            case .quorumTimeoutTooShort(let timeout, let heartbeat):
                return "quorumTimeoutMilliseconds is \(timeout), below three heartbeats of"
                    + " \(heartbeat)"
            }
        }
    }

    private static func logProblem(_ settings: LogStorageSettings) -> String? {
        do throws(LogStorageSettingsFailure) {
            try settings.validate()
            return nil
        } catch {
            return error.message
        }
    }

    private static func gatewayProblem(_ settings: GatewaySettings) -> String? {
        do throws(GatewaySettingsFailure) {
            try settings.validate()
            return nil
        } catch {
            return error.message
        }
    }
}
