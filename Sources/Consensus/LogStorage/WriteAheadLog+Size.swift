import Settings

extension WriteAheadLog {
    /// The disk space of the log's segments, including the spare files that wait to become
    /// segments.
    public var fileBytes: Int {
        segments.reduce(spares.count * settings.segmentBytes) { $0 + $1.capacity }
    }
}
