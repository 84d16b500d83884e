#include <QTest>

#include "engine/results/class_scores.h"
#include "engine/training/coordinator/prediction_log.h"
#include "tests/support/test_main.h"

namespace tst_class_scores {

using namespace rondo;

namespace {

/// Class 2 is never predicted, class 3 is only predicted, and class 4 does not occur at all.
ConfusionMatrix unevenMatrix() {
    const std::vector labels{0, 0, 0, 0, 0, 0, 1, 1, 1, 2}, predicted{0, 0, 0, 0, 0, 1, 1, 0, 3, 0};
    ConfusionMatrix matrix(5);
    for (std::size_t i = 0; i < labels.size(); ++i) matrix.add(labels[i], predicted[i]);
    return matrix;
}

Scores scoresWithCells(int classes) {
    Scores scores{.confusion = ConfusionMatrix(classes)};
    for (int cell = 0; cell < classes * classes; ++cell) scores.confusion.add(cell / classes, cell % classes);
    return scores;
}

}  // namespace

class tst_class_scores : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    /// The expected values are those of scikit-learn's precision_recall_fscore_support.
    void macroAverage_agreesWithScikitLearn() {
        const std::vector<ClassCounts> classes = unevenMatrix().byClass();
        const ClassScores macro = macroAverage(classes).value();
        QCOMPARE(macro.precision, 0.3035714285714286);
        QCOMPARE(macro.recall, 0.2916666666666667);
        QCOMPARE(macro.f1, 0.2923076923076923);
        QVERIFY(!scoresOf(classes[4]));
        QCOMPARE(weakestClass(classes), std::optional<std::size_t>(2));
    }

    void event_holdsTheWholeMatrix() {
        QVERIFY(ConfusionMatrix(unevenMatrix().toEvent()).byClass() == unevenMatrix().byClass());
    }

    void impossibleEvent_givesNoClasses() {
        for (const PredictionsCounted& event :
             {PredictionsCounted{{}, 0, 2, {4}, {1}, {}}, PredictionsCounted{{}, 0, 2, {-1}, {1}, {}},
              PredictionsCounted{{}, 0, 2, {0}, {-1}, {}}, PredictionsCounted{{}, 0, 2, {0, 0}, {1}, {}},
              PredictionsCounted{{}, 0, 1 << 30, {0}, {1}, {}}, PredictionsCounted{{}, 0, -3, {0}, {1}, {}}})
            QCOMPARE(ConfusionMatrix(event).classes(), 0);
    }

    void auc_countsATieHalf_andNeedsBothLabels() {
        using Labels = std::vector<std::uint8_t>;
        QCOMPARE(rocAuc(std::vector{1.F, 2.F, 2.F, 3.F}, Labels{0, 0, 1, 1}), std::optional(3.5 / 4));
        QCOMPARE(rocAuc(std::vector{7.F, 7.F, 7.F}, Labels{0, 1, 0}), std::optional(0.5));
        QVERIFY(!rocAuc(std::vector{1.F, 2.F}, Labels{1, 1}) && !rocAuc(std::vector{NAN, 2.F}, Labels{0, 1}));
    }

    void tenClasses_areRecordedAtEveryEvaluation() {
        const Dataset data;
        PredictionLog log(data);
        for (int step = 1; step <= 50; ++step)
            QCOMPARE(std::get<PredictionsCounted>(log.add(step, scoresWithCells(10)).value()).step, step);
        QVERIFY(!log.flush());
    }

    void manyClassesOrClients_areRecordedRarely_butAlwaysAtTheEnd() {
        for (const bool hasClients : {false, true}) {
            const Dataset data;
            PredictionLog log(data);
            if (hasClients) log.scoreClientsWith([](auto) { return std::vector<float>(10'000); });
            int recorded = 0;
            for (int step = 1; step <= 300; ++step)
                recorded += log.add(step, scoresWithCells(hasClients ? 2 : 100)) ? 1 : 0;
            QVERIFY2(recorded >= 5 && recorded <= 15, qPrintable(QString::number(recorded)));
            QCOMPARE(std::get<PredictionsCounted>(log.flush().value()).step, 300);
        }
    }
};

RONDO_TEST(tst_class_scores)

}  // namespace tst_class_scores

#include "tst_class_scores.moc"
