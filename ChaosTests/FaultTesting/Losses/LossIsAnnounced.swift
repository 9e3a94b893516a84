import Base

/// A restore or a recovery loses only what the manual says, and nobody can mistake new data for
/// lost data.
///
/// - Its commands succeed, and the nodes start.
/// - Chats, files and accounts from before the backup, or from before the survivor fell behind, are
///   there. Each chat is a prefix of what it was, apart from entries that the cluster adds to match
///   the chat's members and settings.
/// - No id of a user, a device or a chat is given twice.
/// - An old token opens its own account or none, and none after a loss of all membership groups.
/// - An old cursor gets `reset`, and everybody can write again.
struct LossIsAnnounced {
    private static let name = "LossIsAnnounced"

    private let history: History
    private let loss: Call
    private let kept: WorldTime

    static func finding(in history: History) -> Finding? {
        guard let loss = history.calls(.loss).first else { return nil }
        let kept = WorldTime(nanoseconds: loss.input["kept_ns"]?.integer ?? 0)
        return LossIsAnnounced(history: history, loss: loss, kept: kept).finding
    }

    private var finding: Finding {
        let chats = ChatAcrossLoss.all(in: history, lostAt: loss.invoked, keptBefore: kept)
        // Judge the chats only if the run has read them all back. It may have stopped earlier.
        let flaws = chats.compactMap { chat -> Violation? in
            guard later(.read).contains(where: { $0.key == chat.key }), hasReadBack else {
                return nil
            }
            return chat.value.flaw.map { violation("c\(chat.key) \($0)", loss) }
        }
        let lostMessages = hasReadBack ? chats.values.reduce(0) { $0 + $1.lostCount } : 0
        let lostAccounts = later(.logIn).count { $0.outcome == .fail }
        let entries = chats.values.reduce(0) { $0 + ($1.after?.rows.count ?? 0) }
        var finding = Finding(
            Self.name, count: chats.count,
            lookedAt: "\(entries) entries and \(later(.download).count) files after the"
                + " \(loss.key), which lost \(lostMessages) messages and \(lostAccounts) accounts",
            wrongAnswers + flaws + repeatedIDs)
        if lostMessages + lostAccounts == 0 {
            finding.doubts.append(
                "no message and no account was seen to be lost by the \(loss.key)")
        }
        if history.calls(.sync).contains(where: { $0.invoked < loss.invoked && $0.output == true })
        {
            finding.doubts.append("a cursor got reset already before the \(loss.key)")
        }
        return finding
    }

    /// Whether the run has read everything after the loss. Only then does it register a new
    /// account.
    private var hasReadBack: Bool { !later(.register).isEmpty }

    private func later(_ kind: LossCall) -> [Call] {
        history.calls(kind).filter { $0.invoked >= loss.invoked }
    }

    private func violation(_ what: String, _ call: Call) -> Violation {
        Violation(Self.name, "after the \(loss.key), \(what)", in: call)
    }

    // MARK: Single answers

    private var wrongAnswers: [Violation] {
        history.calls.compactMap { call in
            guard call.invoked >= loss.invoked, call.completed != nil,
                let kind = LossCall(rawValue: call.op), !isRight(call, kind)
            else { return nil }
            let answer = call.outcome == .info ? "no answer" : call.output.json
            let input = call.input.isNull ? "" : " with \(call.input.json)"
            return violation("\(call.op) of \(call.key)\(input) got \(answer)", call)
        }
    }

    private func isRight(_ call: Call, _ kind: LossCall) -> Bool {
        let isDone = call.outcome == .ok
        return switch kind {
        case .command, .register, .create: isDone
        case .logIn: isDone || call.output == 401 && mayBeLost(account: call.key)
        // One of the two users of a direct chat may have blocked the other.
        case .send: isDone || call.output == 403
        case .read: isDone || call.output == 404
        case .download: isDone && call.output == call.input
        case .token:
            isDone
                ? call.output.string == call.key && call.input != true
                : call.output == 401 || call.output == 404
        case .sync: call.output == true
        case .backup, .loss, .erase, .search: true
        }
    }

    private func mayBeLost(account: String) -> Bool {
        history.calls(.register).contains {
            $0.key == account && $0.invoked < loss.invoked && $0.completed ?? kept >= kept
        }
    }

    // MARK: Ids

    private var repeatedIDs: [Violation] {
        let registered = Set(later(.register).map(\.key))
        var given = Set(
            history.sends.flatMap { ["u\($0.user.digits)", "c\($0.chat.digits)"] }
                + history.changes.compactMap { $0.chat.map { "c\($0.digits)" } })
        var violations: [Violation] = []
        for call in history.calls where call.outcome == .ok {
            var ids: [(id: String, mustBeNew: Bool)] = []
            if call.op == LossCall.create.rawValue {
                ids = [("c\(call.output.string ?? "")", true)]
            } else if call.op == LossCall.logIn.rawValue {
                ids = [
                    ("u\(call.output["user"]?.string ?? "")", registered.contains(call.key)),
                    ("d\(call.output["device"]?.string ?? "")", true),
                ]
            }
            for (id, mustBeNew) in ids {
                guard !given.insert(id).inserted, mustBeNew, call.invoked >= loss.invoked else {
                    continue
                }
                violations.append(violation("the id \(id) is given again", call))
            }
        }
        return violations
    }
}
