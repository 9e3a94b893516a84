import Base
import Placement
import Settings

extension FileHashes {
    /// Hashes the parts of the configuration that must be equal on all nodes. The hashes do not
    /// depend on the order of items in the file, nor on which token key signs new tokens and which
    /// ones only verify them.
    init(of plan: NodePlan) {
        let secrets = plan.secrets
        let hooks = plan.settings.hooks.map { (hook: HookSettings) -> [Bytes] in
            var options = hook.events.sorted() + (hook.hasExternalIDs ? ["externalIDs"] : [])
            if !hook.hasBadges { options.append("noBadges") }
            if let check = hook.check {
                options += ["\(check.timeout.nanoseconds)", check.onFailure.rawValue]
            }
            return ([hook.name, hook.address.url] + options).map { Bytes($0) }
        }
        let issuers = plan.settings.issuers.map { (issuer: IssuerSettings) -> [Bytes] in
            let demands = issuer.demands.flatMap { demand in
                demand.values.map { JSONValue.array([.text(demand.claim), $0]).encoded() }
            }
            let texts = [issuer.identifier, "\(issuer.sharesUsers)"] + issuer.audiences.sorted()
            // The defaults of these two settings add nothing to the hash. That must stay so,
            // because nodes of 0.9 compare it with their own.
            let later = [issuer.subjectClaim, issuer.allowsAccessTokens ? "accessTokens" : nil]
            return (texts + later.compactMap { $0 }).map { Bytes($0) } + demands.sorted()
        }
        let tokens = [secrets.tokens] + secrets.otherTokens
        self.init(
            hooks: Self.hash(hooks, keyedWith: secrets.cluster),
            appKeys: Self.hash(
                secrets.appKeys.map { [Bytes($0.key), $0.value] } + issuers,
                keyedWith: secrets.cluster),
            tokens: Self.hash(tokens.map { [$0] }, keyedWith: secrets.cluster))
    }

    /// Adds up the items' hashes, so that their order does not count. The hash is keyed, because a
    /// URL may hold a password that could otherwise be guessed from the hash.
    private static func hash(_ items: [[Bytes]], keyedWith key: Bytes) -> UInt64 {
        let hmac = HMAC(key: key)
        return items.reduce(0) { (sum: UInt64, fields: [Bytes]) -> UInt64 in
            var writer = ByteWriter(reserving: 128)
            writer.writeCounted("rookery files 1")
            for field in fields { writer.writeCounted(field) }
            let code = hmac.code(for: writer.take()).array.prefix(8)
            return sum &+ code.reduce(0) { $0 << 8 | UInt64($1) }
        }
    }
}
