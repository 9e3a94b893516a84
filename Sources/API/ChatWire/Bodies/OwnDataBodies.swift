public import Base

/// The body of `PUT /v1/users/me/data/{key}`. A user's *own data* is a small key-value store that
/// the user's devices share.
public struct ValueRequest: Hashable, Sendable {
    /// Any JSON value.
    public var value: JSONValue
    /// The write succeeds only if the stored value has this version. Nil writes in any case.
    public var version: UInt64?

    public init(value: JSONValue, version: UInt64? = nil) {
        self.value = value
        self.version = version
    }
}

/// A value of the user's own data.
public struct ValueAnswer: Hashable, Sendable {
    /// Only in lists.
    public var key: String?
    /// The value as JSON text. Nil in lists, and in the answer to a write.
    public var value: Bytes?
    public var version: UInt64

    public init(key: String? = nil, value: Bytes? = nil, version: UInt64) {
        self.key = key
        self.value = value
        self.version = version
    }
}

/// The answer to `GET /v1/users/me/data`.
public struct ValuesAnswer: Hashable, Sendable {
    public var data: [ValueAnswer]

    public init(data: [ValueAnswer]) { self.data = data }
}

extension ValueRequest: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.key("value")
        json.value(value)
        json.member("version", ifAny: version)
    }

    init(from fields: Fields) throws(ErrorReport) {
        // A null is a value here.
        self.init(
            value: try fields.require("value", fields.object["value"]),
            version: try fields.optionalNumber("version"))
    }
}

extension ValueAnswer: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.member("key", ifAny: key)
        if let value {
            json.key("value")
            json.raw(value)
        }
        json.member("version", version)
    }

    init(from fields: Fields) throws(ErrorReport) {
        self.init(
            key: try fields.optionalText("key"), value: fields.object["value"]?.encoded(),
            version: try fields.number("version"))
    }
}

extension ValuesAnswer: JSONBody {
    func writeMembers(into json: inout JSONWriter) { json.members("data", data) }

    init(from fields: Fields) throws(ErrorReport) {
        self.init(
            data: try fields.list("data") { value throws(ErrorReport) in
                try ValueAnswer(from: value)
            })
    }
}
