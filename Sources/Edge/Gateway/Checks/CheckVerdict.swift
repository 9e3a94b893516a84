import Base
import ChatTypes
import ChatWire
import MessageWire

/// What the response of the app's check means for a post, which is a user's message or edit.
enum CheckVerdict: Sendable {
    case accepted
    case changed(Post)
    case refused(reason: String?)
    /// The app wants a change that the post cannot have, so the post is refused.
    case unchangeable(cause: String)
    /// The app has given no valid answer. `cause` never quotes the answer, which may contain a
    /// user's text.
    case failed(cause: String)

    init(_ result: GatewayWorkResult, about post: Post, under limits: MachineLimits) {
        guard case .messageChecked(let response) = result else {
            self = .failed(cause: "its worker failed")
            return
        }
        switch response {
        case .status(200, let body): self.init(answer: body, about: post, under: limits)
        case .status(let status, _): self = .failed(cause: "status \(status)")
        case .none(let reason): self = .failed(cause: LogLine.foreign(reason))
        }
    }

    private init(answer body: Bytes, about post: Post, under limits: MachineLimits) {
        do throws(FrameFailure) {
            switch try CheckAnswer(decoding: body) {
            case .accept: self = .accepted
            case .change(let text, let data): self.init(post, text: text, data: data, limits)
            case .invalidChange(let cause): self = .unchangeable(cause: cause)
            case .refuse(let reason): self = .refused(reason: reason)
            }
        } catch {
            self = .failed(cause: "the answer is no JSON object with a known \"result\"")
        }
    }

    private init(_ post: Post, text: Bytes?, data: Bytes?, _ limits: MachineLimits) {
        var (changed, extras) = (post, post.extras ?? MessageExtras())
        changed.body.text = text ?? post.body.text
        (extras.data, extras.isChanged) = (data ?? extras.data, true)
        changed.extras = extras
        // An app may return the output of its filter even if that has changed nothing.
        if changed.body.text == post.body.text, extras.data == post.extras?.data {
            self = .accepted
        } else if extras.ciphertext != nil {
            self = .unchangeable(cause: "the chat is sealed")
        } else if changed.body.text.unicodeScalarsCount > limits.textScalarsMaximum {
            self = .unchangeable(cause: "the text exceeds chats.textScalarsMaximum")
        } else {
            self = .changed(changed)
        }
    }
}
