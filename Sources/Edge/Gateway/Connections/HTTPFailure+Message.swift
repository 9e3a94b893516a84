import ChatTypes
public import HTTPWire

extension HTTPFailure {
    /// The limit or the rule that a request has broken, for clients and for operators.
    public func message(under limits: HTTPLimits) -> String {
        switch self {
        case .malformed(let what): return what
        case .unsupported(let what): return "not supported: \(what)"
        case .unsupportedExpectation: return "Expect: must be 100-continue"
        case .unsupportedVersion: return "the version must be HTTP/1.0 or HTTP/1.1"
        case .targetTooLong:
            return Self.limit(limits.lineBytesMaximum, "bytes of the first line")
        case .bodyTooLarge: return Self.limit(limits.bodyBytesMaximum, "bytes of the body")
        case .headTooLarge:
            let parts = "\(limits.fieldsMaximum) fields, \(limits.lineBytesMaximum) bytes a field"
            return Self.limit(limits.headBytesMaximum, "bytes of the head, \(parts)")
        }
    }

    private static func limit(_ value: Int, _ unit: String) -> String {
        ReachedLimit(of: .request, value, unit).description
    }
}
