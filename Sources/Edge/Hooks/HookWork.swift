public import PushWire

/// A request to a server outside the cluster, which a worker of the shell sends.
public enum HookWork: Sendable {
    case post(HookPost)
    case push(PushNotice)
}
