// swift-tools-version: 6.2
import PackageDescription

// Every module with its layer, its kind and the modules that it uses. The manifest refuses to
// evaluate if one of them breaks a rule below. The build runs with
// `--explicit-target-dependency-import-check error`, so undeclared imports fail as well.
// Sources/README.md describes the modules.

/// A module may use modules of lower layers only. In `base`, the order of declaration counts.
enum Layer: Int {
    case base, mechanisms, stateMachines, services, node, programs
}

enum Kind {
    /// Decides; no clock, no randomness, no system calls.
    case pure
    /// Talks to the operating system.
    case io
    /// Finds faults.
    case test
}

struct Module {
    let name: String
    let layer: Layer
    let kind: Kind
    let uses: [String]
    /// The client library needs it. Such a module has no unsafe flags, so that packages can depend
    /// on it.
    var servesClients = false
    var hasTests = true
    /// Files that are compiled into the module.
    var embeds: [String] = []
    /// Modules that only the tests need, such as the other end of a protocol.
    var testUses: [String] = []
    /// Folders beside the tests that they read by themselves.
    var testFiles: [String] = []
}

/// `ChatPage` joins and serves them. Their names must differ, also across folders.
let webClientFiles: [String] = [
    "app.js", "client.js", "icon.svg", "index.html", "manifest.json", "style.css", "worker.js",
    "client/account.js", "client/answers.js", "client/chats.js", "client/connection.js",
    "client/contacts.js", "client/drafts.js", "client/errors.js", "client/events.js",
    "client/history.js", "client/http.js", "client/identifiers.js", "client/marks.js",
    "client/outbox.js", "client/people.js", "client/presence.js", "client/receipts.js",
    "client/requests.js", "client/rows.js", "client/session.js", "client/store.js",
    "client/tabs.js", "client/timeline.js", "client/timing.js", "client/transports.js",
    "client/typing.js",
    "page/avatars.js", "page/bubble.js", "page/chat.js", "page/composer.js", "page/creation.js",
    "page/details.js", "page/devices.js", "page/dialogs.js", "page/elements.js", "page/emoji.js",
    "page/entries.js", "page/forms.js", "page/friends.js", "page/icons.js", "page/keys.js",
    "page/list.js", "page/log.js", "page/login.js", "page/members.js", "page/mentions.js",
    "page/messenger.js", "page/names.js", "page/notifications.js", "page/picker.js",
    "page/preferences.js", "page/preview.js", "page/reading.js", "page/refusals.js",
    "page/routes.js", "page/scroller.js", "page/search.js", "page/settings.js", "page/sidebar.js",
    "page/status.js", "page/times.js", "page/words.js",
    "styles/base.css", "styles/composer.css", "styles/controls.css", "styles/layout.css",
    "styles/messages.css", "styles/sidebar.css",
].map { "Page/\($0)" }

let operatorPageFiles: [String] = [
    "ops.html", "ops.css", "ops.js", "charts.js", "formats.js", "panels.js",
].map { "OperatorPage/\($0)" }

let modules: [Module] = [
    // Base: what the standard library lacks, ids and times, settings.
    Module(
        name: "CSystem", layer: .base, kind: .pure, uses: [], servesClients: true,
        hasTests: false),
    Module(name: "Base", layer: .base, kind: .pure, uses: ["CSystem"], servesClients: true),
    Module(name: "Settings", layer: .base, kind: .pure, uses: ["Base"]),
    // Mechanisms: one algorithm or protocol each.
    Module(
        name: "Raft", layer: .mechanisms, kind: .pure, uses: ["Base", "Settings"],
        testFiles: ["Scenarios"]),
    Module(name: "LogStorage", layer: .mechanisms, kind: .pure, uses: ["Base", "Settings"]),
    Module(name: "Placement", layer: .mechanisms, kind: .pure, uses: ["Base"]),
    Module(name: "Credentials", layer: .mechanisms, kind: .pure, uses: ["Base"]),
    Module(
        name: "HTTPWire", layer: .mechanisms, kind: .pure, uses: ["Base"], servesClients: true),
    Module(
        name: "ChatWire", layer: .mechanisms, kind: .pure, uses: ["Base"], servesClients: true),
    Module(name: "AdminWire", layer: .mechanisms, kind: .pure, uses: ["Base", "Settings"]),
    Module(name: "ZooKeeperWire", layer: .mechanisms, kind: .pure, uses: ["Base"]),
    Module(
        name: "SystemIO", layer: .mechanisms, kind: .io, uses: ["CSystem", "Base"],
        servesClients: true),
    // State machines: what replica groups agree on.
    Module(
        name: "Coordination", layer: .stateMachines, kind: .pure,
        uses: ["ZooKeeperWire", "Base", "Settings"]),
    Module(name: "Membership", layer: .stateMachines, kind: .pure, uses: ["Base"]),
    Module(
        name: "Messages", layer: .stateMachines, kind: .pure,
        uses: ["Placement", "Base", "Settings"]),
    // Services: the parts of a node, and of a client.
    Module(
        name: "Replication", layer: .services, kind: .pure,
        uses: ["Raft", "LogStorage", "Base", "Settings"]),
    Module(
        name: "Peering", layer: .services, kind: .pure, uses: ["Credentials", "Base", "Settings"]),
    Module(
        name: "Gateway", layer: .services, kind: .pure,
        uses: [
            "Messages", "Membership", "ChatWire", "HTTPWire", "Credentials", "Placement", "Base",
            "Settings",
        ]),
    Module(
        name: "CoordinationService", layer: .services, kind: .pure,
        uses: ["Coordination", "ZooKeeperWire", "Credentials", "Base", "Settings"]),
    Module(
        name: "Controller", layer: .services, kind: .pure,
        uses: ["Placement", "ZooKeeperWire", "Base", "Settings"]),
    Module(
        name: "ClientCore", layer: .services, kind: .pure, uses: ["ChatWire", "HTTPWire", "Base"],
        servesClients: true),
    Module(
        name: "Configuration", layer: .services, kind: .io,
        uses: ["Placement", "Base", "Settings"]),
    // Node: the services together.
    Module(
        name: "ClusterNode", layer: .node, kind: .pure,
        uses: [
            "Gateway", "Replication", "Peering", "Controller", "CoordinationService",
            "Coordination", "Messages", "Membership", "AdminWire", "HTTPWire",
            "ZooKeeperWire", "Placement", "Credentials", "Raft", "LogStorage", "Base", "Settings",
        ],
        testUses: ["ChatWire"], testFiles: ["Formats"]),
    // Programs.
    Module(
        name: "chatnode", layer: .programs, kind: .io,
        uses: [
            "ClusterNode", "Configuration", "Gateway", "HTTPWire", "LogStorage", "SystemIO",
            "CSystem", "Base", "Settings",
        ],
        embeds: webClientFiles + operatorPageFiles,
        testUses: ["Raft", "Controller", "CoordinationService", "Peering", "ZooKeeperWire"]),
    Module(
        name: "clusterctl", layer: .programs, kind: .io,
        uses: [
            "Configuration", "AdminWire", "ChatWire", "HTTPWire", "SystemIO", "Base", "Settings",
        ]),
    Module(
        name: "chatbench", layer: .programs, kind: .io,
        uses: [
            "Configuration", "ClientCore", "ChatWire", "HTTPWire", "AdminWire", "ZooKeeperWire",
            "SystemIO", "Base",
        ]),
    Module(
        name: "simulate", layer: .programs, kind: .test,
        uses: [
            "ClusterNode", "Gateway", "Replication", "Peering", "CoordinationService",
            "ClientCore", "Coordination", "Messages", "AdminWire", "ChatWire", "HTTPWire",
            "ZooKeeperWire", "Placement", "Raft", "LogStorage", "Base", "Settings",
        ]),
    Module(
        name: "chaos", layer: .programs, kind: .test,
        uses: [
            "Configuration", "ClientCore", "AdminWire", "ChatWire", "HTTPWire", "Placement",
            "SystemIO", "Base", "Settings",
        ]),
]

func module(_ name: String, for user: String) -> (offset: Int, module: Module) {
    guard let found = modules.enumerated().first(where: { $0.element.name == name }) else {
        fatalError("\(user) uses \(name), which is no module")
    }
    return (found.offset, found.element)
}

for (offset, user) in modules.enumerated() {
    for name in user.uses {
        let used = module(name, for: user.name)
        let isLower =
            used.module.layer.rawValue < user.layer.rawValue
            || (user.layer == .base && used.module.layer == .base && used.offset < offset)
        guard isLower else {
            fatalError("\(user.name) may not use \(name): its layer is not lower")
        }
        guard user.kind != .pure || used.module.kind == .pure else {
            fatalError("\(user.name) is pure and may not use \(name)")
        }
        guard !user.servesClients || used.module.servesClients else {
            fatalError("\(user.name) serves clients and may not use \(name)")
        }
    }
}

/// `scripts/test MODULE` builds one module, what it needs, and its tests. `Tidy` needs none.
let only: String? = Context.environment["ROOKERY_MODULE"]
let built: [Module] = {
    guard let name = only else { return modules }
    guard name != "Tidy" else { return [] }
    var names: Set<String> = []
    func add(_ name: String) {
        guard names.insert(name).inserted else { return }
        module(name, for: "ROOKERY_MODULE").module.uses.forEach(add)
    }
    add(name)
    module(name, for: "ROOKERY_MODULE").module.testUses.forEach(add)
    return modules.filter { names.contains($0.name) }
}()
let tested: [Module] = built.filter { $0.hasTests && $0.name == only ?? $0.name }

/// Builds with faults to plant, for `simulate --plant`; keep them in a folder of their own
/// (`--scratch-path .build-planted`).
let planted: [SwiftSetting] =
    Context.environment["ROOKERY_PLANTED_FAULTS"] == nil ? [] : [.define("PLANTED_FAULTS")]

let common: [SwiftSetting] =
    [
        .swiftLanguageMode(.v6),
        .enableUpcomingFeature("ExistentialAny"),
        .enableUpcomingFeature("MemberImportVisibility"),
        .treatAllWarnings(as: .error),
    ] + planted

/// Measured: without the first, generics are not specialised across modules (65 times slower
/// decoding); without the second, every mutation of a class property is checked at run time.
let fast: [SwiftSetting] = [
    .unsafeFlags(
        ["-cross-module-optimization", "-enforce-exclusivity=unchecked"],
        .when(configuration: .release))
]

func target(_ module: Module) -> Target {
    let uses = module.uses.map { Target.Dependency.byName(name: $0) }
    let settings = module.servesClients ? common : common + fast
    if module.name == "CSystem" {
        return .target(name: module.name, linkerSettings: [.linkedLibrary("crypt")])
    }
    return module.layer == .programs
        ? .executableTarget(
            name: module.name, dependencies: uses,
            resources: module.embeds.map { .embedInCode($0) }, swiftSettings: settings)
        : .target(name: module.name, dependencies: uses, swiftSettings: settings)
}

func tests(_ module: Module) -> Target {
    let uses = ([module.name] + module.uses + module.testUses).map {
        Target.Dependency.byName(name: $0)
    }
    return .testTarget(
        name: "\(module.name)Tests", dependencies: uses, exclude: module.testFiles,
        swiftSettings: common)
}

let package = Package(
    name: "Rookery",
    products: built.filter { $0.layer == .programs }.map {
        .executable(name: $0.name, targets: [$0.name])
    },
    targets: built.map(target) + tested.map(tests)
        + (only == nil || only == "Tidy"
            ? [.testTarget(name: "TidyTests", swiftSettings: common)] : [])
)
