import Base

/// One script for each group of rules. Anna is mostly the user whose privacy is at stake.
extension Script {
    private static let direct = Talk.between(.anna, .ben)

    // MARK: Consent

    static func request(_ random: inout SeededRandom) -> Script {
        let consent: Act = random.choice(of: [.accept(direct), .post(2, direct)])
        return Script(
            "a request",
            [
                .ben(.connect), .ben(.open(.anna)), .ben(.post(1, direct)), .anna(.connect),
                .anna(.look(.list)), .anna(.markDelivered(direct)), .ben(.look(.receipts(direct))),
                .anna(.markRead(direct)), .ben(.watch), .pause(1_200), .anna(consent),
                .ben(.watch), .anna(.look(.list)), .pause(1_200),
                // Cleo has opened this chat herself, so `offline` may name her.
                .cleo(.open(.anna)), .anna(.post(3, .between(.anna, .cleo))),
            ])
    }

    static func choices(_ random: inout SeededRandom) -> Script {
        Script(
            "choices",
            [
                .anna(.choosePresence(random.choice(of: [.friends, .nobody]))), .ben(.open(.anna)),
                .ben(.connect), .ben(.post(1, direct)), .anna(.markRead(direct)),
                .ben(.look(.receipts(direct))), .anna(.post(2, direct)), .ben(.post(3, direct)),
                .anna(.connect), .ben(.watch), .cleo(.befriend(.anna)), .anna(.befriend(.cleo)),
                .cleo(.watch), .cleo(.look(.friends)), .pause(1_200),
            ],
            [
                .anna(.chooseReach(.friends)), .anna(.leaveDirectory), .dan(.look(.directory)),
                .dan(.open(.anna)), .dan(.createGroup([.ben], .all)), .dan(.add(.anna)),
                .cleo(.open(.anna)),
            ])
    }

    static func declinedChat(_ random: inout SeededRandom) -> Script {
        Script(
            "a declined chat",
            [
                .ben(.open(.anna)), .ben(.post(1, direct)),
                .anna(random.choice(of: [.decline(direct), .declineAll(.ben)])),
                .ben(.post(2, direct)), .ben(.open(.anna)), .ben(.post(3, direct)),
                .ben(.befriend(.anna)), .ben(.createGroup([.anna], .all)), .anna(.accept(direct)),
                .ben(.post(4, direct)),
            ], reading(direct, by: .anna))
    }

    static func declinedGroup(_ random: inout SeededRandom) -> Script {
        Script(
            "a declined group",
            [
                .ben(.createGroup([.anna, .cleo], .all)), .anna(.connect),
                .anna(random.choice(of: [.decline(.group), .declineAll(.ben)])),
                .cleo(.post(1, .group)), .ben(.add(.anna)), .ben(.open(.anna)),
                .ben(.befriend(.anna)),
            ], reading(.group, by: .anna))
    }

    // MARK: Blocks

    static let block = Script(
        "a block",
        [
            .cleo(.createGroup([.anna, .ben], .all)), .anna(.open(.ben)), .ben(.post(1, direct)),
            .anna(.setStatus), .ben(.watch), .cleo(.connect), .anna(.block(.ben)), .anna(.connect),
            .cleo(.post(2, .group)), .ben(.connect), .anna(.markRead(.group)),
            .anna(.markRead(direct)), .anna(.type(.group)), .anna(.type(direct)),
            .anna(.signal(.group)), .ben(.type(.group)), .ben(.signal(.group)),
        ],
        [
            .ben(.post(3, .group, mentions: [.anna])), .anna(.look(.list)), .ben(.post(4, direct)),
            .ben(.look(.profile(.anna))), .ben(.look(.list)), .ben(.look(.directory)),
            .ben(.look(.receipts(.group))), .ben(.look(.receipts(direct))), .ben(.watch),
            .anna(.post(5, .group)), .ben(.look(.search)), .pause(1_200),
        ])

    static let ringing = Script(
        "notifications",
        [
            .anna(.turnOnPush), .cleo(.turnOnPush), .cleo(.createGroup([.anna, .dan], .all)),
            .ben(.open(.anna)), .ben(.open(.cleo)), .anna(.block(.dan)),
            .dan(.post(1, .group, mentions: [.anna])), .ben(.post(2, direct)), .ben(.edit(2)),
            .ben(.post(3, .between(.ben, .cleo))), .ben(.delete(3)), .dan(.post(4, .group)),
        ])

    // MARK: Roles

    static func lostStanding(_ random: inout SeededRandom) -> Script {
        Script(
            "an admin loses his standing",
            [
                .anna(.createGroup([.ben], .all)), .anna(.post(1, .group)), .anna(.promote(.ben)),
                .ben(.invite), .cleo(.join(invitedBy: .ben)),
                .anna(random.choice(of: [.ban(.ben), .remove(.ben), .demote(.ben)])),
                .dan(.look(.invite(of: .ben))), .dan(.join(invitedBy: .ben)),
                .dan(.look(.page(.group))), .ben(.look(.page(.group))),
            ])
    }

    static func heir(_ random: inout SeededRandom) -> Script {
        Script(
            "a disabled heir",
            [
                .anna(.createGroup([.ben], .all)), .anna(.add(.cleo)), .ben(.post(1, .group)),
                .cleo(.post(2, .group)), .ben(.disable),
                .anna(random.choice(of: [.leave, .deleteAccount])), .cleo(.look(.members)),
            ])
    }

    static let deletedAccount = Script(
        "a deleted account",
        [
            .anna(.finishUpload(file: 1)), .anna(.setAvatar(file: 1)), .anna(.setStatus),
            .anna(.open(.ben)), .ben(.download(file: 1)), .anna(.deleteAccount),
            .ben(.post(1, direct)), .ben(.download(file: 1)), .ben(.look(.profile(.anna))),
            .ben(.look(.list)),
        ])

    // MARK: Edits, deletions and history

    static let newcomer = Script(
        "a newcomer",
        [
            .anna(.createGroup([.ben], .joined)), .anna(.finishUpload(file: 1)),
            .anna(.post(1, .group, files: [1])), .cleo(.turnOnPush), .anna(.add(.cleo)),
            .cleo(.connect), .ben(.connect), .anna(.edit(1, mentions: [.cleo], files: [1])),
            .cleo(.markDelivered(.group)), .anna(.look(.receipts(.group))),
        ], reading(.group, by: .cleo),
        [
            .cleo(.download(file: 1)), .cleo(.report(1)), .cleo(.look(.export)),
            .ben(.post(2, .group)), .anna(.remove(.ben)), .anna(.post(3, .group)), .anna(.edit(1)),
            .ben(.download(file: 1)), .ben(.look(.export)), .anna(.add(.ben)),
        ], reading(.group, by: .ben))

    static let amendments = Script(
        "edits and a deletion",
        [
            .anna(.open(.ben)), .anna(.finishUpload(file: 1)), .anna(.finishUpload(file: 2)),
            .anna(.post(1, direct, mentions: [.ben], files: [1])), .ben(.report(1)),
            .anna(.edit(1, files: [2])), .ben(.download(file: 1)), .ben(.download(file: 2)),
            .ben(.report(1)), .anna(.edit(1)), .anna(.look(.export)),
        ], reading(direct, by: .ben), [.anna(.react(1))], reading(direct, by: .ben),
        [.anna(.delete(1)), .ben(.download(file: 2)), .anna(.look(.export))],
        reading(direct, by: .ben),
        [
            .ben(.post(2, direct)), .anna(.post(3, direct)), .anna(.edit(3)), .ben(.report(3)),
            .ben(.look(.reports)),
        ])

    static let clearedChat = Script(
        "a cleared chat",
        [.anna(.open(.ben)), .anna(.post(1, direct, mentions: [.ben])), .ben(.clear(direct))],
        reading(direct, by: .ben),
        [.anna(.post(2, direct, mentions: [.ben])), .anna(.edit(2, mentions: []))],
        reading(direct, by: .ben),
        [.anna(.post(3, direct, mentions: [.ben])), .anna(.delete(3)), .ben(.look(.list))])

    static var resumedSession: Script {
        var script = Script(
            "a resumed session",
            [
                .anna(.open(.ben)), .anna(.connect), .ben(.connect), .ben(.suspend),
                .anna(.post(1, direct)), .anna(.post(2, direct)), .anna(.edit(2)), .anna(.edit(2)),
                .anna(.delete(1)), .pause(200), .ben(.connect), .pause(200),
            ])
        script.sharesNode = true
        return script
    }

    static let refusedFiles = Script(
        "refused calls with files",
        [
            .anna(.createGroup([.ben], .all)), .ben(.finishUpload(file: 1)),
            .ben(.setGroupAvatar(file: 1)), .cleo(.download(file: 1)), .ben(.open(.anna)),
            .anna(.block(.ben)), .ben(.post(1, direct, files: [1])), .anna(.download(file: 1)),
            .cleo(.setAvatar(file: 1)), .anna(.post(2, .group, files: [1])),
            .anna(.download(file: 1)),
        ])

    /// Shows something of each kind that `PrivacyHolds` counts.
    static let friends = Script(
        "friends",
        [
            .anna(.befriend(.ben)), .ben(.befriend(.anna)), .anna(.open(.ben)), .anna(.setStatus),
            .cleo(.turnOnPush), .anna(.createGroup([.ben, .cleo], .all)), .anna(.connect),
            // Ben has not connected yet, so the answer lists him as offline.
            .anna(.post(3, direct)), .ben(.watch), .anna(.finishUpload(file: 1)), .pause(1_200),
            .anna(.post(1, .group, mentions: [.ben], files: [1])), .anna(.type(.group)),
            .anna(.signal(direct)), .ben(.download(file: 1)), .ben(.look(.profile(.anna))),
        ], reading(.group, by: .ben),
        [
            .ben(.markRead(.group)), .anna(.look(.receipts(.group))), .ben(.look(.friends)),
            .ben(.report(1)), .ben(.look(.reports)), .anna(.look(.export)), .ben(.suspend),
            .anna(.post(2, direct)), .ben(.connect), .ben(.block(.cleo)), .cleo(.open(.ben)),
            .pause(200),
        ])
}
