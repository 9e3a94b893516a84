import Settings

/// Reads the list `hooks`. A hook is an HTTP endpoint of the operator, to which the nodes post
/// events.
enum HookListReader {
    static func read(from root: inout ObjectReader) -> [HookSettings] {
        guard let list = root.listIfAny("hooks") else { return [] }
        if list.elements.count > HookSettings.countMaximum {
            root.report(
                list.line, "\"hooks\" may have \(HookSettings.countMaximum) elements at most")
        }
        var hooks: [HookSettings] = []
        for element in list.elements.prefix(HookSettings.countMaximum) {
            guard case .object(let members) = element.content else {
                root.report(
                    element.line, "each of \"hooks\" must be an object, not \(element.content.kind)"
                )
                continue
            }
            var reader = ObjectReader(members, name: "hooks", line: element.line)
            let (name, address, events) = (
                reader.plainName("name"), address(&reader), events(&reader)
            )
            let hasExternalIDs = reader.flagIfAny("externalIDs") ?? false
            if let name, hooks.contains(where: { $0.name == name }) {
                reader.report(element.line, "two hooks have the name \"\(name)\"")
            }
            let check = events == [HookSettings.check] ? check(&reader) : nil
            // `badges` says whether notifications have the user's unread total. It is not read for
            // a hook that checks messages, so `finish` reports it there as an unknown key.
            let hasBadges = check != nil || reader.flagIfAny("badges") ?? true
            if check != nil, hooks.contains(where: { $0.check != nil }) {
                reader.report(element.line, "only one of \"hooks\" may have the event \"check\"")
            }
            reader.finish()
            root.adopt(reader)
            if let name, let address {
                var hook = HookSettings(name: name, address: address, events: events)
                (hook.hasExternalIDs, hook.hasBadges) = (hasExternalIDs, hasBadges)
                hook.check = check
                hooks.append(hook)
            }
        }
        return hooks
    }

    /// Reads the keys of a hook with the event `check`, which is the app's check of messages.
    private static func check(_ reader: inout ObjectReader) -> CheckSettings {
        var settings = CheckSettings()
        let range = 1...CheckSettings.timeoutMillisecondsMaximum
        if let timeout = reader.integerIfAny("timeoutMilliseconds", range, unit: "ms") {
            settings.timeout = .milliseconds(timeout)
        }
        settings.onFailure = reader.choiceIfAny("onFailure") ?? settings.onFailure
        return settings
    }

    private static func address(_ reader: inout ObjectReader) -> HookAddress? {
        guard let url = reader.text("url") else { return nil }
        let hasValidEscapes = url.split(separator: "%", omittingEmptySubsequences: false)
            .dropFirst().allSatisfy { $0.prefix(2).count(where: \.isHexDigit) == 2 }
        if hasValidEscapes, let address = HookAddress(url) { return address }
        let line = reader.member("url")?.line ?? reader.line
        reader.report(
            line,
            "\"url\" in \"hooks\" must be an address like \"https://app.example/rookery\","
                + " in ASCII and without a user name")
        return nil
    }

    private static func events(_ reader: inout ObjectReader) -> [String] {
        guard let list = reader.list("events") else { return [] }
        var events: [String] = []
        for case .text(let kind) in list.elements.map(\.content)
        where HookSettings.kinds.contains(kind) || kind == HookSettings.check {
            events.append(kind)
        }
        let mixesCheck = events.count > 1 && events.contains(HookSettings.check)
        if events.isEmpty || events.count < list.elements.count || mixesCheck {
            reader.report(
                list.line,
                "\"events\" in \"hooks\" must list some of \(HookSettings.kinds), or only \"check\""
            )
        }
        // `added` notifies users who were added to a chat, and `notify` those who got a message. If
        // a message arrives just after a user was added, the user is notified only of the message.
        // So a hook with `added` alone would miss that user.
        if events.contains(HookSettings.added), !events.contains(HookSettings.notify) {
            reader.report(
                list.line, "\"events\" in \"hooks\" must list \"notify\" beside \"added\"")
        }
        return events
    }
}
