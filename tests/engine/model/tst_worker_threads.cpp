// How many threads workers get on given machines.
#include <QTest>
#include <numeric>

#include "engine/model/worker_threads.h"
#include "tests/support/message_facts.h"
#include "tests/support/test_main.h"

namespace tst_worker_threads {

using namespace rondo;
using Threads = std::vector<std::int32_t>;

WorkerCores on(std::int32_t firstCore, int cores, int machine = 0) {
    WorkerCores worker{.logicalCpus = 2 * cores, .machine = machine};
    worker.processor.cores.resize(static_cast<std::size_t>(cores));
    std::iota(worker.processor.cores.begin(), worker.processor.cores.end(), firstCore);
    return worker;
}

struct Assignment {
    explicit Assignment(const std::vector<WorkerCores>& workers, std::optional<std::int64_t> setting = {},
                        const AlgorithmSpec& algorithm = AllReduceAlgorithm{}) {
        RunSpec spec;
        spec.runOn = RunOn::Lab;
        spec.workers = std::ssize(workers);
        spec.workerThreads = setting;
        spec.algorithm = algorithm;
        spec.batch = 4096;  // enough work for any number of threads
        spec.model = MlpModel{.hidden = {1024, 1024}};
        const ModelPlan model = planModel(spec, {{1, 28, 28}, 10});
        threads = assignThreads(spec, model, workers);
        const auto nameOf = [](std::size_t rank) { return "pc" + std::to_string(rank); };
        for (const std::string& warning : threadWarnings(spec, model, workers, nameOf)) warnings += warning;
    }
    Threads threads;
    std::string warnings;
};

class TestWorkerThreads final : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void auto_dividesEachMachinesPhysicalCores() {
        QCOMPARE(Assignment({on(0, 6), on(0, 6), on(0, 6), on(0, 4, 1)}).threads, (Threads{2, 2, 2, 4}));
        QCOMPARE(Assignment({on(0, 2), on(0, 2), on(0, 2)}).threads, (Threads{1, 1, 1}));
    }
    void pinnedWorkers_keepTheirCores() {
        QCOMPARE(Assignment({on(0, 4), on(4, 4)}).threads, (Threads{4, 4}));
        QCOMPARE(Assignment({on(0, 4), on(0, 4), on(4, 4)}).threads, (Threads{2, 2, 4}));
        QCOMPARE(Assignment({on(0, 4), on(0, 8)}).threads, (Threads{2, 6}));
    }
    void quota_isSharedEvenByPinnedWorkers() {
        std::vector workers{on(0, 8), on(8, 8)};
        for (WorkerCores& worker : workers) worker.processor.quota = 6;
        QCOMPARE(Assignment(workers).threads, (Threads{3, 3}));
    }
    void spareCore_isLeftOnceOnAMachine() {
        std::vector workers{on(0, 7), on(0, 7), on(0, 1, 1)};
        for (WorkerCores& worker : workers) worker.leavesACore = true;
        QCOMPARE(Assignment(workers).threads, (Threads{3, 3, 1}));
    }
    void workerWithUnknownCores_sharesTheLogicalCpus() {
        QCOMPARE(Assignment({{.logicalCpus = 8}, on(0, 4)}).threads, (Threads{4, 2}));
    }

    void threadLimit_isKeptAndNamed() {
        std::vector workers{on(0, 4), on(0, 4, 1)};
        workers[1].processor.threadLimit = 3;
        for (const std::optional<std::int64_t> setting : {std::optional<std::int64_t>(), {4}}) {
            const Assignment limited(workers, setting);
            QCOMPARE(limited.threads, (Threads{4, 3}));
            VERIFY_FACTS(limited.warnings, "…pc1 to 3 threads instead of 4…OMP_THREAD_LIMIT…");
        }
        QCOMPARE(Assignment(workers, 3).warnings, std::string());
        const Assignment tensor(workers, 4, TensorAlgorithm{});
        QCOMPARE(tensor.threads, (Threads{3, 3}));
        VERIFY_FACTS(tensor.warnings, "…pc1…Tensor ranks…");
    }
    void dynamicTeams_areMentionedOnlyIfThereIsATeam() {
        std::vector workers{on(0, 4), on(0, 4, 1)};
        workers[0].processor.dynamicTeams = true;
        VERIFY_FACTS(Assignment(workers).warnings, "…OMP_DYNAMIC for pc0,…");
        QCOMPARE(Assignment(workers, 1).warnings, std::string());
    }
};

RONDO_TEST(TestWorkerThreads)

}  // namespace tst_worker_threads

#include "tst_worker_threads.moc"
