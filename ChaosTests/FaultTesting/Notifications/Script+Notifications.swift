import Base

/// The scripts of a plan with `push`. `NotificationsAreRight` judges them.
extension Script {
    /// Long enough for a notification that meets no fault.
    private static let pauseForRinging = Step.pause(3_500)
    /// Also long enough for the removal of a dead token, even between distant regions.
    private static let pauseForRemoval: Step = .pause(6_000)
    private static let improvisedActsCount = 30

    /// The three written scripts alternate with improvised ones.
    static func notifying(_ number: Int, _ random: inout SeededRandom) -> Script {
        switch number % 4 {
        case 0: absence(&random)
        case 1: endingTokens(&random)
        case 2: improvisedDevices(&random)
        default: strangers(&random)
        }
    }

    /// Ben has an idle socket and a device at each receiver. One of Cleo's devices fails for ever,
    /// and Dan is present.
    static func absence(_ random: inout SeededRandom) -> Script {
        let (withBen, withCleo) = (Talk.between(.anna, .ben), Talk.between(.anna, .cleo))
        let receivers = random.shuffled(Receiver.allCases)
        let bens = receivers.enumerated().map { Step.ben(.setPush(PushToken($0, at: $1))).on($0) }
        return Script(
            "absence", bens,
            [
                .cleo(.setPush(PushToken(5, at: receivers[0], .failing))),
                .cleo(.setPush(PushToken(6, at: receivers[1], .flaky))).on(1),
                .dan(.setPush(PushToken(7, at: receivers[2]))).on(1),
                .anna(.createGroup([.ben, .cleo, .dan], .all)), .anna(.open(.ben)),
                .ben(.accept(.group)), .cleo(.accept(.group)), .ben(.accept(withBen)),
                .cleo(.open(.anna)), .cleo(.mute(withCleo)), .ben(.connect), .dan(.comeToFront),
                .anna(.post(0, .group)), .anna(.post(1, withBen)), .anna(.post(2, withCleo)),
                pauseForRinging, .ben(.markRead(withBen)).on(1),
                .cleo(.setPush(PushToken(8, at: receivers[3], .busy))).on(2),
                .anna(.post(3, .group)), pauseForRinging,
            ])
    }

    /// Ben's devices lose their push tokens in each possible way. One device only refreshes its
    /// log-in, and must keep its token. The messages that follow are the first of their chats, so
    /// no notification for them was already under way.
    static func endingTokens(_ random: inout SeededRandom) -> Script {
        // A node removes a token only after the hook has answered 410 for it again, which takes
        // longer than with a push service.
        let services = Receiver.allCases.filter { $0 != .hook }
        var tokens = (0..<5).map { PushToken($0, at: random.choice(of: Receiver.allCases)) }
        tokens.append(PushToken(5, at: random.choice(of: services), .dead))
        tokens.append(PushToken(6, at: .hook, .dead))
        let other = random.chance(0.5) ? PushToken(7, at: random.choice(of: services)) : nil
        return Script(
            "ending tokens", tokens.enumerated().map { Step.ben(.setPush($1)).on($0) },
            [
                .ben(.open(.anna)), .anna(.post(0, .between(.anna, .ben))), pauseForRemoval,
                .cleo(.setPush(tokens[0])), .ben(.logOut).on(1), .ben(.refresh).on(2),
                .ben(.refresh).on(2), .ben(.reuseRefresh).on(2), .ben(.setPush(other)).on(3),
                .ben(.refresh).on(4), .dan(.createGroup([.ben, .cleo], .all)),
                .dan(.post(1, .group)), .anna(.post(2, .between(.anna, .ben))),
            ])
    }

    /// Strangers add Ben to a group and ask him for friendships, one of them twice. Cleo's service
    /// fails at one message.
    static func strangers(_ random: inout SeededRandom) -> Script {
        let services = Receiver.allCases.filter { $0 != .hook }
        let withCleo = Talk.between(.anna, .cleo)
        return Script(
            "strangers",
            [
                .ben(.setPush(PushToken(0, at: random.choice(of: services)))),
                .ben(.setPush(PushToken(1, at: .hook))).on(1),
                .cleo(.setPush(PushToken(2, at: random.choice(of: services), .picky))),
                .cleo(.open(.anna)), .anna(.post(0, withCleo)), .anna(.createGroup([.ben], .all)),
                .cleo(.befriend(.ben)), .dan(.befriend(.ben)), pauseForRinging,
                .anna(.post(1, .group)), .dan(.unfriend(.ben)), .dan(.befriend(.ben)),
                .anna(.post(2, withCleo)), pauseForRinging,
            ])
    }

    /// Three devices of each user share a few tokens, while all write and read.
    private static func improvisedDevices(_ random: inout SeededRandom) -> Script {
        let healths = PushToken.Health.allCases.filter { $0 != .picky }
        let tokens = (0..<8).map { number in
            let health = random.chance(0.7) ? .sound : random.choice(of: healths)
            return PushToken(number, at: random.choice(of: Receiver.allCases), health)
        }
        var steps: [Step] = [.anna(.createGroup([.ben, .cleo, .dan], .all))]
        steps += Role.allCases.dropFirst().map { Step(user: $0, act: .open(.anna)) }
        // For Dan, the group chat stays a chat request until he answers it.
        steps += [.ben(.accept(.group)), .cleo(.accept(.group))]
        steps += tokens.map { token in
            Step(user: Role.allCases[token.number % 4], act: .setPush(token)).on(token.number / 4)
        }
        for message in 0..<improvisedActsCount {
            let user = random.choice(of: Role.allCases)
            let other = user == .anna ? random.choice(of: [Role.ben, .cleo, .dan]) : .anna
            let talk = random.chance(0.5) ? Talk.group : .between(user, other)
            let rare: [Act] = [
                .markRead(talk), .markRead(talk), .mute(talk), .setPush(random.choice(of: tokens)),
                .setPush(random.choice(of: tokens)), .setPush(nil), .logOut, .connect, .connect,
                .comeToFront, .type(talk), .suspend,
            ]
            let act = random.chance(0.55) ? .post(message, talk) : random.choice(of: rare)
            steps.append(Step(user: user, act: act).on(act.usesSocket ? 0 : random.below(3)))
            if random.chance(0.2) { steps.append(.pause(random.within(1...2_000))) }
        }
        return Script("improvised devices", steps)
    }
}
