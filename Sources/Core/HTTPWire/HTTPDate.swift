public import Base

/// The value of the `Date` field. It is written anew once a second.
public struct HTTPDate: Sendable {
    private var second: Int64?
    public private(set) var text = ""

    public init() {}

    public mutating func advance(to time: WallTime) {
        guard second != time.milliseconds / 1_000 else { return }
        second = time.milliseconds / 1_000
        text = time.httpDate
    }
}
