// One device of the Swift library, for Tests/Libraries. `drivers.py` there describes the commands.
import Foundation

let device = DrivenDevice()
while let line = readLine() {
    var answer = DriverAnswer()
    do {
        let command = try JSONDecoder().decode(DriverCommand.self, from: Data(line.utf8))
        answer = try await device.perform(command)
    } catch {
        answer.error = "\(error)"
    }
    var output = try JSONEncoder().encode(answer)
    output.append(UInt8(ascii: "\n"))
    try FileHandle.standardOutput.write(contentsOf: output)
}
