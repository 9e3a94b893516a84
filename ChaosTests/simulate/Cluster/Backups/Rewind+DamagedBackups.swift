import AdminWire
import Backup
import Base
import FaultTesting
import HistoryStorage
import LogStorage

/// Files of a backup, or all copies of a file in the cluster, are damaged or missing.
///
/// - *BackupDamageIsNamed*: a check names each such file, and the next backup repairs the folder.
///   A backup leaves a file out only with `--accept-loss`, and then replaces no complete backup.
extension Rewind {
    private static let checker = "BackupDamageIsNamed"

    mutating func damageFolder(of backup: SavedBackup) throws(Violation) {
        let manifest: BackupManifest = backup.manifest
        let history: [FileName] = manifest.runs.map(\.name.file) + manifest.parts.map(\.file)
        let state: FileName = random.choice(of: manifest.states).name
        let some: [FileName] =
            manifest.runs.suffix(1).map(\.name.file) + random.shuffled(history).prefix(2)
        let folder = VirtualFolder("backup", backup.disk)
        for file in [BackupManifest.file, state] + some {
            var disk: VirtualDisk = backup.disk
            spoil(file, on: &disk)
            let complaint: String = Self.complaint(about: disk)
            try expect(complaint.contains(file.text), "\(file) is bad, but: \(complaint)")
            if file != BackupManifest.file { spoil(file, on: &folder.disk) }
        }
        _ = try backUp(into: folder)
        folder.disk.save("notes", as: FileName(made: "notes"))
        try expectRefusal(into: folder, naming: "no part of a backup")
    }

    /// Checks that `backup` refuses, and leaves the folder's backup as it is.
    mutating func expectRefusal(
        into folder: VirtualFolder, acceptsLoss: Bool = false, naming words: String
    ) throws(Violation) {
        let before: BackupManifest = try SavedBackup(in: folder.disk).manifest
        let outcome: String = try attemptBackup(into: folder, acceptsLoss: acceptsLoss)
        try expect(outcome.contains(words), "expected \"\(words)\", but: \(outcome)")
        try expect(try SavedBackup(in: folder.disk).manifest == before, "the backup is replaced")
    }

    /// Every node loses the same attachment part, and has damage in the history files of a group.
    /// No backup is complete after that, except with the files of an earlier one.
    mutating func damageCluster() throws(Violation) {
        for _ in 0..<6 { try writeWithFile() }
        let earlier: SavedBackup = try backUp(into: VirtualFolder("earlier"))
        guard let group = earlier.manifest.groups.first(where: { !$0.parts.isEmpty }) else {
            return
        }
        let part: FileName = random.choice(of: group.parts).file
        for node in cluster.members {
            cluster.nodes[node].disk.perform(.remove(part))
            for run in cluster.history(on: node).compactMap(RunName.init)
            where group.scope.includes(run) && run.first == 1 {
                cluster.nodes[node].disk.flipBit(in: run.file, at: 0)
            }
        }
        let folder = VirtualFolder("backup")
        let refusal: String = try attemptBackup(into: folder, acceptsLoss: false)
        try expect(refusal.contains(part.text), "\(part) is lost, but: \(refusal)")
        for _ in 0..<2 {
            let outcome: String = try attemptBackup(into: folder, acceptsLoss: true)
            let lost = try SavedBackup(in: folder.disk).manifest.groups.flatMap(\.lostParts)
            try expect(lost.map(\.file).contains(part), "\(part) is lost, but: \(outcome)")
        }
        // The earlier folder has the part, so its next backup must have it too.
        let complete = VirtualFolder("earlier", earlier.disk)
        _ = try attemptBackup(into: complete, acceptsLoss: true)
        try expect(!(try SavedBackup(in: complete.disk).manifest.hasLosses), "files are given up")
        complete.disk.perform(.remove(part))
        let outcome: String = try attemptBackup(into: complete, acceptsLoss: true)
        try expect(outcome.contains("so that this backup stays"), "a loss replaces it: \(outcome)")
    }

    /// Deletes a chat, and checks that `erasures export` finds it in the next backup.
    mutating func expectErasure(after earlier: SavedBackup) throws(Violation) {
        let chat: ChatID = try createChat()
        try write(to: chat)
        messages.removeLast()
        _ = try decode(try call(Request(AdminRoutes.deleteChat(chat)))) { $0 }
        pass(seconds: 2)
        let backup: SavedBackup = try backUp(into: VirtualFolder("backup", earlier.disk))
        let erasures: [StoredErasures] = try expecting("BackupsOpen") {
            try backup.manifest.groups.map {
                try StoredErasures(of: $0, state: backup[$0.stateFile] ?? Bytes())
            }
        }
        guard !erasures.flatMap(\.messages).contains(where: { $0.chat == chat }) else { return }
        throw Violation("BackupsAreWhole", "the backup lacks the deletion of \(chat)")
    }

    /// Returns the command's complaint, or "done".
    private mutating func attemptBackup(into folder: VirtualFolder, acceptsLoss: Bool)
        throws(Violation) -> String
    {
        let result = try operate { machine in
            let target = try FolderTarget(folder, cluster: machine.cluster)
            return try machine.backUp(to: target, acceptsLoss: acceptsLoss)
        }
        guard case .failure(let failure) = result else { return "done" }
        return "\(failure)"
    }

    private mutating func spoil(_ file: FileName, on disk: inout VirtualDisk) {
        switch random.below(3) {
        case 0: disk.flipBit(in: file, random: &random)
        case 1: disk.spoilEnd(of: file, keepingSize: false, random: &random)
        default: disk.perform(.remove(file))
        }
    }

    private static func complaint(about disk: VirtualDisk) -> String {
        do throws(Violation) {
            _ = try SavedBackup(in: disk)
            return "the check passes"
        } catch {
            return "\(error)"
        }
    }

    private mutating func expect(_ holds: Bool, _ complaint: String) throws(Violation) {
        cluster.tally.count(Self.checker)
        if !holds { throw Violation(Self.checker, complaint) }
    }
}
