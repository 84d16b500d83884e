// The figures of a run's verdict mean what the manual says, and the preview has the same ones.
#include <QTemporaryDir>
#include <QTest>
#include <boost/json/serialize.hpp>
#include <fstream>

#include "engine/base/quantity.h"
#include "engine/base/random.h"
#include "engine/data/sources/data_files.h"
#include "engine/preview/step_preview.h"
#include "engine/results/learning_checks.h"
#include "engine/results/verdict.h"
#include "engine/settings/run_spec_json.h"
#include "tests/support/message_facts.h"
#include "tests/support/places.h"
#include "tests/support/runs/small_runs.h"
#include "tests/support/test_main.h"

namespace tst_verdict {

using namespace rondo;
using namespace rondo::test;

RunSpec shortExample(const std::string& name) {
    RunSpec spec = *loadRunSpec(sourcePath("resources/runs/") + name + ".json");
    if (spec.stop.steps) spec.stop = {.steps = std::min<std::int64_t>(4, *spec.stop.steps)};
    return spec;
}

/// Trains on a table whose rows take these labels in turn. Its feature is noise, unless it is `telling`.
Report reportOnTable(const std::string& labels, bool telling) {
    const QTemporaryDir folder;
    const std::string train = folder.filePath("train.csv").toStdString(),
                      test = folder.filePath("test.csv").toStdString();
    Random random(3);
    for (const std::string& file : {train, test}) {
        std::ofstream table(file);
        table << "x,label\n";
        for (std::size_t row = 0; row < 400; ++row) {
            const char label = labels[row % labels.size()];
            table << random.normal() + (telling ? 9 * (label - 'a') : 0) << ',' << label << '\n';
        }
    }
    RunSpec spec = smallSpec(RunOn::Virtual, 1, 50);
    spec.data = CsvData{.path = train, .testPath = test};
    spec.model = LogisticModel{};
    spec.stop = {.steps = 120};
    return test::train(spec).report;
}

class TestVerdict : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void preview_saysWhatTheRunSays_data() {
        QTest::addColumn<QString>("overhead");
        QTest::newRow("first-run") << "links";
        QTest::newRow("pipeline-gpipe") << "bubble";
        QTest::newRow("pipeline-interleaved") << "bubble";
        QTest::newRow("large-llama3") << "Tensor-parallel";
    }
    void preview_saysWhatTheRunSays() {
        QFETCH(QString, overhead);
        const RunSpec spec = shortExample(QTest::currentDataTag());
        const Report report = train(spec).report;
        const auto text = QString::fromStdString(report.bottleneck.text());
        QCOMPARE(QString::fromStdString(previewVerdict(resolveRun(spec)).bottleneck.text()), text);
        QVERIFY2(text.contains(overhead), qPrintable(text));
        const StepAccount account = previewPrediction(resolveRun(spec)).account;
        const std::string figure = largeRunOf(spec)
                                       ? "omputation takes " + formatPercent(*timeSharesOf(report).compute)
                                       : " of each " + quantityText(secondsIn(account), Quantity::Time);
        QVERIFY2(text.contains(QString::fromStdString(figure)), qPrintable(text));
    }

    void bubble_isTheTextbooksWithFreeMessages_andIncludesWaitingForThem() {
        RunSpec spec = shortExample("pipeline-gpipe");
        compareClosely(*timeSharesOf(train(spec).report).bubble, 3.0 / 11, 1e-6, "(p − 1) / (m + p − 1)");
        spec.cluster.times.messageMs = 0.5;
        compareClosely(*timeSharesOf(train(spec).report).bubble, 12.0 / 36, 1e-6,
                       "six messages on the critical path");
    }

    void accuracy_isComparedWithTheMostFrequentClass() {
        const Report noise = reportOnTable("bbbbabbbbb", false);
        QCOMPARE(noise.data.majority, (MajorityBaseline{1, 0.9}));
        VERIFY_FACTS(verdictOn(noise).text,
                     "…does not beat the majority baseline…\"b\", gives 90%…AUC is 0.4…");
        VERIFY_FACTS(verdictOn(reportOnTable("aaabc", false)).text, "…majority baseline…60%…");

        const Report learnt = reportOnTable("bbbbabbbbb", true);
        QVERIFY(learnt.data.majority && noLearningSentences(learnt).empty());
        QVERIFY(!reportOnTable("ab", true).data.majority);
    }

    void phones_areCountedInTheLastRoundThatHadAny() {
        using enum ClientsDescribed::Seat;
        Report report{.spec = shortExample("phones")};
        const auto verdictAfter = [&](std::initializer_list<ClientsDescribed::Seat> seats) {
            ClientsDescribed described;
            for (const auto seat : seats) described.devices.push_back(static_cast<std::uint8_t>(seat));
            report.signs.take(described);
            return verdictOn(readReport(boost::json::serialize(toJson(report))).value());
        };
        QCOMPARE(verdictAfter({Empty, Empty, Empty}).text, std::string("The first round waits for a phone."));
        QCOMPARE(verdictAfter({Empty, Simulated, Simulated}).headline,
                 std::string("All clients are simulated"));
        for (const Verdict& verdict :
             {verdictAfter({Phone, Simulated, Simulated}), verdictAfter({Empty, Empty, Empty})})
            QCOMPARE(verdict.headline, std::string("The clients are 1 real phone and 2 simulated"));
    }

    void brokenCheck_isNotCalledAWrongSolution_whateverItsFeedbackSays() {
        const auto headlineOf = [](const char* graded) {
            return verdictOn(
                       readReport(
                           std::string(
                               R"({"spec": {"origin": "script"}, "check": {"exercise": "ring", "passed": false,
                "correct": false, "feedback": "It raised.", "costs": [])") +
                           graded + "}}")
                           .value())
                .headline;
        };
        QCOMPARE(headlineOf(R"(, "graded": true)"), std::string("Not solved"));
        QCOMPARE(headlineOf(R"(, "graded": false)"), std::string("Not graded"));
        QCOMPARE(headlineOf(""), std::string("Not passed"));  // from a version that did not record it
    }

    void costOfUnequalStages_isWhatBalancingGains() {
        RunSpec spec = shortExample("pipeline-unbalanced");
        const Report unequal = train(spec).report;
        QCOMPARE(unequal.bottleneck.rank, std::optional(3));
        stagesOf(spec)->cut = CutBy::Time;
        stagesOf(spec)->cutAt.clear();
        compareClosely(unequal.bottleneck.fraction, 1 - train(spec).report.seconds / unequal.seconds, 0.01,
                       "the gain");
    }
};

RONDO_TEST(TestVerdict)

}  // namespace tst_verdict

#include "tst_verdict.moc"
