internal import Base
internal import ChatTypes
internal import MembershipWire

// The directory, in which users search for others by name. A search reads the accounts that
// `NameIndex` suggests, and all that it does not cover yet. An `index` or a `place` is a position
// in `users`. A group `isDivided` if other membership groups have some of the partitions.
extension MembershipMachine {
    /// The most work of one query, in the steps that `NameWords` counts. It takes about a
    /// millisecond, so that other requests do not wait long.
    private static let directoryStepsMaximum = 16_384
    /// The most work for matching the viewer's contacts. It is enough for a thousand ordinary names
    /// that all match. A contact beyond this limit is still found later, among the other accounts.
    private static let contactStepsMaximum = 4 * directoryStepsMaximum
    /// The steps that are charged for checking whether the viewer may see a matching account.
    private static let listingSteps = 32

    /// Adds some more accounts to `nameIndex`. Only searches call this, so the index costs nothing
    /// when a node starts, or in a cluster without a directory.
    mutating func extendNameIndex() {
        nameIndex.extend(over: users, stepsMaximum: Self.directoryStepsMaximum)
    }

    mutating func setDisplayName(_ name: String, of index: Int) {
        guard !name.utf8.elementsEqual(users[index].displayName.utf8) else { return }
        users[index].displayName = name
        nameIndex.update(index, in: users)
    }

    /// One page of a search. The account with exactly this name comes first. Then each membership
    /// group is read in turn.
    ///
    /// - Parameter position: 0 for the first page, and then the `next` of the previous page.
    func directory(_ text: String, from position: UInt64, for viewer: Viewer) -> MembershipAnswer {
        var matcher = NameWords(text)
        let name = AccountName(text)
        let exact = name.flatMap(index(named:))
        var found =
            position == 0 ? exact.flatMap { listed($0, for: viewer) }.map { [$0] } ?? [] : []
        var (place, steps) = (Int(clamping: position), 0)
        if isDivided {
            guard let reached = DirectoryPosition(position) else {
                // The first page looks only for the exact name. If that account is in another
                // group, the answer refers the caller there.
                if position == 0, let name, ownerElsewhere(of: UniqueKey(name)) != nil {
                    return answerElsewhere(UniqueKey(name))
                }
                return .directory(found, next: DirectoryPosition(startOf: 0).rawValue)
            }
            // If the group has split since the last page, the accounts have other indexes. So the
            // search reads the successor from its start.
            place = reached.end == partitions.upperBound ? Int(reached.place) : 0
        }
        let ranges = matcher.indexRanges
        // Below `narrowedEnd`, only the `candidates` can match: the index has ruled out the other
        // accounts.
        var (candidates, narrowedEnd) = (ArraySlice<Int>(), 0)
        while place < users.count, steps < Self.directoryStepsMaximum,
            found.count < MembershipBounds.directoryMatchesMaximum
        {
            if place >= narrowedEnd,
                let next = nameIndex.candidates(for: ranges, from: place, steps: &steps)
            {
                (candidates, narrowedEnd) = (next.places[...], next.end)
            }
            if place < narrowedEnd {
                place = candidates.popFirst() ?? narrowedEnd
                guard place < narrowedEnd else { continue }
            }
            if place != exact, let profile = match(place, &matcher, for: viewer, steps: &steps) {
                found.append(profile)
            }
            place += 1
        }
        return .directory(found, next: nextPosition(place))
    }

    /// The user's friends, and the partners of the user's direct chats. It leaves out partners whom
    /// the user has blocked, and those whose chat request is not accepted.
    func contacts(of index: Int) -> [UserID] {
        let friends = users[index].friends
        let isFriend = { (user: UserID) in friends.relations[user] == .friend }
        var found = Array(
            friends.relations.keys.filter(isFriend).prefix(MembershipBounds.peopleMaximum))
        for partner in partners(of: index).sorted()
        where found.count < MembershipBounds.peopleMaximum {
            guard !isFriend(partner), !friends.hasBlocked(partner),
                let chat = directChat(of: index, with: partner),
                users[index].settings[chat]?.request == nil
            else { continue }
            found.append(partner)
        }
        return found
    }

    func directoryMatches(_ text: String, among wanted: [UserID], for viewer: Viewer) -> [UserID] {
        var (matcher, steps) = (NameWords(text), 0)
        return wanted.prefix(MembershipBounds.peopleMaximum).filter { user in
            guard steps < Self.contactStepsMaximum, let index = index(of: user) else {
                return false
            }
            return match(index, &matcher, for: viewer, steps: &steps) != nil
        }
    }

    private func match(
        _ index: Int, _ matcher: inout NameWords, for viewer: Viewer, steps: inout Int
    ) -> Profile? {
        let (name, displayName) = (users[index].name, users[index].displayName)
        guard matcher.matches(name: name, displayName: displayName, steps: &steps) else {
            return nil
        }
        steps += Self.listingSteps
        return listed(index, for: viewer)
    }

    private func nextPosition(_ place: Int) -> UInt64? {
        guard isDivided else { return place < users.count ? UInt64(place) : nil }
        if place < users.count { return DirectoryPosition(place, in: partitions).rawValue }
        let next = partitions.upperBound
        return next < Limits.partitionsCount ? DirectoryPosition(startOf: next).rawValue : nil
    }

    /// The profile that the directory shows to the viewer; nil if it hides the account.
    private func listed(_ index: Int, for viewer: Viewer) -> Profile? {
        guard isInDirectory(index, for: viewer.user), finds(user(at: index), viewer) else {
            return nil
        }
        return profile(of: user(at: index)).flatMap { shown($0, to: viewer) }
    }

    func isInDirectory(_ index: Int, for viewer: UserID) -> Bool {
        !users[index].isDeleted && !users[index].isDisabled
            && users[index].privacy.choices.isInDirectory
            && !users[index].friends.hasBlocked(viewer)
    }
}
