import Base
import FaultTesting
import Glibc
import SystemIO

/// `chaos`: injects faults into a cluster of real processes and checks what clients observe.
enum ChaosCommand {
    private static let help = """
        usage: chaos PLAN... [OPTIONS]        run plans, by name or from a file
               chaos                          start here: without arguments, print a dozen plans
               chaos all [OPTIONS]            run every plan that comes with chaos
               chaos check FOLDER             check a run again, from its files alone
               chaos export --elle FOLDER     print its history for elle-cli --model list-append
               chaos --list                   print all plans, nemeses and keys
               chaos kills | ring | rolling   fixed runs with many clients; each has a --help
               chaos --version

        chaos starts a cluster on loopback, lets clients chat, and harms the nodes as the plan says.
        Then it checks all that the clients saw, and writes a history and a report. It needs no
        root, and touches only its own folder and processes. This is a plan; save it as my.json5,
        and run "chaos my.json5". The simulator takes the same file.

          { nodes: 3, faultSeconds: 30, filePercent: 10,
            steps: [{ at: 5, do: "diskStall", on: "leader of g100", seconds: 15 }],
            nemeses: ["powerOffOne", "oneWay"] }

        A step is one fault. `at` is in seconds. `on` is a node such as "n2", a list of nodes,
        "leader of g100", "follower of g100", "minority" or "all". g100 is the first group of
        replicas that stores messages. A nemesis is a kind of fault. Those in `nemeses` strike at
        random times.

        options:
          --config FILE   run on a temporary copy of this cluster's shape and settings. The file's
                          hosts, data, secrets and outside services stay untouched
          --plan PLAN     the same as PLAN
          --seed N        draw faults and operations from this seed; their timing still varies
          --minutes M     repeat the plans with further seeds until M minutes have passed
          --seconds S     replace faultSeconds, in plans without steps
          --into FOLDER   an empty folder for the files (default: a new temporary one)
          --keep          keep the nodes' data directories, also after a run that passed
          --programs DIR  the chatnode and clusterctl under test (default: those beside chaos)
          --earlier DIR   the programs with which the nodes begin, in a plan with "upgrade"
          --ports A-B     take ports from this range (default: 20000-31999)
          --plant FAULT   break a rule on purpose, to see that the run finds it

        exit status: 0 passed; 1 a promise was broken; 2 wrong plan or arguments; 3 the run proves
        nothing, because it could not do what its plan says.

        The manual's page "Fault injection" (chaos.md) explains plans, checkers and the history.

        """

    static func run(_ commandLine: [String]) {
        exit(status(Array(commandLine.dropFirst())))
    }

    private static func status(_ arguments: [String]) -> Int32 {
        guard let first = arguments.first else {
            do throws(PlanFailure) {
                StandardError.write(try PlanLibrary(for: .chaos).introduction())
            } catch {
                // An installation may lack the plans.
                StandardError.write("chaos: \(error)\n\n\(help)")
            }
            return 2
        }
        if SuiteArguments.Suite(rawValue: first) != nil { return SuiteCommand.run(arguments) }
        if arguments.contains("--help") || arguments.contains("-h") {
            print(help, terminator: "")
            return 0
        }
        switch first {
        case "--version": print("chaos \(Release.version)")
        case "--list": return ListCommand.run()
        case "check": return HistoryCommands.check(Array(arguments.dropFirst()))
        case "export": return HistoryCommands.export(Array(arguments.dropFirst()))
        default: return PlanCommand.run(arguments)
        }
        return 0
    }
}
