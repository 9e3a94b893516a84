import Base
import ClusterNode
import HistoryStorage
public import LogStorage
public import SystemIO

extension StoredFiles {
    /// Lists the data directory at a node's start. It reads the content of the log's segments, the
    /// snapshots and the file `marks`, which helps to detect a disk that was rolled back. Of other
    /// files it records the name, and for history files and unused (spare) segments also the size.
    ///
    /// - Parameter keptLog: the value of the option `--keep-log`. A node sets its log aside under a
    ///   number if its disk seems to have gone back to an older state. The option restores the log
    ///   with that number, so its files are read too.
    /// - Throws: if the folder cannot be read, or if a file cannot be read for another reason than
    ///   a fault of the disk.
    public init(in folder: Folder, keptLog: UInt64? = nil) throws(SystemCallFailure) {
        self.init(freeBytes: try DiskSpace(of: folder).usableBytes)
        let ignored = Set(["lock"] + InodeReserve.names)
        for text in try DataFolder(folder).names() {
            guard !ignored.contains(text), let name = FileName(text) else { continue }
            let isKept = keptLog.map { LeftFiles.contains(name, under: $0) } ?? false
            if SegmentNames.isSpare(name) {
                try recordSize(of: name, in: folder)
            } else if isKept || SegmentNames.isLogFile(name) || name == LogMarks.file
                || SnapshotFile.identify(name) != nil
            {
                try read(name, in: folder)
            } else if AttachmentPart.isPart(name) {
                // An attachment part's name contains its size, so the file need not be opened.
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
