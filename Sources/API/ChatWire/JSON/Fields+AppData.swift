import Base
public import ChatTypes

extension Fields {
    /// Reads the `data` of a chat or a user, or a change of it. The gateway checks the limits, so
    /// that clients also read the answers of a release with higher ones.
    func appData() throws(ErrorReport) -> AppData? {
        try optionalFields("data").map { AppData($0.object) }
    }
}

extension AppData {
    /// Refuses a change that is too long by itself, too deep, or has a number that is too large to
    /// stay exact. Only the membership group knows the fields that stay.
    public func checkLimits() throws(ErrorReport) {
        guard fits else { throw .invalidField("data", Self.rule) }
        let value: JSONValue
        do throws(JSONFailure) {
            value = try JSONValue.parse(json)
        } catch {
            throw .invalidField("data", "must be an object")
        }
        try value.checkLevels(ofField: "data")
        guard value.hasHugeNumber else { return }
        throw .invalidField("data", "must have no number beyond signed 64 bits: use a string")
    }
}

extension JSONValue {
    /// Answers add levels around an app's value, and a parser accepts only so many.
    private static let levelsMaximum = 16

    func checkLevels(ofField field: String) throws(ErrorReport) {
        guard isDeeper(than: Self.levelsMaximum) else { return }
        throw .invalidField(field, "must have \(Self.levelsMaximum) levels at most")
    }

    /// The parser rounds such a number, which would corrupt an id.
    fileprivate var hasHugeNumber: Bool {
        if case .number(let number) = self { return number.magnitude >= 0x1p63 }
        return inner?.contains(where: \.hasHugeNumber) == true
    }

    private var inner: [JSONValue]? { array ?? object?.members.map(\.value) }

    private func isDeeper(than levels: Int) -> Bool {
        guard let inner else { return false }
        return levels == 0 || inner.contains { $0.isDeeper(than: levels - 1) }
    }
}
