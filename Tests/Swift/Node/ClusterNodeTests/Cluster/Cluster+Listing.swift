import Base
import HistoryStorage
import LogStorage

extension Cluster.Node: ListedRunFiles {
    func fileNames() -> [FileName] { files.keys }
    func byteCount(of file: FileName) -> Int { files[file]?.count ?? 0 }
}
