import Base
import ClientOperations
import MessageWire
public import Settings

// The app's check of users' messages. `MessageChecks` decides each step, and this extension carries
// the steps out.
extension GatewayInstance {
    /// Selects, among the operator's webhooks, the one that checks messages.
    public mutating func checkMessages(by hooks: [HookSettings]) {
        checks.use(hooks, random: random.stream(Self.checksStream))
    }

    /// Hands the post to `MessageChecks`. Returns false if the caller must post it without a check.
    mutating func check(_ post: Post, for context: RequestContext) -> Bool {
        // A server key's messages are not checked. This test is for a key's session. Its HTTP calls
        // skip the check by `Step.postByKey`.
        guard connections[context.connection]?.identity.ownKey == nil else { return false }
        guard let wanted = checks.begin(post, for: context) else { return false }
        carryOut(wanted)
        return true
    }

    mutating func carryOut(_ wanted: [MessageChecks.Directive]) {
        for directive in wanted {
            switch directive {
            case .ask(let request, let ticket): ask(request, .check(ticket))
            case .work(let work, let ticket):
                directives.append(.work(pending.add(.check(ticket)), work))
            case .propose(let post, let holds, let context):
                submit(post, holding: holds, for: context)
            case .answer(let answer, let context):
                finish(context, posted(answer, since: now.monotonic))
            case .refuse(let report, let holds, let context):
                // Release the holds, which have kept the post's attachments from being deleted.
                settle(holds, after: .refused(report))
                finish(context, .refused(report))
            case .observe(let observation): directives.append(.observe(observation))
            }
        }
    }
}
