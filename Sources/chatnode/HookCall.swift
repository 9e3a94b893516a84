public import Base
public import ClusterNode
import HTTPWire
public import Settings
public import SystemIO

/// One request to a hook, on a connection of its own. Redirects are not followed.
public struct HookCall {
    private static let answerBytesMaximum = 64 << 10

    private let address: HookAddress
    private let trust: TLSTrust?
    /// For all of it.
    public var timeout: Duration = .seconds(10)

    public init(to address: HookAddress, trusting trust: TLSTrust?) {
        invariant(address.usesTLS == (trust != nil), "https needs authorities, http none")
        self.address = address
        self.trust = trust
    }

    public func post(_ body: Bytes, signature: String) -> HookAnswer {
        do {
            let request = HTTPRequest(
                method: .post, target: try HTTPTarget(address.target), host: address.authority,
                headers: [
                    "Content-Type": "application/json", "Rookery-Signature": signature,
                    "User-Agent": "Rookery/\(Release.version)", "Connection": "close",
                ], body: body)
            let connection = try BlockingConnection.open(
                to: address.host, port: address.port, trusting: trust,
                until: SystemClock.instant() + timeout)
            try connection.send(request.encoded())
            return try Self.answer(on: connection)
        } catch let failure as HTTPFailure {
            return .none("invalid HTTP: \(failure)")
        } catch {
            return .none("\(error)")
        }
    }

    private static func answer(on connection: BlockingConnection) throws -> HookAnswer {
        var decoder = HTTPResponseDecoder()
        var count = 0
        while let bytes = try connection.receive() {
            count += bytes.count
            guard count <= answerBytesMaximum else {
                return .none("the answer has more than 64 KiB")
            }
            decoder.append(bytes)
            while let response = try decoder.next() {
                if response.status >= 200 { return .status(response.status) }
            }
        }
        return try decoder.finish().map { .status($0.status) } ?? .none("closed without an answer")
    }
}
