import ChatExports

/// Finds out whether an earlier release has imported this export with garbled texts.
///
/// Those releases applied `--encoding` also to UTF-8 in a zip file whose names need the option. Ids
/// that are made from text came out differently, so the correct reading would store all again.
enum GarbledImport {
    /// Returns the reading of the export that continues what the cluster has.
    static func reading(
        of history: OldHistory, for cluster: ImportCluster, _ console: inout some Console
    ) throws(ControlFailure) -> OldHistory {
        guard let garbled = history.garbledReading() else { return history }
        var correctKeys: Set<UInt64> = []
        for chat in history.chats { correctKeys.formUnion(try keys(of: chat, in: history)) }
        let correctIDs = Set(history.chats.map(\.external) + history.people.map(\.external))
        for chat in garbled.chats {
            let (users, named) = (try cluster.users(of: chat), try cluster.chat(chat.external))
            var ids = Set([named].compactMap { $0 })
            for (external, user) in users where !correctIDs.contains(external) {
                ids.formUnion(try cluster.chats(of: user).map(\.id))
            }
            let garbledKeys = try keys(of: chat, in: garbled).subtracting(correctKeys)
            for id in ids.sorted() {
                guard var stored = try cluster.open(id, for: users.values.sorted()) else {
                    continue
                }
                try stored.catchUp(cluster)
                let hasGarbledID = id == named && !correctIDs.contains(chat.external)
                guard hasGarbledID || !garbledKeys.isDisjoint(with: stored.seqs.keys) else {
                    continue
                }
                console.writeError(
                    "an earlier import has garbled the texts of chat \(id) by applying --encoding"
                        + " to UTF-8. This import does the same, so that nothing is stored twice."
                        + " For correct texts, delete that chat and import again")
                return garbled
            }
        }
        return history
    }

    private static func keys(of chat: OldChat, in history: OldHistory) throws(ControlFailure)
        -> Set<UInt64>
    {
        Set(try history.messages(of: chat).map(\.key))
    }
}
