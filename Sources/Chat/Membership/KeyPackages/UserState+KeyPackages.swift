internal import Base
internal import ChatTypes
internal import MembershipWire

// Stores and gives out the MLS key packages of a user's devices. Another user, the claimant, asks
// for them to add these devices to an end-to-end encrypted chat.
extension UserState {
    func canGiveKeyPackage(of device: DeviceID, in suite: UInt16?, at now: WallTime) -> Bool {
        self.keyPackages?.canGive(of: device, in: suite, at: now) == true
    }

    mutating func storeKeyPackages(
        _ oneTime: [Bytes], lastResort: Bytes?, _ label: KeyPackageLabel, by logIn: LogInID,
        at now: WallTime
    ) -> MembershipReply {
        let device = logIn.device
        var all = self.keyPackages ?? UserKeyPackages()
        guard !oneTime.isEmpty || lastResort != nil else {
            return .keyPackagesLeft(all.count(of: device, in: label.suite, at: now))
        }
        let wasEmpty = !all.hasPackages(of: device)
        if let refusal = all.store(oneTime, lastResort: lastResort, label, on: device, at: now) {
            return .refused(refusal)
        }
        self.keyPackages = all
        // Record whether this log-in has stored all of the device's packages. If so, they stay when
        // another log-in of the device ends.
        if let place = devices.index(of: device) {
            devices.update(place) {
                let isAlone = wasEmpty || $0.logIns?.packagesGeneration == logIn.generation
                $0.logIns?.packagesGeneration = isAlone ? logIn.generation : nil
            }
        }
        return .keyPackagesLeft(all.count(of: device, in: label.suite, at: now))
    }

    /// How the claimant, who is a member of `chats`, is related to this user. Nil if the claimant
    /// may not have this user's packages.
    ///
    /// - Parameter needsConsent: whether the user's privacy settings can refuse a stranger.
    func standing(
        of claim: KeyPackageClaim, in chats: [ChatID], needsConsent: Bool, at now: WallTime
    ) -> ClaimantStanding? {
        let claimant = claim.claimant.user
        guard !self.friends.hasBlocked(claimant) else { return nil }
        let shared = chats.lazy.filter(isListed)
        if claim.claimant.needsSharedChat, shared.isEmpty { return nil }
        let isFriend = self.friends.relations[claimant] == .friend
        // A shared chat makes the claimant a contact, unless it is still a chat request.
        if isFriend || shared.contains(where: { self.settings[$0]?.request == nil }) {
            return .contact
        }
        guard needsConsent else { return .stranger }
        let hasDeclined = self.privacy.hasDeclined(claimant, at: now)
        return self.privacy.choices.reach == .everybody && !hasDeclined ? .stranger : nil
    }

    /// One package for each of the user's unexpired devices, except the device that asks.
    mutating func giveKeyPackages(
        of user: UserID, for claim: KeyPackageClaim, as standing: ClaimantStanding, at now: WallTime
    ) -> [GivenKeyPackage] {
        let living = devices.all.filter { $0.id != claim.device && !$0.isExpired(at: now) }
        return self.keyPackages?.give(
            of: (user, living.map(\.id)), for: claim, as: standing, at: now) ?? []
    }
}
