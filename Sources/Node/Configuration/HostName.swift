import Glibc

/// Checks and formats the host of a machine in a configuration: a name, an IPv4 address, or an IPv6
/// address without brackets.
enum HostName {
    static func isValid(_ host: String) -> Bool {
        guard host.utf8.count <= 253, !host.utf8.contains(0) else { return false }
        var address = in6_addr()
        if inet_pton(host.contains(":") ? AF_INET6 : AF_INET, host, &address) == 1 { return true }
        let labels = host.dropLast(host.hasSuffix(".") ? 1 : 0).split(
            separator: ".", omittingEmptySubsequences: false)
        // A name whose last label is a number is a mistyped IP address, such as `10.0.1`. Resolvers
        // would complete it in a surprising way.
        return labels.last?.allSatisfy(\.isNumber) == false
            && labels.allSatisfy { label in
                (1...63).contains(label.count)
                    && label.allSatisfy {
                        $0.isASCII && ($0.isLetter || $0.isNumber || "-_".contains($0))
                    }
            }
    }

    static func isLoopback(_ host: String) -> Bool {
        host.hasPrefix("127.") || ["::1", "localhost"].contains(host)
    }

    static func join(_ host: String, _ port: UInt16) -> String {
        (host.contains(":") ? "[\(host)]" : host) + ":\(port)"
    }
}
