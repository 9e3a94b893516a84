extension LoadSettings {
    /// Sets the defaults of `deliver`, but keeps options that came before the command.
    mutating func prepareFanOut() {
        if chats == LoadSettings().chats { chats = 1 }
        audience = 100
        receivers = .online
    }
}
