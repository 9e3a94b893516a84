import Settings

extension WriteAheadLog {
    /// The disk space of the log's segments, including the spare ones.
    public var fileBytes: Int {
        segments.reduce(spares.count * settings.segmentBytes) { $0 + $1.capacity }
    }
}
