import ClusterNode
import PushSender
import PushWire
import SystemIO

/// The thread that sends to one push provider, so that a provider that hangs delays no other.
final class PushWorker: ThreadBody {
    let tasks: Mailbox<(WorkID, PushNotice)>
    private let credentials: PushCredentials
    private let connectionsMaximum: Int
    private let proxy: HTTPProxy?
    private let plainText: PlainTextRule
    private let results: Mailbox<ShellMessage>

    init(
        _ credentials: PushCredentials, connectionsMaximum: Int, proxy: HTTPProxy?,
        plainText: PlainTextRule,
        results: Mailbox<ShellMessage>
    ) throws(SystemCallFailure) {
        tasks = try Mailbox()
        self.credentials = credentials
        self.connectionsMaximum = connectionsMaximum
        self.proxy = proxy
        self.plainText = plainText
        self.results = results
    }

    func run() {
        var batch = ContiguousArray<(WorkID, PushNotice)>()
        while true {
            // Wait for the first notification before setting libcurl up.
            tasks.receive(into: &batch)
            do throws(CurlFailure) {
                var shell = try PushShell<WorkID>(
                    credentials, connectionsMaximum: connectionsMaximum, proxy: proxy,
                    plainText: plainText)
                serve(&batch, with: &shell)
            } catch {
                let answer = PushAnswer(.serviceFailed(retryAfter: .zero), reason: "\(error)")
                for (work, _) in batch { results.post(.workCompleted(work, .pushed(answer))) }
            }
        }
    }

    private func serve(
        _ batch: inout ContiguousArray<(WorkID, PushNotice)>, with shell: inout PushShell<WorkID>
    ) -> Never {
        while true {
            for (work, notice) in batch { shell.send(notice, ticket: work) }
            for (work, answer) in shell.wait(or: tasks.wakeUp) {
                results.post(.workCompleted(work, .pushed(answer)))
            }
            tasks.drain(into: &batch)
        }
    }
}
