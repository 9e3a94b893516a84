import Base

extension [LogEntry] {
    /// The oldest cluster format that can express all these entries.
    var format: ClusterFormat { reduce(.first) { Swift.max($0, $1.format) } }

    /// Splits the entries into slices that each take at most `bytes` as a record of the write-ahead
    /// log. An entry that is larger gets a slice of its own.
    func pieces(of bytes: Int) -> [ArraySlice<LogEntry>] {
        var pieces: [ArraySlice<LogEntry>] = []
        var start = startIndex
        var taken = StoredRecord.overheadBytes
        for index in indices {
            let entryBytes = self[index].payload.count + StoredRecord.entryOverheadBytes
            if index > start, taken + entryBytes > bytes {
                pieces.append(self[start..<index])
                start = index
                taken = StoredRecord.overheadBytes
            }
            taken += entryBytes
        }
        if start < endIndex { pieces.append(self[start...]) }
        return pieces
    }
}
