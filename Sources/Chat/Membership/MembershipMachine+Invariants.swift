internal import Base
internal import ChatTypes
internal import MembershipWire

// Rules that hold between two commands:
//
// - Each account is found by its id and its name, each chat by its id, and a direct chat by its
//   pair of users. From format 3 on, each push token leads to the one device that has it.
// - Each outside identity (an id at an app or an identity provider) and each confirmed address
//   leads to the one account that has it.
// - `NameIndex` has exactly the present names of the accounts that it has indexed so far.
// - The log-ins of a device have different numbers (generations), all below the one that its next
//   log-in will get.
// - A group chat has at most one owner, and a direct chat has two members.
// - A deleted chat has no members and no external id.
// - Only a deleted account has an unfinished deletion.
// - No member is banned, and no admin or owner is silenced.
// - The list and the count of pending changes agree with the outboxes of the chats.
// - Queued cross-partition commands are in the order of their numbers.
// - A group with all partitions has no pointers to owners of names in other groups, and no queued
//   commands. There, a user's chat list has exactly the chats in which the user is a member, and
//   both users of a pair see the same relation.
//
// A group `isDivided` if other membership groups have some of the partitions. It `holds` the ids
// that lie in its own partitions.
extension MembershipMachine {
    /// Stops the process if one of the rules above is broken. Slow; for simulations and tests.
    public func checkInvariants() {
        // Consequences are the work that a command's caller must wait for. `apply` hands them over.
        invariant(consequences.isEmpty, "a command has left consequences behind")
        for place in 0..<users.count { checkAccount(at: place) }
        for place in chats.keptPlaces { checkChat(at: place) }
        invariant(areDeletionsValid, "an unfinished deletion has no deleted account")
        checkOutbox()
        crossPartitionQueue.checkInvariants()
        nameIndex.checkInvariants(over: users)
        if !isDivided { checkUndividedState() }
    }

    private func checkAccount(at place: Int) {
        let (id, account) = (user(at: place), users[place])
        invariant(index(of: id) == place && holds(id), "\(id) is not found by its id")
        if let name = AccountName(account.name) {
            invariant(index(named: name) == place, "\(id) is not found by its name")
        }
        account.checkInvariants(as: id, devicesCreated: devicesCreated)
        forEachKey(of: place) { key, _ in
            guard key.kind == .externalUser || key.kind == .address else { return }
            invariant(owner(of: key) == id.rawValue, "a key of kind \(key.kind) misses \(id)")
        }
        for (number, device) in account.devices.all.enumerated() {
            // `isUpgraded` says that the state follows the rules of format 3.
            guard restores.isUpgraded, let identity = device.push?.identity else { continue }
            let found = owner(of: identity)
            invariant(
                found?.index == place && found?.place == number,
                "the push token of \(device.id) does not lead to that device")
        }
    }

    private func checkChat(at place: Int) {
        let record = chats[place]
        let (id, members) = (record.chat, record.members)
        invariant(index(of: id) == place && holds(id), "\(id) is not found by its id")
        invariant(members.map(\.user).isAscending, "the members of \(id) are not in order")
        if record.kind == .direct {
            invariant(members.count == 2, "the direct chat \(id) has \(members.count) members")
            invariant(index(of: DirectPair(record)) == place, "\(id) is not found by its pair")
        } else {
            let ownersCount = members.count { $0.role == .owner }
            invariant(ownersCount <= 1, "\(id) has \(ownersCount) owners")
        }
        invariant(
            !record.isDeleted || members.isEmpty && apps.externalChats[id].isEmpty,
            "the deleted chat \(id) has members or an external id")
        record.checkInvariantsOfMembers()
    }

    private func checkOutbox() {
        let pending = chats.keptPlaces.filter { !chats[$0].pending.isEmpty }
        let ids = pending.map { chats[$0].chat }
        invariant(chatsInOutbox == ids, "the outbox lists \(chatsInOutbox) instead of \(ids)")
        let count = pending.reduce(0) { $0 + chats[$1].pending.count }
        invariant(outboxCount == count, "the outbox counts \(outboxCount) of \(count) changes")
    }

    /// Checks what holds only in a group with all partitions. With several groups, chat lists and
    /// relations can be behind while cross-partition commands are on their way.
    private func checkUndividedState() {
        invariant(
            pointers.rows.isEmpty && crossPartitionQueue.count == 0,
            "an undivided group has pointers or queued commands")
        var lists = [[ChatID]](repeating: [], count: users.count)
        for place in chats.keptPlaces {
            for member in chats[place].members {
                guard let index = index(of: member.user) else {
                    unreachable("\(member.user) in \(chats[place].chat) has no account")
                }
                lists[index].append(chats[place].chat)
            }
        }
        for (place, list) in lists.enumerated() {
            let id = user(at: place)
            invariant(
                users[place].chats == list, "\(id) lists \(users[place].chats) and is in \(list)")
            for (other, relation) in users[place].friends.relations {
                let seen = index(of: other).flatMap { users[$0].friends.relations[id] }
                invariant(seen == relation.mirrored, "\(id) and \(other) disagree on \(relation)")
            }
        }
    }
}
