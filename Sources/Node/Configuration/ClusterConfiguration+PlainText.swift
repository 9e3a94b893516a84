import Settings
import SystemIO

extension ClusterConfiguration {
    /// A warning for each hook with `http` to which this machine would send nothing. It looks up
    /// their names, so it may wait for DNS.
    public func plainTextWarnings() -> [String] {
        let rule = PlainTextRule(trusting: trustedNetworks.listed)
        var warnings: [String] = []
        for hook in settings.node.hooks where !hook.address.usesTLS {
            guard let reason = obstacle(to: hook.address, under: rule) else { continue }
            warnings.append("hook \(hook.name): \(reason)")
        }
        return warnings
    }

    private func obstacle(to address: HookAddress, under rule: PlainTextRule) -> String? {
        var (host, port): (String, UInt16) = (address.host, address.port)
        if let proxy, proxy.carries(host) {
            if let refusal = rule.refusal(behindProxy: host) { return refusal.reason }
            (host, port) = (proxy.host, proxy.port)
        }
        do {
            let found: [SocketAddress] = try SocketAddress.all(of: host, port: port)
            let reasons: [String] = found.compactMap { rule.refusal(of: $0)?.reason }
            return reasons.count == found.count ? reasons.first : nil
        } catch {
            return "cannot tell whether \(host) is in \"trustedNetworks\": \(error)"
        }
    }
}
