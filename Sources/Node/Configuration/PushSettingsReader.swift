import ChatTypes
import Settings

/// Reads the section `push`.
///
/// It refuses what a service is known to refuse, such as a contact at `localhost`: an error with
/// its line is easier to find than a phone that stays silent.
enum PushSettingsReader {
    /// The Web Push contact in generated configuration files. Push services write to the contact if
    /// something is wrong. Its domain is reserved for examples, so no stranger gets the mail.
    /// Unlike `localhost` it is in the public DNS, as Apple demands.
    static let sampleContact = "mailto:ops@example.org"

    /// The contact is limited because it is part of a header of each request.
    private static let contactBytesMaximum = 256
    /// The length of Apple's ids of keys and teams.
    private static let appleIDBytes = 10

    private enum Environment: String, CaseIterable {
        case production, sandbox
    }

    static func read(from root: inout ObjectReader) -> PushSettings {
        var settings = PushSettings()
        guard var section = root.object("push") else { return settings }
        if let showsTexts = section.flagIfAny("texts") { settings.showsTexts = showsTexts }
        if let hosts = hosts(&section) { settings.hostsAllowed = hosts }
        settings.webPush = read(.webPush, in: &section, with: webPush, into: &settings)
        settings.fcm = read(.fcm, in: &section, with: fcm, into: &settings)
        settings.apns = read(.apns, in: &section, with: apns, into: &settings)
        section.finish()
        root.adopt(section)
        return settings
    }

    /// Reads one service's section with `read`; nil if the section is missing.
    ///
    /// - Parameter settings: gets the value of `badges`, a key that every service's section may
    ///   have.
    private static func read<Service>(
        _ provider: PushProvider, in section: inout ObjectReader,
        with read: (inout ObjectReader) -> Service, into settings: inout PushSettings
    ) -> Service? {
        guard var reader = section.object(provider.rawValue) else { return nil }
        let service = read(&reader)
        if reader.flagIfAny("badges") == false { settings.providersWithoutBadges.append(provider) }
        reader.finish()
        section.adopt(reader)
        return service
    }

    // MARK: Services

    private static func webPush(_ reader: inout ObjectReader) -> PushSettings.WebPush {
        var settings = PushSettings.WebPush(contact: reader.text("contact", ruledBy: contactRule))
        settings.address = address(&reader)
        return settings
    }

    private static func fcm(_ reader: inout ObjectReader) -> PushSettings.FCM {
        var settings = PushSettings.FCM()
        settings.address = address(&reader)
        return settings
    }

    private static func apns(_ reader: inout ObjectReader) -> PushSettings.APNs {
        var settings = PushSettings.APNs(
            keyID: reader.text("keyID", ruledBy: appleIDRule),
            team: reader.text("team", ruledBy: appleIDRule),
            topic: reader.text("topic", ruledBy: topicRule))
        let environment: Environment? = reader.choiceIfAny("environment")
        settings.isSandbox = environment == .sandbox
        settings.otherTopics = otherTopics(&reader, beside: settings.topic)
        settings.sandboxKeyID = reader.textIfAny("sandboxKeyID")
        if let id = settings.sandboxKeyID {
            let absent = "left out, since \"environment\" is \"sandbox\" already"
            if let expected = settings.isSandbox ? absent : appleIDRule(id) {
                reader.refuse("sandboxKeyID", expected: expected)
            }
        }
        settings.address = address(&reader)
        return settings
    }

    private static func otherTopics(_ reader: inout ObjectReader, beside topic: String) -> [String]
    {
        guard let list = reader.listIfAny("otherTopics") else { return [] }
        if list.elements.count > PushSettings.otherTopicsMaximum {
            let expected = "a list of up to \(PushSettings.otherTopicsMaximum) bundle ids"
            reader.refuse("otherTopics", expected: expected)
        }
        var topics: [String] = []
        for element in list.elements {
            guard case .text(let text) = element.content, PushOptions.isBundleID(text) else {
                reader.report(
                    element.line,
                    "each of \"otherTopics\" in \"apns\" must be a bundle id:"
                        + " \(PushOptions.bundleIDRule)")
                continue
            }
            if text != topic, !topics.contains(text) { topics.append(text) }
        }
        return topics
    }

    /// Reads `url`, with which tests send the requests to another server than the push service.
    private static func address(_ reader: inout ObjectReader) -> HookAddress? {
        guard let url = reader.textIfAny("url") else { return nil }
        if let address = HookAddress(url), address.target == "/", HostName.isValid(address.host) {
            return address
        }
        reader.refuse("url", expected: "an address without a path, like \"http://127.0.0.1:8090\"")
        return nil
    }

    // MARK: Rules

    // Each rule returns nil for a valid value, and otherwise what the value must be.

    /// Source: RFC 8292 §2.1 — the contact is a `mailto:` or an `https:` URI.
    private static func contactRule(_ contact: String) -> String? {
        guard contact.utf8.count <= contactBytesMaximum, let domain = domain(ofContact: contact),
            HostName.isValid(domain)
        else {
            return "an address like \"\(sampleContact)\" or \"https://example.org\", of up to"
                + " \(contactBytesMaximum) ASCII characters without blanks"
        }
        let labels = domain.lowercased().split(separator: ".")
        guard labels.count > 1, !["localhost", "local", "invalid"].contains(labels.last) else {
            return "at a public domain: Apple refuses a contact at \"\(domain)\""
        }
        return nil
    }

    private static func domain(ofContact contact: String) -> String? {
        if contact.hasPrefix("https://") { return HookAddress(contact)?.host }
        let parts = contact.dropFirst("mailto:".count).split(
            separator: "@", omittingEmptySubsequences: false)
        guard contact.hasPrefix("mailto:"), parts.count == 2, !parts[0].isEmpty,
            parts[0].allSatisfy({ isAlphanumeric($0) || "._+-=%".contains($0) })
        else { return nil }
        return String(parts[1])
    }

    private static func appleIDRule(_ id: String) -> String? {
        id.utf8.count == appleIDBytes && id.allSatisfy { isAlphanumeric($0) && !$0.isLowercase }
            ? nil : "\(appleIDBytes) capital letters or digits, as Apple's developer site shows it"
    }

    private static func topicRule(_ topic: String) -> String? {
        PushOptions.isBundleID(topic)
            ? nil : "the app's bundle id, like \"org.example.chat\": \(PushOptions.bundleIDRule)"
    }

    private static func isAlphanumeric(_ character: Character) -> Bool {
        character.isASCII && (character.isLetter || character.isNumber)
    }

    private static func isInHostName(_ character: Character) -> Bool {
        isAlphanumeric(character) || character == "." || character == "-"
    }

    // MARK: Allowed hosts

    private static func hosts(_ section: inout ObjectReader) -> [String]? {
        guard let list = section.listIfAny("hostsAllowed") else { return nil }
        if !(1...PushSettings.hostsMaximum).contains(list.elements.count) {
            section.refuse(
                "hostsAllowed", expected: "a list of 1 to \(PushSettings.hostsMaximum) hosts")
        }
        return list.elements.compactMap { element in
            if case .text(let text) = element.content, let pattern = hostPattern(text) {
                return pattern
            }
            section.report(
                element.line,
                "each of \"hostsAllowed\" in \"push\" must be a host like \"push.example.org\","
                    + " \"*.example.org\" or \"push.example.org:8443\", without a scheme or a path")
            return nil
        }
    }

    /// The form of an allowed host that the URLs of Web Push subscriptions are compared with: in
    /// lower case, and without the port 443.
    private static func hostPattern(_ text: String) -> String? {
        let parts = text.split(separator: ":", maxSplits: 1, omittingEmptySubsequences: false)
        let hasWildcard = parts[0].hasPrefix("*.")
        let name = String(parts[0].dropFirst(hasWildcard ? 2 : 0))
        let digits = parts.count == 2 ? parts[1] : "443"
        guard name.allSatisfy(isInHostName), HostName.isValid(name),
            digits.allSatisfy(\.isNumber), let port = UInt16(digits), port > 0
        else { return nil }
        return parts[0].lowercased() + (port == 443 ? "" : ":\(port)")
    }
}

extension ObjectReader {
    /// A required string. It is empty if it is missing, which is an error.
    fileprivate mutating func text(_ key: String, ruledBy rule: (String) -> String?) -> String {
        guard let text = text(key) else { return "" }
        if let expected = rule(text) { refuse(key, expected: expected) }
        return text
    }
}
