import Base
import Settings

/// What `/rookery/backup` holds: when the last backup was completed, as `{"completed":…}` in
/// milliseconds since 1970.
package struct BackupTable: Hashable, Sendable {
    package let completed: WallTime

    package init(completed: WallTime) { self.completed = completed }

    /// The age of the backup if it exceeds `backupAgeMaximum`, and otherwise nil.
    package func overdueAge(at now: WallTime, _ settings: NodeSettings) -> Duration? {
        let age = Duration.milliseconds(now.milliseconds - completed.milliseconds)
        return settings.backupAgeMaximum > .zero && age > settings.backupAgeMaximum ? age : nil
    }

    package func encoded() -> Bytes {
        var json = JSONWriter(reserving: 32)
        json.beginObject()
        json.member("completed", completed.milliseconds)
        json.endObject()
        return json.take()
    }

    package init(decoding bytes: Bytes) throws(DecodeFailure) {
        let milliseconds: Int64?
        do throws(JSONFailure) {
            milliseconds = try JSONValue.parse(bytes)["completed"]?.integer
        } catch {
            throw .invalid(what: "JSON: \(error)", offset: 0)
        }
        // The upper bound, over 4,000 years, keeps arithmetic on the time from overflowing.
        guard let milliseconds, (0..<1 << 47).contains(milliseconds) else {
            throw .invalid(what: "the time of a backup", offset: 0)
        }
        completed = WallTime(milliseconds: milliseconds)
    }
}
