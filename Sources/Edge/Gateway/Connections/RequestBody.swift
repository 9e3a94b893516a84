import Base
import ChatWire

/// The body of an HTTP request or of a `call` frame.
enum RequestBody: Sendable {
    case document(Bytes)
    case value(JSONValue?)

    var isEmpty: Bool {
        switch self {
        case .document(let bytes): bytes.isEmpty
        case .value(let value): value?.object == nil
        }
    }

    func decode<Value: Body>(_ type: Value.Type) -> Result<Value, ErrorReport> {
        do throws(FrameFailure) {
            switch self {
            case .document(let bytes): return .success(try Value(decoding: bytes))
            case .value(let value): return .success(try Value(decoding: value))
            }
        } catch {
            return .failure(error.report)
        }
    }
}
