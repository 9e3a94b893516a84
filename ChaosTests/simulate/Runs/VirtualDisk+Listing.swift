import Base
import HistoryStorage
import LogStorage

extension VirtualDisk: ListedRunFiles {
    public func fileNames() -> [FileName] { contents.keys }
}
