import Base
import ChatWire
import ClientCore
import Configuration
import SystemIO

/// Log-ins at a steady rate, at all nodes in turn, beside a load of messages.
struct LogInLoad: ~Copyable {
    private static let accountsCount = 60

    private let perSecond: Int
    /// One log-in for each account. They are used in turn.
    private let calls: [PooledCall]
    private var pool: CallPool

    init(_ builder: inout PopulationBuilder) throws(BenchFailure) {
        var calls: [PooledCall] = []
        if builder.settings.logInsPerSecond > 0 {
            let password = try BenchPassword()
            let nodes = builder.cluster.configuration.nodes
            let accounts = try builder.makeAccounts(Self.accountsCount, hash: password.hash)
            for (index, account) in accounts.enumerated() {
                let request = SessionRequest(name: account.name, password: password.text)
                let node = nodes[index % nodes.count].id
                calls.append(try builder.cluster.call(.openSession(request), to: node))
            }
        }
        pool = try CallPool()
        perSecond = builder.settings.logInsPerSecond
        self.calls = calls
    }

    /// Makes log-ins while `run` sends messages for `seconds`. Returns how many log-ins succeeded.
    mutating func accompany(
        _ run: inout LoadRun, seconds: Int, isMeasured: Bool
    ) throws(BenchFailure) -> Int {
        let start = SystemClock.instant()
        var succeededCount = 0
        for number in 0..<seconds * perSecond {
            try run.load(until: start + .seconds(number) / perSecond, isMeasured: isMeasured)
            pool.begin(calls[number % calls.count], number: number)
            for answer in try pool.collect(timeout: .zero) where !answer.isTemporary {
                _ = try BenchCluster.body(of: answer.response, "log-in")
                succeededCount += 1
            }
        }
        try run.load(until: start + .seconds(seconds), isMeasured: isMeasured)
        return succeededCount
    }
}
