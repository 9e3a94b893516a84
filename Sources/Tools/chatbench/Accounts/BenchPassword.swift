import Base
import SystemIO

/// A random password, hashed at the default cost whatever the measured cluster is set to.
struct BenchPassword {
    let text = Bytes("\(SystemRandom.seed())-\(SystemRandom.seed())")
    let hash: String

    init() throws(BenchFailure) {
        do throws(SystemCallFailure) {
            hash = try PasswordHasher().hash(text)
        } catch {
            throw .usage(error.description)
        }
    }
}
