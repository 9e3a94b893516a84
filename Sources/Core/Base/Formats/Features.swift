/// A behaviour or an encoding that a format has introduced.
///
/// Code asks `format.has(.formerVoters)` or `rules.has(.threadReadPositions)`, and does not compare
/// formats. So each check says what it decides, and this file lists all differences between formats.
public struct Feature: Sendable {
    /// The first format that has it.
    public let format: ClusterFormat

    @inlinable
    public init(since format: ClusterFormat) { self.format = format }
}

extension ClusterFormat {
    @inlinable
    public func has(_ feature: Feature) -> Bool { self >= feature.format }
}

extension MachineRules {
    @inlinable
    public func has(_ feature: Feature) -> Bool { format.has(feature) }
}
