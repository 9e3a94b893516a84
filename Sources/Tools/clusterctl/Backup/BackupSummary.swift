import Backup
import Base

/// What `backup` and `restore` print.
struct BackupSummary {
    let manifest: BackupManifest
    /// Where the states of the backup's replica groups do not fit together.
    let differences: GroupDifferences
    /// Further rows of the table.
    var facts: [(String, String)] = []
    /// Further fields of the JSON object.
    var members: [(String, JSONValue)] = []

    func write(_ options: GlobalOptions, _ console: inout some Console) {
        for warning in differences.warnings { console.writeError(warning) }
        let losses = manifest.losses
        for loss in losses { console.writeError("the backup lacks \(loss)") }
        let time = manifest.time.iso8601
        guard options.printsJSON else {
            let common = [
                ("cluster", manifest.cluster), ("backup of", time),
                ("membership groups", "\(manifest.membershipGroups.count)"),
                ("message groups", "\(manifest.messageGroups.count)"),
                ("runs", "\(manifest.runs.count)"),
                ("size", Quantity.bytes(UInt64(clamping: manifest.bytes))),
            ]
            return console.write(Table.facts(common + facts).text)
        }
        var object: JSONObject = [
            "cluster": .text(manifest.cluster), "time": .integer(manifest.time.milliseconds),
            "shards": .integer(Int64(manifest.messageGroups.count)),
            "membership_groups": .integer(Int64(manifest.membershipGroups.count)),
            "runs": .integer(Int64(manifest.runs.count)), "bytes": .integer(Int64(manifest.bytes)),
        ]
        object.set("lost", to: .array(losses.map { .text($0) }))
        for (key, value) in members { object.set(key, to: value) }
        console.write(JSONValue.object(object).encoded().line)
    }
}
