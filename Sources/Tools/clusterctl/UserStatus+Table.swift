import AdminWire
import Base

extension UserStatus {
    var table: Table {
        .facts(
            [
                ("user", "\(user)"), ("name", name), ("display name", displayName),
                ("chats", String(chats)), ("home", "\(home)"),
                (
                    "devices",
                    devices.isEmpty
                        ? Table.nothing : devices.map { "\($0)" }.joined(separator: " ")
                ),
            ] + appFacts + (access?.facts ?? []) + (isDisabled ? [("state", "disabled")] : []))
    }

    /// What an app has stored for the account: its own id for the user, and its custom data.
    private var appFacts: [(String, String)] {
        [("external", external), ("data", data?.text)].compactMap { name, value in
            value.map { (name, $0) }
        }
    }
}

extension AccessSummary {
    fileprivate var facts: [(String, String)] {
        // `standing` says how far the address is known to belong to the user.
        let address = recoveryEmail.map { "\($0) (\((standing ?? .entered).rawValue))" }
        var facts = [("recovery", address ?? Table.nothing)]
        if let nextEmail { facts.append(("next address", nextEmail)) }
        facts.append(("password", hasPassword ? "yes" : "no"))
        facts.append(("totp", recoveryCodesCount.map { "on, recovery codes left: \($0)" } ?? "off"))
        return facts
    }
}
