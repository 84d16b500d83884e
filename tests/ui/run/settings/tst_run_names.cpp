// Runs are named by what the user changed in the form, whatever the form adjusted along with it.
#include <QTest>

#include "engine/results/run_names.h"
#include "engine/settings/setting_words.h"
#include "tests/support/test_main.h"
#include "ui/run/settings/settings_document.h"

namespace tst_run_names {

using namespace rondo;
using namespace rondo::ui;

namespace {

QStringList listOf(const std::vector<std::string>& texts) {
    QStringList list;
    for (const std::string& text : texts) list << QString::fromStdString(text);
    return list;
}

}  // namespace

class TestRunNames final : public QObject {
    Q_OBJECT
    RunSpec choose(Strategy strategy) {
        document_->chooseStrategy(strategy);
        return document_->validSpec();
    }
    RunSpec change(const std::string& path, const boost::json::value& value) {
        document_->change(path, value, false);
        return document_->validSpec();
    }

    std::unique_ptr<SettingsDocument> document_;

  private Q_SLOTS:
    void init() {
        document_ = std::make_unique<SettingsDocument>();
        document_->startNew();
    }

    void fourStrategies_areCalledByTheirNames() {
        const std::vector runs{choose(Strategy::ParameterServer), choose(Strategy::AllReduce),
                               choose(Strategy::Federated), choose(Strategy::Pipeline)};
        QCOMPARE(listOf(namesOfRuns(runs)),
                 QStringList({"Parameter server", "Ring", "FedAvg", "1F1B pipeline"}));
        QCOMPARE(sideEffectSentence(runs[0], runs[1]), "");
        QVERIFY(runs[3].model != runs[1].model && runs[3].batch != runs[1].batch);
        const QString caveat = QString::fromStdString(sideEffectSentence(runs[3], runs[1]));
        QVERIFY2(caveat.contains("model") && caveat.contains("batch size"), qPrintable(caveat));
    }

    void oneClick_isOneChange_data() {
        QTest::addColumn<bool>("onThisPc");
        QTest::newRow("simulated") << false;
        QTest::newRow("this PC") << true;
    }
    void oneClick_isOneChange() {
        QFETCH(bool, onThisPc);
        QStringList wrong;
        const auto expectOne = [&](const RunSpec& a, const RunSpec& b) {
            for (const QStringList& changes : {listOf(changesFrom(a, b)), listOf(changesFrom(b, a))})
                if (changes.size() != 1) wrong << changes.join(" + ");
        };
        constexpr int kStrategies = static_cast<int>(Strategy::Serving) + 1;
        for (int from = 0; from < kStrategies; ++from)
            for (int to = from + 1; to < kStrategies; ++to) {
                document_->startNew();
                const RunSpec simulated = choose(static_cast<Strategy>(from));
                const RunSpec before = onThisPc ? change("run_on", "this_pc") : simulated;
                if (to == from + 1 && before.runOn != simulated.runOn) expectOne(simulated, before);
                expectOne(before, choose(static_cast<Strategy>(to)));
            }
        wrong.removeDuplicates();
        QVERIFY2(wrong.isEmpty(), qPrintable(wrong.join('\n')));
    }

    void theStrategy_comesFirst_thenThePlace_thenTheRest() {
        const RunSpec first = document_->validSpec(), eight = change("workers", 8);
        choose(Strategy::ParameterServer);
        const RunSpec async = change("algorithm.mode", "async"), threads = change("run_on", "threads");
        QCOMPARE(listOf(changesFrom(first, threads)),
                 QStringList({"the async parameter server on threads", "8 workers"}));
        QCOMPARE(listOf(namesOfRuns(std::vector{first, eight, async})),
                 QStringList({"Ring, 4 workers", "Ring, 8 workers", "Async parameter server, 8 workers"}));
    }

    void aLongName_leavesOutWhatMostRunsShare() {
        const RunSpec plain = document_->validSpec();
        std::vector runs(4, plain);
        runs[1].workers = 8;
        runs[2].runOn = RunOn::Threads;
        runs[3] = choose(Strategy::ParameterServer);
        QCOMPARE(listOf(namesOfRuns(runs)),
                 QStringList({"Ring", "Ring, 8 workers", "Ring on threads", "Parameter server"}));
    }

    void moreStages_doNotNameTheirModel() {
        const RunSpec four = choose(Strategy::Pipeline), six = change("workers", 6);
        QVERIFY(four.model != six.model);
        QCOMPARE(listOf(changesFrom(four, six)), QStringList{"6 stages"});
    }

    void aLiveFault_isAChange_andAPlannedOneIsNot() {
        RunSpec planned = document_->validSpec();
        planned.faults.push_back({.kind = FaultKind::Pause, .worker = 0, .atStep = 3});
        std::vector<FaultHappened> happened(2);
        happened[0].kind = FaultKind::Pause;
        happened[0].stamp.rank = Rank{0};
        happened[1].kind = FaultKind::Kill;
        happened[1].stamp.rank = Rank{2};
        QVERIFY(withLiveFaults(planned, std::span(happened).first(1)) == planned);
        const RunSpec plain = document_->validSpec();
        QCOMPARE(listOf(namesOfRuns(std::vector{plain, withLiveFaults(plain, std::span(happened).last(1))})),
                 QStringList({"No faults", "Worker 2 killed"}));
    }
};

RONDO_TEST(TestRunNames)

}  // namespace tst_run_names

#include "tst_run_names.moc"
