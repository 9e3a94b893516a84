public import Settings

extension GatewayInstance {
    /// The limits count from the next request on; open connections stay.
    public mutating func change(_ settings: GatewaySettings) {
        var settings = settings
        // The program sets these, files do not.
        settings.servesEcho = self.settings.servesEcho
        settings.passwordWorkersCount = self.settings.passwordWorkersCount
        self.settings = settings
        admission = Admission(settings)
        relocations.change(settings)
    }
}
