import ClusterNode
import Gateway
import SystemIO

/// The thread that starts a thread for each mail, so that a mail server that hangs delays no other
/// work. The node limits the number of mails in progress, and does not wait for them when it stops.
final class MailWorker: ThreadBody {
    /// The file descriptors that this worker may need: one for its mailbox of tasks, and seven for
    /// each running mail and for an operator's test mail. The seven are two sockets, libcurl's
    /// wake-ups for the transfer and for its name look-up, and the file of certificate authorities.
    static let descriptorsMaximum = 1 + 7 * (Mail.runningMaximum + 1)

    let tasks: Mailbox<(WorkID, Mail)>
    private let server: MailServer
    private let results: Mailbox<ShellMessage>

    init(_ server: MailServer, results: Mailbox<ShellMessage>) throws(SystemCallFailure) {
        tasks = try Mailbox()
        self.server = server
        self.results = results
    }

    func run() {
        var batch = ContiguousArray<(WorkID, Mail)>()
        while true {
            tasks.receive(into: &batch)
            for (work, mail) in batch {
                do throws(SystemCallFailure) {
                    _ = try WorkerThread.start(
                        name: "mail transfer", Transfer(work, mail, by: self))
                } catch {
                    results.post(.workCompleted(work, .mailed(DeliveryFailure(reason: "\(error)"))))
                }
            }
            batch.removeAll(keepingCapacity: true)
        }
    }

    private final class Transfer: ThreadBody {
        private let work: WorkID
        private let mail: Mail
        private let worker: MailWorker

        init(_ work: WorkID, _ mail: Mail, by worker: MailWorker) {
            self.work = work
            self.mail = mail
            self.worker = worker
        }

        func run() {
            var failure: DeliveryFailure?
            do throws(MailServer.Failure) {
                try worker.server.send(mail.text, to: mail.recipient, hiding: mail.secret)
            } catch {
                failure = DeliveryFailure(
                    reason: error.reason, isFinal: error.isFinal,
                    refusedRecipient: error.concernsRecipient ? mail.recipient : nil)
                failure?.mayHaveArrived = error.mayHaveArrived
            }
            worker.results.post(.workCompleted(work, .mailed(failure)))
        }
    }
}
