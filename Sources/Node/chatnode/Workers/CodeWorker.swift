import ClientOperations
import ClusterNode
import Configuration
import SystemIO

/// The thread that exchanges the authorization codes of OpenID Connect log-ins for ID tokens, at
/// the token endpoint of one identity provider (an issuer).
final class CodeWorker: ThreadBody {
    private static let timeout: Duration = .seconds(8)
    private static let connectionsMaximum = 4
    /// The most exchanges at a time, including those that wait for a connection. Further ones are
    /// refused at once.
    private static let exchangesMaximum = 64
    /// The file descriptors that this worker may need. A connection takes two while it resolves a
    /// name. The worker's mailbox and libcurl's own wake-up take three more.
    static let descriptorsMaximum = 3 + 2 * connectionsMaximum

    let tasks: Mailbox<(WorkID, CodeExchange)>
    private let issuer: String
    private let endpoint: TokenEndpoint
    private let curl: Curl
    private let proxy: HTTPProxy?
    private let results: Mailbox<ShellMessage>

    init(
        issuer: String, _ client: IssuerKeySource.Client, proxy: HTTPProxy?,
        results: Mailbox<ShellMessage>
    ) throws(SystemCallFailure) {
        tasks = try Mailbox()
        self.issuer = issuer
        endpoint = TokenEndpoint(client.web, clientID: client.id, secret: client.secret)
        curl = client.curl
        self.proxy = proxy
        self.results = results
    }

    func run() {
        var transfers: HTTPTransfers?
        while true {
            var batch = ContiguousArray<(WorkID, CodeExchange)>()
            tasks.drain(into: &batch)
            for (work, exchange) in batch { begin(work, exchange, in: &transfers) }
            guard let transfers else {
                tasks.wakeUp.wait(timeout: nil)
                continue
            }
            for ended in transfers.wait(until: nil, or: tasks.wakeUp) {
                end(WorkID(rawValue: ended.id.rawValue), TokenEndpoint.outcome(of: ended.result))
            }
        }
    }

    private func begin(_ work: WorkID, _ exchange: CodeExchange, in pool: inout HTTPTransfers?) {
        do {
            let transfers =
                try pool
                ?? HTTPTransfers(
                    curl, limit: .total(Self.timeout), connectionsMaximum: Self.connectionsMaximum,
                    proxy: proxy)
            pool = transfers
            guard transfers.count < Self.exchangesMaximum else {
                return end(work, .unavailable(reason: "\(transfers.count) exchanges are running"))
            }
            transfers.start(endpoint.transfer(for: exchange, id: .init(rawValue: work.rawValue)))
        } catch {
            end(work, .unavailable(reason: "\(error)"))
        }
    }

    private func end(_ work: WorkID, _ outcome: CodeExchange.Outcome) {
        switch outcome {
        // Anybody can send a wrong code, so that is not logged.
        case .idToken, .refused(TokenEndpoint.wrongCode): break
        case .refused(let reason), .unavailable(let reason):
            results.post(.codeUnexchanged(issuer: issuer, reason: reason))
        }
        results.post(.workCompleted(work, .checked(.code(outcome))))
    }
}
