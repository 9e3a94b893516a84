import Base
public import ChatTypes

extension Fields {
    /// Reads the `data` of a chat or a user, or a change of it. This checks no limits, so that
    /// clients can also read the answers of a release with higher ones. The gateway checks them.
    func appData() throws(ErrorReport) -> AppData? {
        try optionalFields("data").map { AppData($0.object) }
    }
}

extension AppData {
    /// Refuses a change of `data` that is too long, is nested too deeply, or has a number that is
    /// too large to stay exact. The change is later merged into the stored data, and only the
    /// membership group can check the size of that result.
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
    /// The deepest nesting of an app's value. Answers wrap the value in further objects, and must
    /// still stay within the parser's limit, `depthMaximum`.
    private static let levelsMaximum = 16

    func checkLevels(ofField field: String) throws(ErrorReport) {
        guard isDeeper(than: Self.levelsMaximum) else { return }
        throw .invalidField(field, "must have \(Self.levelsMaximum) levels at most")
    }

    /// Whether the value has a number of 2^63 or more. The parser rounds such a number, which would
    /// corrupt an id.
    fileprivate var hasHugeNumber: Bool {
        if case .number(let number) = self { return number.magnitude >= 0x1p63 }
        return inner?.contains(where: \.hasHugeNumber) == true
    }

    /// The elements of an array or the values of an object; nil for other values.
    private var inner: [JSONValue]? { array ?? object?.members.map(\.value) }

    private func isDeeper(than levels: Int) -> Bool {
        guard let inner else { return false }
        return levels == 0 || inner.contains { $0.isDeeper(than: levels - 1) }
    }
}
