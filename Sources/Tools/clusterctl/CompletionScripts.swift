/// Completion for shells, made of the commands' descriptions.
///
/// Each script finds the level that the typed words have reached, such as `/user/import`, and
/// offers that level's subcommands and options.
struct CompletionScripts {
    /// One place in the tree of commands.
    private struct Level {
        let name: String
        /// The subcommands and options that can be completed here.
        let offers: [(word: String, help: String)]
        let takesFile: Bool
        let optionsWithValue: [CommandDescription.Option]
    }

    /// The names of the operands and option values that are completed with file names.
    private static let pathNames: [String?] = ["FILE", "DIR"]

    private var levels: [Level] = []

    init(commands: [CommandDescription], globalOptions: [CommandDescription.Option]) {
        var paths: [[String]] = []
        for path in commands.map(\.path) {
            paths += (0...path.count).map { Array(path[..<$0]) }.filter { !paths.contains($0) }
        }
        for path in paths {
            let command = commands.first { $0.path == path }
            let options = (command?.options ?? []) + globalOptions
            var words = paths.filter { !$0.isEmpty && $0.dropLast() == path }.map { next in
                (next[path.count], commands.first { $0.path == next }?.summary ?? "")
            }
            // "help" is no level, so the commands are offered again after it.
            if path.isEmpty { words.append(("help", "Describes a command, with examples.")) }
            levels.append(
                Level(
                    name: path.map { "/" + $0 }.joined(),
                    offers: words + options.map { ($0.name, $0.help) },
                    takesFile: Self.pathNames.contains(command?.operands.first?.name),
                    optionsWithValue: options.filter { $0.value != nil }))
        }
    }

    var bash: String {
        """
        _clusterctl() {
            local word level= files= offers=()
        \(search(in: "${COMP_WORDS[@]:1:COMP_CWORD-1}", after: "$3") { word, _ in word })
            COMPREPLY=($(compgen -W "${offers[*]}" -- "$2"))
            [[ -z $files || $2 == -* ]] || { COMPREPLY=(); compopt -o default; }
        }
        complete -F _clusterctl clusterctl

        """
    }

    var zsh: String {
        let search = search(in: "${(@)words[2,CURRENT-1]}", after: "$words[CURRENT-1]") {
            Self.quoted($1.isEmpty ? $0 : "\($0):\($1)")
        }
        return """
            #compdef clusterctl
            _clusterctl() {
                local word level= files= offers=()
            \(search)
                if [[ -z $files || $PREFIX == -* ]]; then _describe word offers; else _files; fi
            }
            if (($+compstate)); then _clusterctl; else compdef _clusterctl clusterctl; fi

            """
    }

    var fish: String {
        let rules = levels.flatMap { level in
            let offers = level.offers.map { word, help in
                let value = level.optionsWithValue.first { $0.name == word }?.value
                let kind = value == nil ? "" : Self.pathNames.contains(value) ? " -rF" : " -x"
                let offer = word.hasPrefix("--") ? "-l \(word.dropFirst(2))" : "-a \(word)"
                return "\(offer)\(kind) -d \(Self.quoted(help))"
            }
            return (offers + (level.takesFile ? ["-F"] : [])).map {
                "complete -c clusterctl -n '__clusterctl_at \(level.name)' \($0)"
            }
        }
        return """
            function __clusterctl_at
                set -l level ''
                for word in (commandline -opc)[2..-1]
                    contains -- $level/$word \(levelNames.joined(separator: " "))
                    and set level $level/$word
                end
                test "$level" = "$argv"
            end
            complete -c clusterctl -f
            \(rules.joined(separator: "\n"))

            """
    }

    private var levelNames: [String] { levels.dropFirst().map(\.name) }

    /// Returns the script's lines, for bash and zsh, that find the level and set the shell
    /// variables `offers` and `files`.
    ///
    /// - Parameter words: the shell's expression for the words typed so far.
    /// - Parameter previous: the shell's expression for the word before the cursor.
    /// - Parameter offer: formats a word and its help as one element of `offers`.
    private func search(
        in words: String, after previous: String, offer: (String, String) -> String
    ) -> String {
        let cases = levels.flatMap { level in
            let offers = level.offers.map { offer($0.word, $0.help) }.joined(separator: " ")
            let values = level.optionsWithValue.map {
                "'\(level.name) \($0.name)')\(Self.pathNames.contains($0.value) ? " files=1" : "")"
            }
            return values + [
                "'\(level.name) '*) offers=(\(offers))\(level.takesFile ? " files=1" : "")"
            ]
        }
        return """
                for word in "\(words)"; do
                    case "$level/$word" in
                    \(levelNames.joined(separator: "|"))) level="$level/$word" ;;
                    esac
                done
                case "$level \(previous)" in
            \(cases.map { "    \($0) ;;" }.joined(separator: "\n"))
                esac
            """
    }

    private static func quoted(_ text: String) -> String {
        "'" + text.map { "'\\".contains($0) ? "'\\\($0)'" : String($0) }.joined() + "'"
    }
}
