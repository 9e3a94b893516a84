import Base
import SystemIO

/// A random password with its hash. The hash has the default cost, whatever cost the measured
/// cluster is configured with.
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
