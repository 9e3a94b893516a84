internal import Base
internal import ChatTypes
internal import MembershipWire

// Who may store and claim key packages, and when they end.
extension MembershipMachine {
    mutating func carryOut(_ command: KeyPackageCommand) -> MembershipReply {
        version = MembershipSnapshot.accountsVersion
        switch command {
        case .store(let user, let logIn, let oneTime, let lastResort):
            // The log-in may have ended since a node checked its token.
            guard let index = living(user), users[index].devices.accepts(logIn) else {
                return .refused(.tokenRevoked)
            }
            return store(oneTime, lastResort: lastResort, by: logIn, of: index)
        case .claim(let claim):
            guard claim.users.count <= KeyPackageBounds.usersMaximum else {
                return .refused(.invalidField("users"))
            }
            let owners = Set(claim.users).sorted().compactMap(living)
            return .keyPackages(owners.flatMap { giveKeyPackages(of: $0, for: claim) })
        }
    }

    private mutating func store(
        _ oneTime: [Bytes], lastResort: Bytes?, by logIn: LogInID, of index: Int
    ) -> MembershipReply {
        let device = logIn.device
        let sizes = 1...KeyPackageBounds.bytesMaximum
        guard oneTime.count <= KeyPackageBounds.oneTimeMaximum,
            oneTime.allSatisfy({ sizes.contains($0.count) })
        else { return .refused(.invalidField("packages")) }
        var all = users[index].keyPackages ?? UserKeyPackages()
        var stock = all[device] ?? KeyPackageStock(of: device)
        guard !oneTime.isEmpty || lastResort != nil else { return .keyPackagesLeft(stock.count) }
        let wasEmpty = stock.count == KeyPackageStock(of: device).count
        stock.add(oneTime, lastResort: lastResort)
        if let lastResort, !sizes.contains(lastResort.count) || stock.knows(lastResort) {
            return .refused(.invalidField("last_resort"))
        }
        all.store(stock)
        users[index].keyPackages = all
        if let place = users[index].devices.index(of: device) {
            users[index].devices.update(place) {
                let isAlone = wasEmpty || $0.logIns?.packagesGeneration == logIn.generation
                $0.logIns?.packagesGeneration = isAlone ? logIn.generation : nil
            }
        }
        return .keyPackagesLeft(stock.count)
    }

    // MARK: Claims

    /// A claimant who may not have the packages gets none, and so cannot tell a block from an empty
    /// stock.
    private mutating func giveKeyPackages(of index: Int, for claim: KeyPackageClaim)
        -> [GivenKeyPackage]
    {
        guard var all = users[index].keyPackages, let standing = standing(of: claim, with: index)
        else { return [] }
        let devices = users[index].devices.all.filter {
            $0.id != claim.device && !$0.isExpired(at: applied.time)
        }
        let given = all.give(
            of: (user(at: index), devices.map(\.id)), to: claim.claimant.user, as: standing,
            at: applied.time)
        users[index].keyPackages = all
        return given
    }

    /// Nil if the claimant may not reach the user.
    private func standing(of claim: KeyPackageClaim, with index: Int) -> ClaimantStanding? {
        let (claimant, owner) = (claim.claimant.user, users[index])
        guard claimant != user(at: index) else { return .contact }
        guard !owner.friends.hasBlocked(claimant) else { return nil }
        let chats = self.index(of: claimant).map { users[$0].chats } ?? claim.claimant.chats ?? []
        let shared = chats.lazy.filter(owner.isListed)
        if claim.claimant.needsSharedChat, shared.isEmpty { return nil }
        let isFriend = owner.friends.relations[claimant] == .friend
        if isFriend || shared.contains(where: { owner.settings[$0]?.request == nil }) {
            return .contact
        }
        guard claim.needsConsent, needsConsent(index, from: claimant) else { return .stranger }
        let hasDeclined = owner.privacy.hasDeclined(claimant, at: applied.time)
        return owner.privacy.choices.reach == .everybody && !hasDeclined ? .stranger : nil
    }

    // MARK: Their end

    mutating func dropKeyPackagesOfRemovedDevices(of index: Int) {
        guard var all = users[index].keyPackages else { return }
        all.stocks.removeAll { users[index].devices.index(of: $0.device) == nil }
        users[index].keyPackages = all.stocks.isEmpty ? nil : all
    }

    /// A thief of the device's token may have stored them.
    mutating func dropKeyPackages(on device: DeviceID, of index: Int) {
        guard var stock = users[index].keyPackages?[device] else { return }
        stock.dropAll()
        users[index].keyPackages?.store(stock)
    }

    /// A lost timeline may have given them out.
    mutating func dropOneTimeKeyPackages() {
        for index in 0..<users.count {
            guard var all = users[index].keyPackages else { continue }
            for place in all.stocks.indices { all.stocks[place].dropOneTime() }
            users[index].keyPackages = all
        }
    }
}
