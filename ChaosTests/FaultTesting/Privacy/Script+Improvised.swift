import Base

/// Random acts, with and without the right to them. They combine rules as no written script does.
extension Script {
    private static let actsCount = 70
    private static let filesCount = 2

    static func improvised(_ random: inout SeededRandom) -> Script {
        var steps: [Step] = [
            .anna(.createGroup([.ben, .cleo], random.choice(of: Act.Past.allCases))),
            .anna(.finishUpload(file: 0)), .ben(.finishUpload(file: 1)), .dan(.turnOnPush),
            .ben(.open(.anna)), .cleo(.connect), .ben(.connect),
        ]
        var authors: [Role] = []
        for _ in 0..<actsCount {
            let user = random.choice(of: Role.allCases)
            let other = random.choice(of: Role.allCases.filter { $0 != user })
            let talk = random.chance(0.6) ? Talk.group : .between(user, other)
            let step: Step
            switch random.below(10) {
            case 0..<2: step = Step(user: user, act: relation(to: other, in: talk, &random))
            case 2: step = moderation(of: random.choice(of: [.ben, .cleo, .dan]), &random)
            case 3..<6: step = writing(by: user, to: other, in: talk, &authors, &random)
            case 6: step = Step(user: user, act: sign(in: talk, &random))
            default: step = Step(user: user, act: look(at: other, in: talk, &random))
            }
            steps.append(step)
        }
        return Script("improvised", steps)
    }

    private static func relation(to other: Role, in talk: Talk, _ random: inout SeededRandom) -> Act
    {
        let (reach, audience) = (
            random.choice(of: Act.Reach.allCases), random.choice(of: Act.Audience.allCases)
        )
        return random.choice(of: [
            .open(other), .open(other), .open(other), .befriend(other), .befriend(other),
            .unfriend(other), .block(other), .block(other), .unblock(other), .accept(talk),
            .decline(talk), .declineAll(other), .chooseReach(reach), .choosePresence(audience),
            .setStatus,
        ])
    }

    private static func moderation(of user: Role, _ random: inout SeededRandom) -> Step {
        let admin = random.choice(of: [Role.anna, .ben])
        return random.choice(of: [
            .anna(.add(user)), .anna(.add(user)), .anna(.add(.dan)), .anna(.promote(.ben)),
            .anna(.demote(user)), .anna(.remove(user)), .anna(.ban(user)),
            Step(user: user, act: .leave), Step(user: admin, act: .invite),
            Step(user: user, act: .join(invitedBy: admin)),
        ])
    }

    /// - Parameter authors: the author of each message so far.
    private static func writing(
        by user: Role, to other: Role, in talk: Talk, _ authors: inout [Role],
        _ random: inout SeededRandom
    ) -> Step {
        let mentions = random.chance(0.5) ? [other] : []
        let files = random.chance(0.25) ? [random.below(filesCount)] : []
        guard !authors.isEmpty, random.chance(0.55) else {
            authors.append(user)
            let post = Act.post(authors.count - 1, talk, mentions: mentions, files: files)
            return Step(user: user, act: post)
        }
        let message = random.choice(of: Array(authors.indices.suffix(4)))
        let edit = Act.edit(
            message, mentions: random.chance(0.5) ? mentions : nil,
            files: random.chance(0.5) ? files : nil)
        return random.choice(of: [
            Step(user: authors[message], act: edit), Step(user: authors[message], act: edit),
            Step(user: authors[message], act: .delete(message)),
            Step(user: user, act: random.choice(of: [.react(message), .report(message)])),
        ])
    }

    private static func sign(in talk: Talk, _ random: inout SeededRandom) -> Act {
        random.choice(of: [
            .connect, .suspend, .watch, .type(talk), .signal(talk), .markRead(talk),
            .markRead(talk), .markDelivered(talk), .clear(talk),
        ])
    }

    private static func look(at other: Role, in talk: Talk, _ random: inout SeededRandom) -> Act {
        guard random.chance(0.85) else { return .download(file: random.below(filesCount)) }
        return .look(
            random.choice(of: [
                .page(talk), .page(talk), .row(talk), .receipts(talk), .list, .list, .search,
                .friends, .profile(other), .export,
            ]))
    }
}
