internal import Base
internal import ChatTypes
internal import MembershipWire

// Finds people by their names. It reads the candidates of `NameIndex`, and all accounts that the
// index does not cover yet.
extension MembershipMachine {
    /// The work of one query. It is about a millisecond, so that other requests do not wait.
    private static let directoryStepsMaximum = 16_384
    /// Enough for a thousand usual names that all match. A contact whom it does not reach is still
    /// found among the other accounts.
    private static let contactStepsMaximum = 4 * directoryStepsMaximum
    /// What it counts to see whether the viewer may find an account that matches.
    private static let listingSteps = 32

    /// Only searches build the index, so neither a start nor a cluster without a directory pays.
    mutating func extendNameIndex() {
        nameIndex.extend(over: users, stepsMaximum: Self.directoryStepsMaximum)
    }

    mutating func setDisplayName(_ name: String, of index: Int) {
        guard !name.utf8.elementsEqual(users[index].displayName.utf8) else { return }
        users[index].displayName = name
        nameIndex.update(index, in: users)
    }

    /// The account with exactly this name comes first. Then each group is read in turn.
    func directory(_ text: String, from position: UInt64, for viewer: Viewer) -> MembershipAnswer {
        var matcher = NameWords(text)
        let name = AccountName(text)
        let exact = name.flatMap(index(named:))
        var found =
            position == 0 ? exact.flatMap { listed($0, for: viewer) }.map { [$0] } ?? [] : []
        var (place, steps) = (Int(clamping: position), 0)
        if isDivided {
            guard let reached = DirectoryPosition(position) else {
                if position == 0, let name, ownerElsewhere(of: UniqueKey(name)) != nil {
                    return answerElsewhere(UniqueKey(name))
                }
                return .directory(found, next: DirectoryPosition(startOf: 0).rawValue)
            }
            // After a split the places are others, so the search reads the successor anew.
            place = reached.end == partitions.upperBound ? Int(reached.place) : 0
        }
        let ranges = matcher.indexRanges
        // The index has ruled out all other accounts before `narrowedEnd`.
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

    /// Leaves out the users whom she has blocked, and those whose request she has not accepted.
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

    private func listed(_ index: Int, for viewer: Viewer) -> Profile? {
        guard !users[index].isDeleted, !users[index].isDisabled,
            users[index].privacy.choices.isInDirectory,
            !users[index].friends.hasBlocked(viewer.user), finds(user(at: index), viewer)
        else { return nil }
        return profile(of: user(at: index)).flatMap { shown($0, to: viewer) }
    }
}
