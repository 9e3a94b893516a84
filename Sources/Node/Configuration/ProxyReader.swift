import ChatTypes
import Settings
import SystemIO

/// Reads the section `proxy`, which names the HTTP proxy for a node's outgoing requests.
///
/// The proxy is not part of `NodeSettings`, since only workers and `clusterctl` open connections.
/// `StartFiles` adds its password for a node, and `loadProxy` for a program that needs no other
/// secret.
enum ProxyReader {
    private static let userBytesMaximum = 255
    private static let directMaximum = 256

    static func read(from root: inout ObjectReader) -> HTTPProxy? {
        guard var section = root.object("proxy") else { return nil }
        let (address, user, direct) = (address(&section), user(&section), direct(&section))
        if let password = section.member("password") {
            section.report(
                password.line, "\"proxy\" has no \"password\": put it into the secret \"proxy\"")
        }
        section.finish()
        root.adopt(section)
        return address.map { HTTPProxy(host: $0.host, port: $0.port, user: user, direct: direct) }
    }

    /// The port is required, since programs disagree about the usual port of a proxy.
    private static func address(_ section: inout ObjectReader) -> HookAddress? {
        guard let url = section.text("url") else { return nil }
        guard let address = HookAddress(url), !address.usesTLS, address.target == "/",
            HostName.isValid(address.host), address.authority.hasSuffix(":\(address.port)")
        else {
            section.refuse(
                "url",
                expected: "an address like \"http://proxy.example.org:3128\": \"http\", with a"
                    + " port, and without a user name or a path")
            return nil
        }
        return address
    }

    /// Source: RFC 7617 §2 — a colon ends the name.
    private static func user(_ section: inout ObjectReader) -> String? {
        guard let user = section.textIfAny("user") else { return nil }
        if user.utf8.count > userBytesMaximum || user.utf8.contains(UInt8(ascii: ":"))
            || EmailAddress.hasControlCharacter(user)
        {
            section.refuse(
                "user",
                expected: "up to \(userBytesMaximum) bytes without a colon or a control character")
        }
        return user
    }

    /// Reads the hosts and domain suffixes that are reached without the proxy.
    private static func direct(_ section: inout ObjectReader) -> [String] {
        guard let list = section.listIfAny("direct") else { return [] }
        if list.elements.count > directMaximum {
            section.report(
                list.line, "\"direct\" in \"proxy\" may have up to \(directMaximum) elements")
        }
        return list.elements.compactMap { element in
            // A domain suffix such as `.svc` is valid if it completes a host name. A suffix of an
            // IP address, such as `.0.7`, completes none.
            if case .text(let text) = element.content,
                HostName.isValid(text.hasPrefix(".") ? "host" + text : text), text != "."
            {
                return text
            }
            section.report(
                element.line,
                "\"direct\" in \"proxy\" must list hosts and endings like [\"hooks.internal\","
                    + " \"10.0.0.7\", \".svc\"], without ranges, ports or \"*\"")
            return nil
        }
    }
}
