import Settings

extension WriteAheadLog {
    /// Of its segments, with those that are prepared in advance.
    public var fileBytes: Int {
        segments.reduce(spares.count * settings.segmentBytes) { $0 + $1.capacity }
    }
}
