// Work that several threads share: all of it is done, and what one of them throws reaches the caller.
#include <QTest>
#include <atomic>
#include <deque>
#include <latch>
#include <stdexcept>

#include "engine/base/platform/cores.h"
#include "engine/base/platform/priority.h"
#include "engine/base/shared_work.h"
#include "tests/support/test_main.h"

namespace tst_shared_work {

using namespace rondo;

class TestSharedWork final : public QObject {
    Q_OBJECT
    const platform::AssumedCores cores_{4};

  private Q_SLOTS:
    void helpers_haveThePriorityOfTheWorkThatTheyShare() {
        const auto lowHelpers = [] {
            std::atomic<int> low = 0;
            std::latch together(4);
            shareWork(4, 4, [&](std::size_t) {
                low += platform::hasLowPriority() ? 1 : 0;
                together.arrive_and_wait();
            });
            return low.load();
        };
        int ofSimulation = 0;
        std::jthread([&] {
            platform::lowerPriority();
            ofSimulation = lowHelpers();
        }).join();
        QCOMPARE(ofSimulation, 4);
        QCOMPARE(lowHelpers(), platform::hasLowPriority() ? 4 : 0);
    }

    void tasks_runAtTheSameTime() {
        std::latch together(4);
        const auto meet = [&] { together.arrive_and_wait(); };
        std::deque<SharedTask> tasks;
        for (int i = 0; i < 4; ++i) tasks.emplace_back(meet);
        SharedTask::finishAll();
        QVERIFY(together.try_wait());
    }
    void oneCore_startsNoThread() {
        const platform::AssumedCores one(1);
        std::vector<std::thread::id> threads(50);
        shareWork(threads.size(), 4, [&](std::size_t i) { threads[i] = std::this_thread::get_id(); });
        QCOMPARE(std::ranges::count(threads, std::this_thread::get_id()), 50);
    }
    void task_isDoneWhenItsOwnerThrows_andItsOwnExceptionWaitsForFinish() {
        for (int round = 0; round < 200; ++round) {
            int done = 0;
            const auto work = [&] { ++done; };
            const auto fail = [] { throw std::runtime_error("work"); };
            const auto owner = [&] {
                const SharedTask task(work);
                SharedTask failing(fail);
                SharedTask::finishAll();
                failing.finish();
            };
            QVERIFY_THROWS_EXCEPTION(std::runtime_error, owner());
            QCOMPARE(done, 1);
        }
    }
    void items_mayShareWorkThemselves() {
        std::vector<int> sums(40);
        shareWork(sums.size(), 4, [&](std::size_t outer) {
            std::vector<int> parts(30);
            shareWork(parts.size(), 4, [&](std::size_t inner) { parts[inner] = 1; });
            const auto add = [&] { sums[outer] = static_cast<int>(std::ranges::count(parts, 1)); };
            const SharedTask task(add);
            SharedTask::finishAll();
        });
        QCOMPARE(std::ranges::count(sums, 30), 40);
    }

    void everyNumber_isTakenOnce_data() {
        QTest::addColumn<int>("threads");
        for (const int threads : {0, 1, 2, 7}) QTest::addRow("threads=%d", threads) << threads;
    }
    void everyNumber_isTakenOnce() {
        QFETCH(int, threads);
        for (const std::size_t count : {0u, 1u, 5u, 1000u}) {
            std::vector<std::atomic<int>> taken(count);
            shareWork(count, threads, [&](std::size_t i) { ++taken[i]; });
            for (const auto& times : taken) QCOMPARE(times.load(), 1);
        }
    }
    void firstException_reachesTheCaller_data() { everyNumber_isTakenOnce_data(); }
    void firstException_reachesTheCaller() {
        QFETCH(int, threads);
        std::string what;
        try {
            shareWork(1000, threads, [](std::size_t i) {
                if (i >= 10) throw std::runtime_error(std::to_string(i));
            });
        } catch (const std::runtime_error& error) {
            what = error.what();
        }
        QCOMPARE(what, std::string("10"));
    }
};

RONDO_TEST(TestSharedWork)

}  // namespace tst_shared_work

#include "tst_shared_work.moc"
