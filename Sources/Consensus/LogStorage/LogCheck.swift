public import Base

/// A scrub of a running node's log segments, its snapshots and its file `marks`, which records how
/// far the logs of its peers have reached. The scrub finds damage while the node still has the data
/// in memory, before a restart needs these files.
///
/// A file may be replaced while it is read. So a finding counts only if the node still uses the
/// file afterwards.
public struct LogCheck: Sendable {
    let identity: LogIdentity
    /// The sequence numbers of the segments to check, ascending.
    let segments: [UInt64]
    /// The log must reach at least to this frame. A frame is one written batch of records.
    let durableFrame: UInt64
    /// The snapshots and the `marks` file (`LogMarks`).
    let others: [FileName]

    /// - Parameter read: returns the bytes of a whole file, or no bytes if it cannot be read.
    public func run(reading read: (FileName) -> Bytes) -> [LogDamage] {
        damageOfSegments(read) + others.compactMap { damage(of: $0, read($0)) }
    }

    private func damageOfSegments(_ read: (FileName) -> Bytes) -> [LogDamage] {
        var found: [LogDamage] = []
        // Each segment must have all frames before `end`, at which the next segment begins.
        var end: UInt64? = durableFrame + 1
        for sequence in segments.reversed() {
            let name = SegmentNames.segment(sequence)
            do throws(LogStorageFailure) {
                let scan = try SegmentScan.read(
                    read(name), of: sequence, failure: nil, identity: identity,
                    formats: ClusterFormat.supported)
                if let damage = scan.objection {
                    found.append(damage)
                } else if let end, scan.position.next < end {
                    found.append(
                        LogDamage(name, offset: scan.end, "frame \(scan.position.next) is missing"))
                }
                end = scan.header?.position.next
            } catch {
                found.append(LogDamage(name, offset: 0, "\(error)"))
                end = nil
            }
        }
        return found
    }

    private func damage(of name: FileName, _ bytes: Bytes) -> LogDamage? {
        do {
            if name == LogMarks.file {
                _ = try LogMarks(decoding: bytes)
            } else {
                _ = try SnapshotFile.decode(bytes, file: name, cluster: identity.cluster)
            }
            return nil
        } catch {
            return LogDamage(name, offset: 0, "\(error)")
        }
    }
}

extension WriteAheadLog {
    /// A check of the durable segments and of `others`, which are snapshots or the `marks` file.
    public func check(with others: [FileName]) -> LogCheck {
        // Skip the last segment if the batch in flight is creating it: its file has no name yet.
        let isLastUnnamed = flight?.beginsSegment == true
        return LogCheck(
            identity: identity, segments: segments.dropLast(isLastUnnamed ? 1 : 0).map(\.sequence),
            durableFrame: durableFrame, others: others)
    }

    /// Stops writing to a damaged segment, and continues in a new one. The damaged segment is
    /// recycled once the groups that need it have saved snapshots, see `groupsToSnapshot`.
    public mutating func leave(damaged file: FileName) {
        guard let sequence = SegmentNames.sequence(ofSegment: file) else { return }
        damagedThrough = max(damagedThrough, sequence)
        guard queue.isEmpty else { return }
        // A batch without records begins the segment.
        let token = StorageToken(.log, number: nextToken)
        nextToken += 1
        queue.append(QueuedBatch(token: token, bytes: StoredRecord.overheadBytes))
    }
}
