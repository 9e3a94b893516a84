import Settings

/// Reads the keys of the section `accounts` whose values are not numbers.
enum AppSettingsReader {
    /// The most names in `appKeys`. Each names a secret with which an app's server signs assertions
    /// that log its users in.
    private static let keysMaximum = 8

    static func read(_ section: inout ObjectReader, into settings: inout NodeSettings) {
        readKeys(&section, into: &settings)
        settings.gateway.isRegistrationOpen = section.flagIfAny("openRegistration") ?? false
        settings.gateway.hasDirectory = section.flagIfAny("directory") ?? false
        // The users of an app, such as a shop's customers, are strangers to each other.
        settings.gateway.reach =
            section.choiceIfAny("reach") ?? (settings.appKeys.isEmpty ? .everybody : .sharedChat)
        if section.flagIfAny("strict") == false {
            section.refuse(
                "strict",
                expected: "removed: accounts are always strict, and that cannot be turned off")
        }
    }

    private static func readKeys(_ section: inout ObjectReader, into settings: inout NodeSettings) {
        guard let list = section.listIfAny("appKeys") else { return }
        for case .text(let name) in list.elements.map(\.content)
        where ObjectReader.isPlain(name) && !settings.appKeys.contains(name) {
            settings.appKeys.append(name)
        }
        // The loop has skipped every name that is invalid or repeated.
        guard settings.appKeys.count < list.elements.count || list.elements.count > keysMaximum
        else { return }
        section.report(
            list.line,
            "\"appKeys\" in \"accounts\" must list up to \(keysMaximum) different names, each 1 to"
                + " 64 of a-z, 0-9 and \"-\"")
    }
}
