import Base
import SystemIO

extension Command {
    /// Runs a short program to its end. Use it before a run has a folder and an event loop.
    static func output(of program: String, _ arguments: [String]) throws(ChaosFailure) -> Result {
        let folder = try system { () throws(SystemCallFailure) in
            try Folder.temporary(prefix: "rookery-chaos")
        }
        let outcome = Swift.Result { () throws(ChaosFailure) in
            try Command(program, arguments, variables: [], name: "output", in: folder)
                .wait(within: .seconds(30), Turns())
        }
        try system { () throws(SystemCallFailure) in try folder.removeTree() }
        return try outcome.get()
    }
}
