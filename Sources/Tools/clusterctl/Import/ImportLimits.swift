import AdminWire
import Base
import Configuration
import Settings
import SystemIO

/// The cluster's limits, against which `clusterctl import` checks an export.
struct ImportLimits {
    private(set) var chats = MachineLimits()
    private(set) var attachments = AttachmentSettings()
    /// Whether files that the cluster would refuse are left out. Otherwise such a file stops the
    /// import before it begins.
    var skipsRefusedFiles = false
    /// When the import began, in milliseconds since 1970.
    let now = SystemClock.now().wall.milliseconds

    /// The warning in the import's final report for a message that was sent at this time. Nil if
    /// the cluster has no retention.
    func retentionNote(at time: Int64) -> String? {
        guard chats.retentionSeconds > 0 else { return nil }
        return now - time >= Int64(chats.retentionSeconds) * 1_000
            ? "messages EXPIRE AT ONCE: they are older than chats.retentionSeconds"
            : "messages will expire when they are as old as chats.retentionSeconds"
    }

    /// Reads the limits from the configuration file, and then those in force from the cluster.
    /// After an error, what was read so far and the defaults remain, so that a dry run can go on.
    mutating func ask(_ options: GlobalOptions) throws(ControlFailure) {
        let settings = try options.configuration().settings.node
        (chats, attachments) = (settings.limits, settings.gateway.attachments)
        let endpoints = try options.endpoints()
        try endpoints.read(AdminRoutes.upgrade()).format.requireServed()
        for setting in try endpoints.read(AdminRoutes.settings()).settings {
            if let limit = MachineLimit.named(setting.key) { chats[limit] = setting.value }
        }
    }
}
