import Configuration

extension NemesisKind {
    /// Everyday words for the most common faults, as `plain` writes them.
    private static let everydayNames: [(name: String, kind: NemesisKind)] = [
        ("kill", .killOne), ("crash", .killOne), ("powercut", .powerOffOne),
        ("poweroff", .powerOffOne), ("powerloss", .powerOffOne), ("restart", .gracefulRestart),
        ("stop", .gracefulRestart), ("freeze", .pause), ("fulldisk", .diskFull),
        ("packetloss", .noise), ("latency", .slowLinks), ("clockjump", .wallJump),
    ]

    /// Where two names differ only in case, the later one counts: `backup`, not `backUp`.
    private static let spellings: [(name: String, kind: NemesisKind)] =
        allCases.reversed().map { (plain($0.rawValue), $0) } + everydayNames

    /// Takes the nemesis's name in any case, also with `_`, `-` or spaces, or an everyday word.
    init?(spelled text: String) {
        let plain: String = Self.plain(text)
        guard
            let kind = Self(rawValue: text)
                ?? Self.spellings.first(where: { $0.name == plain })?.kind
        else { return nil }
        self = kind
    }

    /// The nemeses that an unknown name may stand for: those whose names contain it, or else the
    /// one with the most similar name.
    static func guesses(for text: String) -> [NemesisKind] {
        let word: String = plain(text)
        let longer: [NemesisKind] = allCases.filter { plain($0.rawValue).contains(word) }
        guard word.count < 4 || longer.isEmpty else { return longer }
        let nearest: String? = NearestWord.guess(word, among: spellings.map(\.name))
        return nearest.flatMap(Self.init(spelled:)).map { [$0] } ?? []
    }

    private static func plain(_ text: String) -> String {
        text.lowercased().filter { !"_- ".contains($0) }
    }
}
