/// Rules on how the node is wired.
enum NodeRules {
    /// Routes of `AdminRoutes` that no operation serves.
    static func unservedRoutes(in files: [SourceFile]) -> [Finding] {
        let folders: [String] = ["Sources/Node/Admin/", "Sources/Node/ClusterNode/Admin/"]
        let served = Set(
            files.filter { folders.contains(where: $0.path.hasPrefix) }.flatMap(\.code)
                .compactMap {
                    $0.firstMatch(of: /(?:let route = |\.passing\()AdminRoutes\.(\w+)/)?.1
                })
        return files.filter { $0.name == "AdminRoutes.swift" }.flatMap { file in
            file.code.enumerated().compactMap { index, line in
                guard let name = line.firstMatch(of: /static let (\w+)/)?.1, !served.contains(name)
                else { return nil }
                return Finding(
                    path: file.path, line: index + 1,
                    rule: "no operation in Admin or ClusterNode/Admin serves \(name)")
            }
        }
    }
}
