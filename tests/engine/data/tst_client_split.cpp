// Which client has which samples.
#include <QTest>
#include <set>

#include "engine/base/result.h"
#include "engine/data/batches/client_split.h"
#include "tests/support/test_main.h"

namespace tst_client_split {

using namespace rondo;

namespace {

RunSpec specWith(SplitSpec split, std::int64_t clients = 20, std::int64_t samples = 1000) {
    RunSpec spec;
    spec.data = DigitsData{samples, 1};
    spec.split = std::move(split);
    spec.algorithm = FederatedAlgorithm{.clients = {.clients = clients}};
    return spec;
}

/// Labels and writers in turn, and nothing to learn.
Samples samplesOf(std::int64_t count) {
    Samples samples;
    samples.shape = SampleShape{{1, 28, 28}, 10};
    for (std::int64_t i = 0; i < count; ++i) {
        samples.labels.push_back(static_cast<std::uint8_t>(i % 10));
        samples.writers.push_back(static_cast<std::int32_t>(i / 10 % 30));
    }
    return samples;
}

std::set<int> labelsOf(const ClientSplit& split, std::int64_t client) {
    std::set<int> labels;
    for (const std::int64_t sample : split.samplesOf(client)) labels.insert(static_cast<int>(sample % 10));
    return labels;
}

double divergenceOf(const SplitSpec& split) {
    const Samples samples = samplesOf(1000);
    return labelDivergence(labelCounts(splitAmongClients(specWith(split), samples), samples), 10);
}

}  // namespace

class TestClientSplit : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void everySample_isOneClients_data() {
        QTest::addColumn<int>("kind");
        QTest::addColumn<double>("skew");
        const char* names[]{"iid", "shards", "dirichlet", "labels", "writers"};
        for (int kind = 0; kind < 5; ++kind)
            for (const double skew : {0.0, 1.5})
                QTest::addRow("%s skew=%g", names[kind], skew) << kind << skew;
    }
    void everySample_isOneClients() {
        QFETCH(int, kind);
        QFETCH(double, skew);
        const SplitSpec splits[]{IidSplit{}, ShardsSplit{}, DirichletSplit{}, LabelsSplit{}, WritersSplit{}};
        for (const std::int64_t clients : {1, 7, 20, 77}) {
            RunSpec spec = specWith(splits[kind], clients);
            spec.quantitySkew = skew;
            if (kind == 3 && clients == 1) continue;  // eight labels belong to no client
            const Samples samples = samplesOf(1000);
            const ClientSplit split = splitAmongClients(spec, samples);
            QCOMPARE(split.clients(), clients);
            std::set<std::int64_t> seen;
            for (std::int64_t client = 0; client < clients; ++client) {
                QVERIFY(!split.samplesOf(client).empty());
                for (const std::int64_t sample : split.samplesOf(client)) QVERIFY(seen.insert(sample).second);
            }
            QCOMPARE(seen.size(), std::size_t{1000});
            // The same again, and another with another seed.
            const ClientSplit again = splitAmongClients(spec, samples);
            spec.seed = 2;
            const ClientSplit other = splitAmongClients(spec, samples);
            const auto first = split.samplesOf(0);
            QVERIFY(std::ranges::equal(first, again.samplesOf(0)));
            if (clients > 1) QVERIFY(!std::ranges::equal(first, other.samplesOf(0)));
        }
    }

    void iid_hasEquallyMany_andSkewDoesNot() {
        RunSpec spec = specWith(IidSplit{}, 7);
        const auto even = splitAmongClients(spec, samplesOf(1000));
        const auto [least, most] = std::ranges::minmax(even.amounts());
        QVERIFY(most - least <= 1);
        spec.quantitySkew = 1;
        const auto skewed = splitAmongClients(spec, samplesOf(1000));
        QVERIFY(std::ranges::max(skewed.amounts()) > 3 * std::ranges::min(skewed.amounts()));
    }

    // McMahan et al. 2017: two of 200 shards of sorted data for each of 100 clients.
    void shards_holdFewLabels() {
        const auto split = splitAmongClients(specWith(ShardsSplit{2}, 100, 1000), samplesOf(1000));
        for (std::int64_t client = 0; client < 100; ++client) {
            QCOMPARE(split.amounts()[static_cast<std::size_t>(client)], 10);
            QVERIFY(labelsOf(split, client).size() <= 2);
        }
    }

    void labels_areAsManyAsWanted() {
        for (const std::int64_t each : {1, 3}) {
            const auto split = splitAmongClients(specWith(LabelsSplit{each}), samplesOf(1000));
            for (std::int64_t client = 0; client < 20; ++client)
                QCOMPARE(static_cast<std::int64_t>(labelsOf(split, client).size()), each);
        }
    }

    void writers_stayTogether() {
        const Samples samples = samplesOf(1000);
        const auto split = splitAmongClients(specWith(WritersSplit{}, 10), samples);
        std::set<int> seen;
        for (std::int64_t client = 0; client < 10; ++client) {
            std::set<int> own;
            for (const std::int64_t sample : split.samplesOf(client))
                own.insert(samples.writers[static_cast<std::size_t>(sample)]);
            for (const int writer : own) QVERIFY(seen.insert(writer).second);
        }
        QCOMPARE(seen.size(), std::size_t{30});
    }

    void divergence_growsAsClientsHaveLessInCommon() {
        const double iid = divergenceOf(IidSplit{}), mild = divergenceOf(DirichletSplit{100}),
                     strong = divergenceOf(DirichletSplit{0.1}), one = divergenceOf(LabelsSplit{1});
        QVERIFY2(iid < 0.25 && mild < strong && strong < one,
                 qPrintable(QString("%1 %2 %3 %4").arg(iid).arg(mild).arg(strong).arg(one)));
        QVERIFY(std::abs(one - 0.9) < 1e-9);  // half of |1 − 0.1| + 9 · 0.1
    }

    void leavingWorker_takesItsSamples_andTheOthersKeepTheirs() {
        const Samples samples = samplesOf(1000);
        RunSpec spec;
        spec.workers = 5;
        QCOMPARE(splitAmongWorkers(spec, samples).clients(), 0);  // iid: workers have no samples of their own
        spec.split = DirichletSplit{0.3};
        const ClientSplit all = splitAmongWorkers(spec, samples);
        QCOMPARE(all.clients(), 5);
        spec.workers = 3;
        spec.missingParts = {0, 3};
        const ClientSplit rest = splitAmongWorkers(spec, samples);
        QCOMPARE(rest.clients(), 3);
        QCOMPARE(partsOfWorkers(spec), (std::vector<std::int64_t>{1, 2, 4}));
        for (const auto& [now, before] : {std::pair{0, 1}, {1, 2}, {2, 4}})
            QVERIFY(std::ranges::equal(rest.samplesOf(now), all.samplesOf(before)));
    }

    void moreShardsThanSamples_isRefused() {
        try {
            splitAmongClients(specWith(ShardsSplit{51}), samplesOf(1000));
            QFAIL("it was taken");
        } catch (const BadInput& bad) {
            QVERIFY2(QString(bad.what()).contains("exceed the 1000 training samples"), bad.what());
        }
    }
};

RONDO_TEST(TestClientSplit)

}  // namespace tst_client_split

#include "tst_client_split.moc"
