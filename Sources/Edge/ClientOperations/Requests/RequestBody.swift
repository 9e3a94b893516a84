public import Base
public import ChatWire

/// The body of an HTTP request or of a `call` frame.
public enum RequestBody: Sendable {
    /// The bytes as they came, not parsed yet.
    case document(Bytes)
    case value(JSONValue?)

    var isEmpty: Bool {
        switch self {
        case .document(let bytes): bytes.isEmpty
        case .value(let value): value?.object == nil
        }
    }

    /// A field of the body. Nil if it is missing or null, or if a document is not parsed yet.
    subscript(field: String) -> JSONValue? {
        guard case .value(let body) = self, let value = body?.object?[field] else { return nil }
        return value.isNull ? nil : value
    }

    /// Parses a document and keeps the result, so that it is parsed only once. Returns nil unless
    /// the body is an object.
    mutating func parse() -> JSONValue? {
        switch self {
        case .value(let value): return value?.object == nil ? nil : value
        case .document(let bytes):
            do throws(JSONFailure) {
                guard let object = try JSONValue.parse(bytes).object else { return nil }
                self = .value(.object(object))
                return .object(object)
            } catch {
                // If the call needs a body, `decode` reports what is wrong with it.
                return nil
            }
        }
    }

    public func decode<Value: Body>(_ type: Value.Type) -> Result<Value, ErrorReport> {
        do throws(FrameFailure) {
            switch self {
            case .document(let bytes): return .success(try Value(decoding: bytes))
            case .value(let value): return .success(try Value(decoding: value))
            }
        } catch {
            guard case .document(let bytes) = self else { return .failure(error.report) }
            return .failure(error.report(about: bytes))
        }
    }
}

extension FrameFailure {
    /// Like `report`, with the parser's reason. Valid JSON can exceed the parser's limits.
    public func report(about text: Bytes) -> ErrorReport {
        guard self == .notJSON, !text.isEmpty else { return report }
        do throws(JSONFailure) {
            _ = try JSONValue.parse(text)
            return report
        } catch {
            return ErrorReport(.malformed, "cannot read the JSON: \(error)")
        }
    }
}
