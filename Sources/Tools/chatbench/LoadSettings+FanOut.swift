extension LoadSettings {
    /// Sets the defaults of `chatbench deliver`: one group chat, with 100 connected members besides
    /// the sender. A `--chats` that came before the command is kept.
    mutating func prepareFanOut() {
        if chats == LoadSettings().chats { chats = 1 }
        audience = 100
        receivers = .online
    }
}
