/// Keeps the client library buildable on systems other than Linux. `scripts/test portable` shows
/// more, but takes minutes.
enum PortabilityRules {
    private static let linuxCondition = "#if os(Linux) && !PORTABLE"
    private static let linuxModules: Set<String> = ["CSystem", "SystemIO"]
    private static let foundation: Set<String> = ["Foundation", "FoundationEssentials"]

    static func findings(in file: SourceFile, modules: [Project.Module]) -> [Finding] {
        let library = Set(modules.filter(\.servesClients).map(\.name)).subtracting(linuxModules)
        guard !file.isTest, library.contains(file.module) else { return [] }
        let foreign = file.imports.filter { !library.union(foundation).contains($0.module) }
        var findings: [Finding] = []
        var conditions: [Substring] = []
        for (index, line) in file.code.enumerated() {
            func report(_ rule: String) {
                findings.append(Finding(path: file.path, line: index + 1, rule: rule))
            }
            let text = line.drop { $0 == " " }
            if text.hasPrefix("#else") || text.hasPrefix("#endif") { _ = conditions.popLast() }
            if text.hasPrefix("#if") || text.hasPrefix("#else") { conditions.append(text) }
            if let module = foreign.first(where: { $0.line == index + 1 })?.module,
                !mayImport(module, in: file, under: conditions)
            {
                report("not every system has \(module): use it in a transport, behind an #if")
            }
            let words = CallRules.words(of: line)
            if words.contains(where: { $0.hasPrefix("csystem_") || $0.hasPrefix("CSYSTEM_") }),
                !conditions.contains(linuxCondition[...])
            {
                report("put this behind \(linuxCondition), with plain Swift beside it")
            }
            if words.contains("InlineArray")
                || (words.contains("of") && line.contains(/\[\d+ of\b/))
            {
                report("InlineArray needs iOS 26: use a tuple or a temporary allocation")
            }
        }
        return findings
    }

    private static func mayImport(
        _ module: String, in file: SourceFile, under conditions: [Substring]
    ) -> Bool {
        let isTransport = file.folder == "Sources/Clients/ChatClient/Transports"
        guard linuxModules.contains(module) else { return isTransport && !conditions.isEmpty }
        return (isTransport || file.module == "Base") && conditions.contains(linuxCondition[...])
    }
}
