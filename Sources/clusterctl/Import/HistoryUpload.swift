import AdminWire
import Base
import ChatExports
import ChatTypes
import Credentials
import SystemIO

/// One run of an import: its server key, and what its steps share.
///
/// It keeps nothing between runs. Each step asks the cluster what is there and adds the rest, so an
/// interrupted import and a newer export are the same case.
final class HistoryUpload {
    private static let bot = "rookery-import"

    let history: OldHistory
    let limits: ImportLimits
    /// As in `HistoryCheck`.
    let refusedFiles: [String: String]
    let progress: ImportProgress
    var calls: UserCalls
    var accounts: NewAccounts
    var tally: Tally
    /// Rookery's ids, by external id.
    var users: [String: String] = [:]

    init(
        _ history: OldHistory, _ options: GlobalOptions, _ check: HistoryCheck,
        _ progress: ImportProgress
    ) throws(ControlFailure) {
        (self.history, self.progress) = (history, progress)
        (limits, refusedFiles) = (check.limits, check.refusedFiles)
        let endpoints = try options.endpoints()
        let token = ServerKeyToken(secret: Bytes(SystemRandom.bytes(ServerKeyToken.secretBytes)))
        calls = try UserCalls(endpoints, token: token.text.text ?? "", timeout: options.timeout)
        (accounts, tally) = (NewAccounts(endpoints), history.tally)
        // An import that was killed has left its key behind, and a bot can have only a few.
        if try accounts.ask(AdminRoutes.keys()).keys.contains(where: { $0.name == Self.bot }) {
            try revokeKeys()
        }
        let creation = KeyCreation(
            name: Self.bot, hash: token.hash, rights: [.read, .write, .members, .users, .import])
        _ = try accounts.ask(AdminRoutes.createKey(creation))
    }

    func run(_ console: inout some Console) throws(ControlFailure) -> [ImportSummary.Link] {
        var people = PeopleUpload(self)
        try people.create(&console)
        for chat in history.chats {
            do throws(ControlFailure) {
                try ChatUpload(chat: chat, upload: self).run()
            } catch {
                throw error.prefixed(
                    "stopped in \(chat.title ?? chat.external); the next run goes on there")
            }
        }
        return try people.finish()
    }

    func revokeKey(_ console: inout some Console) {
        do throws(ControlFailure) {
            try revokeKeys()
        } catch {
            console.writeError("run \"clusterctl key revoke \(Self.bot)\": \(error.message)")
        }
    }

    func entry(_ number: Int, of chat: OldChat) throws(ControlFailure) -> OldEntry {
        let messages = tally[.messages]
        progress.show(
            "imported \((messages.stored + messages.present).groupedDigits) of"
                + " \(messages.read.groupedDigits) messages")
        do throws(ExportFailure) {
            return try history.entry(number, of: chat)
        } catch { throw ControlFailure(error) }
    }

    private func revokeKeys() throws(ControlFailure) {
        _ = try accounts.ask(AdminRoutes.revokeKeys(KeyRevocation(name: Self.bot, key: nil)))
    }
}
