// The cores and quotas that a process finds in made-up /sys and /proc trees.
#include <QTemporaryDir>
#include <QTest>
#include <fstream>
#include <map>

#include "engine/base/platform/processor.h"
#include "tests/support/test_main.h"

namespace tst_processor {

using namespace rondo::platform;
using Numbers = std::vector<std::int32_t>;
using Files = std::map<std::string, std::string>;

struct Tree {
    explicit Tree(const Files& files) {
        for (const auto& [name, text] : files) {
            std::filesystem::create_directories((root / name).parent_path());
            std::ofstream(root / name) << text << '\n';
        }
    }
    QTemporaryDir folder;
    const std::filesystem::path root = folder.path().toStdString();
};

Numbers coresOf(const Numbers& cpus, const std::vector<std::string>& siblings) {
    Files files;
    for (std::size_t cpu = 0; cpu < siblings.size(); ++cpu)
        files["sys/devices/system/cpu/cpu" + std::to_string(cpu) + "/topology/thread_siblings_list"] =
            siblings[cpu];
    return physicalCoresOf(cpus, Tree(files).root);
}

std::int32_t quotaOf(const std::string& groups, const Files& limits) {
    Files files{{"proc/self/cgroup", groups}};
    for (const auto& [name, text] : limits) files["sys/fs/cgroup/" + name] = text;
    return cpuQuota(Tree(files).root);
}

class TestProcessor final : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void hyperthreads_countAsOneCore() {
        QCOMPARE(coresOf({0, 1, 2, 3}, {"0,2", "1,3", "0,2", "1,3"}), (Numbers{0, 1}));
        QCOMPARE(coresOf({0, 1, 2, 3}, {"0-1", "0-1", "2-3", "2-3"}), (Numbers{0, 2}));
        QCOMPARE(coresOf({0, 1, 2, 3}, {"0-3", "0-3", "0-3", "0-3"}), Numbers{0});
        // One performance core and two efficiency cores.
        QCOMPARE(coresOf({0, 1, 2, 3}, {"0-1", "0-1", "2", "3"}), (Numbers{0, 2, 3}));
    }
    void pinnedProcess_hasOnlyTheCoresOfItsCpus() {
        QCOMPARE(coresOf({2, 3}, {"0,2", "1,3", "0,2", "1,3"}), (Numbers{0, 1}));
        QCOMPARE(coresOf({1, 3}, {"0,2", "1,3", "0,2", "1,3"}), Numbers{1});
    }
    void withoutATopology_eachCpuIsACore() {
        QCOMPARE(coresOf({0, 1, 2, 5}, {"", "x", "-1"}), (Numbers{0, 1, 2, 5}));
    }

    void quota_isRoundedUpToCores() {
        QCOMPARE(quotaOf("0::/", {{"cpu.max", "150000 100000"}}), 2);
        QCOMPARE(quotaOf("0::/", {{"cpu.max", "5000 100000"}}), 1);
        for (const char* none : {"max 100000", "", "-1 100000", "1 0"})
            QCOMPARE(quotaOf("0::/", {{"cpu.max", none}}), 0);
        QCOMPARE(quotaOf("nonsense\n::\n0::", {}), 0);
    }
    void lowestQuotaOfTheAncestors_applies() {
        QCOMPARE(quotaOf("0::/lab/job:7/task", {{"lab/cpu.max", "600000 100000"},
                                                {"lab/job:7/cpu.max", "300000 100000"},
                                                {"lab/job:7/task/cpu.max", "max 100000"}}),
                 3);
    }
    void version1_isFoundInEverySpelling() {
        for (const std::string listed : {"cpu", "cpu,cpuacct", "cpuacct,cpu", "cpuset,cpu,cpuacct"})
            for (const std::string mounted : {"cpu", "cpu,cpuacct", "cpuacct,cpu", listed.c_str()})
                // A container sees its own group at the root of the mount.
                for (const char* group : {"/docker/1f", ""})
                    QCOMPARE(quotaOf("5:memory:/docker/1f\n4:" + listed + ":/docker/1f\n0::/",
                                     {{mounted + group + "/cpu.cfs_quota_us", "200000"},
                                      {mounted + group + "/cpu.cfs_period_us", "100000"}}),
                             2);
    }
    void otherControllers_setNoQuota() {
        QCOMPARE(quotaOf("3:cpuset:/a\n2:cpuacct:/a\n1:cpu:/",
                         {{"cpu/a/cpu.cfs_quota_us", "100000"}, {"cpu/a/cpu.cfs_period_us", "100000"}}),
                 0);
    }
};

RONDO_TEST(TestProcessor)

}  // namespace tst_processor

#include "tst_processor.moc"
