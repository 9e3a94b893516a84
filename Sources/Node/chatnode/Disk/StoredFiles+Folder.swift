import Base
import ClusterNode
import HistoryStorage
public import LogStorage
public import SystemIO

extension StoredFiles {
    /// The files in `folder`.
    ///
    /// - Parameter keptLog: the number of a left log that the node puts back, and therefore reads.
    /// - Throws: if the folder cannot be read, or a file for another reason than its disk.
    public init(in folder: Folder, keptLog: UInt64? = nil) throws(SystemCallFailure) {
        self.init(freeBytes: try DiskSpace(of: folder).usableBytes)
        let ignored = Set(["lock"] + InodeReserve.names)
        for text in try folder.names() {
            guard !ignored.contains(text), let name = FileName(text) else { continue }
            let returns = keptLog.map { LeftFiles.contains(name, under: $0) } ?? false
            // The name of a part has its size.
            if SegmentNames.isSetAside(name) && !returns || AttachmentPart.isPart(name) {
                contents[name] = ""
                continue
            }
            if SegmentNames.isSpare(name) || RunName.isHistory(name) {
                contents[name] = ""
                unreadBytes[name] = try OpenFile(folder.path(of: text), .read).byteCount
                continue
            }
            let read = try folder.readPartially(of: text)
            contents[name] = read.bytes
            if let failure = read.failure {
                unreadable[name] = ReadFailure(offset: failure.offset, code: failure.code)
            }
        }
    }
}
