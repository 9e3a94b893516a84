import ChatTypes
import Settings

/// Reads the section `mail`.
enum MailSettingsReader {
    /// Source: RFC 4616 §2.
    private static let userBytesMaximum = 255

    static func read(from root: inout ObjectReader) -> MailSettings? {
        guard var section = root.object("mail") else { return nil }
        let (server, from, user) = (server(&section), sender(&section), user(&section))
        if section.member("password") != nil {
            section.refuse("password", expected: "left out: put it into the secret \"mail\"")
        }
        section.finish()
        root.adopt(section)
        guard let server, let from else { return nil }
        return MailSettings(url: server.url, isLoopback: server.isLoopback, from: from, user: user)
    }

    private static func server(_ section: inout ObjectReader) -> (url: String, isLoopback: Bool)? {
        guard let url = section.text("url") else { return nil }
        let scheme = String(url.prefix { $0 != ":" })
        // Parse the rest as an HTTP address, whose `target` is its path.
        guard ["smtp", "smtps"].contains(scheme),
            let address = HookAddress("http" + url.dropFirst(scheme.count)), address.target == "/",
            HostName.isValid(address.host)
        else {
            section.refuse(
                "url",
                expected: "an address like \"smtp://mail.example.org:587\" (STARTTLS) or"
                    + " \"smtps://mail.example.org:465\", without a user name or a path")
            return nil
        }
        let host = address.host.lowercased()
        let hasPort = address.authority.contains(":") && !address.authority.hasSuffix("]")
        let port = hasPort ? address.port : scheme == "smtp" ? 25 : 465
        // Refuse the wrong scheme for a well-known port. The connection would hang until its
        // timeout, since each side expects the other to begin.
        if scheme == "smtp" && port == 465 || scheme == "smtps" && [25, 587].contains(port) {
            let other = scheme == "smtp" ? "smtps" : "smtp"
            section.refuse("url", expected: "an address with \"\(other)://\" for port \(port)")
        }
        // Only an address or `localhost` counts as loopback. A name such as 127.example.org may
        // lead anywhere.
        let isName = host != "localhost" && host.contains(where: \.isLetter)
        return ("\(scheme)://\(HostName.join(host, port))", !isName && HostName.isLoopback(host))
    }

    private static func sender(_ section: inout ObjectReader) -> String? {
        guard let text = section.text("from") else { return nil }
        // The sender must be ASCII, or every mail would need SMTPUTF8 on its whole way.
        guard EmailAddress(text) != nil, text.allSatisfy(\.isASCII) else {
            section.refuse(
                "from",
                expected: "an address like \"chat@example.org\", in ASCII and without a name")
            return nil
        }
        return text
    }

    private static func user(_ section: inout ObjectReader) -> String? {
        guard let user = section.textIfAny("user") else { return nil }
        if user.utf8.count > userBytesMaximum || EmailAddress.hasControlCharacter(user) {
            section.refuse(
                "user", expected: "up to \(userBytesMaximum) bytes without a control character")
        }
        return user
    }
}
