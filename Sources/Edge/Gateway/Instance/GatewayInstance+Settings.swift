public import Base
import ClientOperations
public import Credentials
public import Settings

// What the node configures.
extension GatewayInstance {
    /// Has the keys of the apps.
    public var assertions: AssertionVerifier {
        get { operations.assertions }
        set { operations.assertions = newValue }
    }

    public var issuers: [IssuerSettings] {
        get { operations.issuers }
        set { operations.issuers = newValue }
    }

    public var urls: SortedMap<NodeID, String> {
        get { homes.urls }
        set { homes.urls = newValue }
    }

    public mutating func serve(_ files: [StaticPage]) { pages.add(files) }

    /// The limits count from the next request on; open connections stay.
    public mutating func change(_ settings: GatewaySettings) {
        var settings = settings
        // The program sets these, files do not.
        settings.servesEcho = self.settings.servesEcho
        settings.passwordWorkersCount = self.settings.passwordWorkersCount
        self.settings = settings
        clients.change(settings)
        relocations.change(settings)
    }
}
