import Base
import ClusterNode
import Configuration
import Settings
import SystemIO

/// Runs the node's requests to the S3 bucket, which stores old attachments, on a worker thread.
extension NodeShell {
    /// The first request starts the thread, so a cluster without a bucket has none. If the thread
    /// cannot start, `work` fails.
    func startBucketWorkerIfNeeded(for work: WorkID) {
        guard workers.bucketWorker == nil, let obstacle = startBucketWorker() else { return }
        messages.post(.workCompleted(work, .bucket(.failure(obstacle))))
    }

    /// Returns why the thread cannot start; nil if it has started.
    private func startBucketWorker() -> String? {
        let budget = descriptorBudget(bucketsCount: 1)
        // The bucket's connections must not take the descriptors that files need.
        guard counts.hasRoom(on: .client, for: "", in: budget) else {
            return "the node has no descriptors left for the bucket: raise the limit of"
                + " \(budget.limit) (ulimit -n, LimitNOFILE)"
        }
        do throws(SystemCallFailure) {
            let worker = try BucketWorker(
                secretDirectory: configuration.secretDirectory,
                timeout: configuration.settings.node.bucket.requestTimeout, proxy: settings.proxy,
                plainText: settings.plainText, results: messages)
            _ = try WorkerThread.start(name: "bucket", worker)
            (workers.bucketWorker, descriptors) = (worker, budget)
            return nil
        } catch {
            return "the node cannot start its thread for the bucket: \(error)"
        }
    }
}
