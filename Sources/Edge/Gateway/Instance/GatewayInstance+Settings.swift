public import Base
import ClientOperations
public import Credentials
public import Settings

// The parts of the gateway that the node sets from its configuration.
extension GatewayInstance {
    /// Verifies the tokens that apps sign for their users with a shared secret.
    public var assertions: AssertionVerifier {
        get { operations.assertions }
        set { operations.assertions = newValue }
    }

    /// The identity providers at which users can log in.
    public var issuers: [IssuerSettings] {
        get { operations.issuers }
        set { operations.issuers = newValue }
    }

    /// The address of each node for clients.
    public var urls: SortedMap<NodeID, String> {
        get { homes.urls }
        set { homes.urls = newValue }
    }

    public mutating func serve(_ files: [StaticPage]) { pages.add(files) }

    /// Applies new settings. The limits count from the next request on, and open connections stay.
    public mutating func change(_ settings: GatewaySettings) {
        var settings = settings
        // These two come from the program and not from the configuration file, so keep them.
        settings.servesEcho = self.settings.servesEcho
        settings.passwordWorkersCount = self.settings.passwordWorkersCount
        self.settings = settings
        clients.change(settings)
        relocations.change(settings)
    }
}
