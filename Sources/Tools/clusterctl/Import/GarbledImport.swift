import ChatExports

/// Finds out whether an earlier release has imported this export of another messenger with garbled
/// texts.
///
/// A zip file may need `--encoding` for the names of its files, although their contents are UTF-8.
/// Earlier releases applied the option to the contents too, which garbled them. Some ids are made
/// from texts, so they came out differently. An import that read the export correctly would not
/// recognize them, and would store everything again.
enum GarbledImport {
    /// Returns `history`, or its garbled version if the cluster has chats from a garbled import.
    static func reading(
        of history: OldHistory, for cluster: ImportCluster, _ console: inout some Console
    ) throws(ControlFailure) -> OldHistory {
        guard let garbled = history.garbledReading() else { return history }
        var correctKeys: Set<UInt64> = []
        for chat in history.chats { correctKeys.formUnion(try keys(of: chat, in: history)) }
        let correctIDs = Set(history.chats.map(\.external) + history.people.map(\.external))
        for chat in garbled.chats {
            // A garbled import would have stored the chat under this external id, or as a chat of a
            // person whose external id is garbled. Search both for the ids of garbled messages.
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

    /// The hashes of the ids of the chat's messages.
    private static func keys(of chat: OldChat, in history: OldHistory) throws(ControlFailure)
        -> Set<UInt64>
    {
        Set(try history.messages(of: chat).map(\.key))
    }
}
