import Base
import ClusterNode
import HistoryStorage
public import LogStorage
public import SystemIO

extension StoredFiles {
    /// The files in `folder`. It opens only those that have one of the node's own names.
    ///
    /// - Parameter keptLog: the number of a left log that the node puts back, and therefore reads.
    /// - Throws: if the folder cannot be read, or a file for another reason than its disk.
    public init(in folder: Folder, keptLog: UInt64? = nil) throws(SystemCallFailure) {
        self.init(freeBytes: try DiskSpace(of: folder).usableBytes)
        let ignored = Set(["lock"] + InodeReserve.names)
        for text in try DataFolder(folder).names() {
            guard !ignored.contains(text), let name = FileName(text) else { continue }
            let returns = keptLog.map { LeftFiles.contains(name, under: $0) } ?? false
            if SegmentNames.isSpare(name) {
                try recordSize(of: name, in: folder)
            } else if returns || SegmentNames.isLogFile(name) || name == LogMarks.file
                || SnapshotFile.identify(name) != nil
            {
                try read(name, in: folder)
            } else if AttachmentPart.isPart(name) {
                // The name of a part has its size.
                contents[name] = ""
            } else if !Folder(folder.path(of: text)).exists {
                contents[name] = ""
                if RunName.isHistory(name) { try recordSize(of: name, in: folder) }
            }
        }
    }

    private mutating func recordSize(of name: FileName, in folder: Folder) throws(SystemCallFailure)
    {
        contents[name] = ""
        unreadBytes[name] = try OpenFile(folder.path(of: name.text), .read).byteCount
    }

    private mutating func read(_ name: FileName, in folder: Folder) throws(SystemCallFailure) {
        let read = try folder.readPartially(of: name.text)
        contents[name] = read.bytes
        if let failure = read.failure {
            unreadable[name] = ReadFailure(offset: failure.offset, code: failure.code)
        }
    }
}
