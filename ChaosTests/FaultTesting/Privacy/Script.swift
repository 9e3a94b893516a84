import Base

/// The acts of a scene. A script has no expected results. It only leads to a state in which a rule
/// matters, and one checker judges all scripts by the same model.
struct Script: Sendable {
    struct Step: Sendable {
        let user: Role
        let act: Act
        /// The index among the user's devices. Only the first device has a socket.
        var device = 0

        func on(_ device: Int) -> Step { Step(user: user, act: act, device: device) }

        static func anna(_ act: Act) -> Step { Step(user: .anna, act: act) }
        static func ben(_ act: Act) -> Step { Step(user: .ben, act: act) }
        static func cleo(_ act: Act) -> Step { Step(user: .cleo, act: act) }
        static func dan(_ act: Act) -> Step { Step(user: .dan, act: act) }
        static func pause(_ milliseconds: Int64) -> Step {
            anna(.pause(milliseconds: milliseconds))
        }
    }

    let title: String
    let steps: [Step]
    /// Whether all sockets go to one node. The frames on one socket then prove what that node knew
    /// when it served the others.
    var sharesNode = false

    init(_ title: String, _ parts: [Step]...) {
        self.title = title
        steps = parts.flatMap(\.self)
    }

    /// The steps, preceded by the registrations and log-ins of their users. A step that needs a
    /// connection or an upload gets one just before it.
    var allSteps: [Step] {
        let cast = Role.allCases.filter { user in steps.contains { $0.user == user } }
        let logIns = cast.flatMap { user -> [Step] in
            let last = steps.filter { $0.user == user }.map(\.device).max() ?? 0
            return [Step(user: user, act: .register)]
                + (0...last).map(Step(user: user, act: .logIn).on)
        }
        return logIns
            + steps.flatMap { step -> [Step] in
                var before: Act? = step.act.isFrame ? .connect : nil
                if case .finishUpload(let file) = step.act { before = .beginUpload(file: file) }
                return before.map { [Step(user: step.user, act: $0), step] } ?? [step]
            }
    }

    /// The user reads the chat in each way that shows texts.
    static func reading(_ talk: Talk, by user: Role) -> [Step] {
        let looks: [Act.Look] = [.page(talk), .list, .row(talk), .search]
        return looks.map { Step(user: user, act: .look($0)) }
    }

    /// The written scripts alternate with improvised ones.
    static func numbered(_ number: Int, _ random: inout SeededRandom) -> Script {
        let written: [Script] = [
            request(&random), choices(&random), declinedChat(&random), declinedGroup(&random),
            block, ringing, lostStanding(&random), heir(&random), deletedAccount, newcomer,
            amendments, clearedChat, resumedSession, refusedFiles,
        ]
        let turn = number % (written.count + 4)
        return turn < written.count ? written[turn] : improvised(&random)
    }
}
