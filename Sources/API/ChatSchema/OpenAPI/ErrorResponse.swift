import Base
import ChatWire

/// One error response in the OpenAPI document: an HTTP status, and the error codes that a call can
/// return with it.
struct ErrorResponse {
    /// The errors of requests that arrive too slowly or have too large a head. Such a request never
    /// reaches an operation.
    private static let ofUnreadRequests: [ErrorResponse] = [
        ErrorResponse(status: 408, codes: [.timeout]),
        ErrorResponse(status: 414, codes: [.malformed]),
        ErrorResponse(status: 431, codes: [.malformed]),
    ]

    let status: Int
    let codes: [ErrorCode]

    static func all(of call: DescribedCall) -> [ErrorResponse] {
        var codes: SortedMap<Int, [ErrorCode]> = SortedMap()
        for response in ofUnreadRequests { codes[response.status] = response.codes }
        for code in ErrorCode.allCases
        where isCommon(code, to: call.method) || call.contract.errors.contains(code) {
            codes[code.status] = (codes[code.status] ?? []) + [code]
        }
        return codes.map { ErrorResponse(status: $0.key, codes: $0.value) }
    }

    /// Whether every call with this method can return the code, so that a call's own description
    /// (`Contract`) need not list it.
    private static func isCommon(_ code: ErrorCode, to method: String) -> Bool {
        switch code {
        case .malformed, .unknownOperation, .invalidField, .unauthenticated, .tokenExpired,
            .notAllowed, .notFound, .tooLarge, .rateLimited, .noQuorum, .notReady, .overloaded,
            .timeout, .internal:
            true
        case .limitReached: method != "get"
        case .wrongCredentials, .nameTaken, .clientIDConflict, .alreadyMember, .notMember,
            .alreadyFriends, .outOfOrder, .versionConflict, .clientIDEarly, .clientIDExpired,
            .tooLong, .wrongNode:
            false
        }
    }

    /// Calls with the same errors share one response under this name.
    var name: String { codes.map { $0.rawValue }.joined(separator: ".") }

    func json(content: JSONValue) -> JSONValue {
        var response: JSONObject = [
            "description": .text(codes.map { "`\($0.rawValue)`" }.joined(separator: ", ")),
            "x-codes": .array(codes.map { .text($0.rawValue) }), "content": content,
        ]
        // `.same` advises a retry on the same connection, after a delay.
        if codes.contains(where: { $0.retry == .same }) {
            let header: JSONValue = [
                "description": "Seconds to wait before a retry.", "schema": ["type": "integer"],
            ]
            response.set("headers", to: ["Retry-After": header])
        }
        return .object(response)
    }
}
