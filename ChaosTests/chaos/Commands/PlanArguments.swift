import Configuration
import SystemIO

/// The command line of `chaos PLAN` and `chaos all`.
struct PlanArguments {
    struct Mistake: Error { let text: String }

    var plans: [String] = []
    var options: RunOptions
    /// Repeats the plans with further seeds until so much time has passed.
    var minutes: Int?
    /// Replaces `faultSeconds` of plans without steps.
    var seconds: Int64?
    var into: Folder?
    /// The configuration file of the user's own cluster.
    var config: String?
    var keepsData = false

    init(_ arguments: [String], options: RunOptions) throws(Mistake) {
        self.options = options
        var rest = arguments[...]
        while let argument = rest.popFirst() {
            if argument == "--keep" {
                keepsData = true
            } else if argument.hasPrefix("-") {
                try set(argument, to: rest.popFirst() ?? "")
            } else {
                plans.append(argument)
            }
        }
        guard !plans.isEmpty else { throw Mistake(text: "a plan is missing, such as leader_kills") }
    }

    private mutating func set(_ option: String, to value: String) throws(Mistake) {
        func number<Value: FixedWidthInteger>(_ range: ClosedRange<Value>) throws(Mistake) -> Value
        {
            if let number = Value(value), range.contains(number) { return number }
            throw Mistake(
                text: "\(option) needs a number of \(range.lowerBound) to \(range.upperBound)")
        }
        func folder() throws(Mistake) -> Folder {
            guard !value.isEmpty else { throw Mistake(text: "\(option) needs a folder") }
            return Folder(PathResolver.current.resolve(value))
        }
        func file() throws(Mistake) -> String {
            guard !value.isEmpty else { throw Mistake(text: "\(option) needs a file") }
            return value
        }
        switch option {
        case "--plan": plans.append(try file())
        case "--config": config = try file()
        case "--seeds":
            throw Mistake(text: "only simulate has --seeds: use --seed N, and --minutes M for more")
        case "--seed": options.seed = try number(0...UInt64(Int64.max))
        case "--minutes": minutes = try number(1...100_000)
        case "--seconds": seconds = try number(1...86_400)
        case "--into": into = try folder()
        case "--programs": options.programs = try folder()
        case "--earlier": options.earlierPrograms = try folder()
        case "--plant": options.planted = value
        case "--ports":
            let ends = value.split(separator: "-").map { Int($0) ?? 0 }
            guard ends.count == 2, ends[0] >= 1_024, ends[0] < ends[1], ends[1] <= 65_535 else {
                throw Mistake(text: "--ports needs a range like 20000-20999")
            }
            options.ports = ends[0]...ends[1]
        default: throw Mistake(text: "unknown argument \"\(option)\"")
        }
    }
}
