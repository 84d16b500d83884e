// Every example has a question, and each alternative of its controls changes a result on the screen, in a
// shortened run. By default, a few examples try one alternative of each control. If RONDO_SCREENSHOTS names a
// folder, each example runs in full, and is saved there after one change.
#include <QPushButton>
#include <QTest>

#include "engine/lessons/conclusions.h"
#include "tests/support/exhaustive.h"
#include "tests/support/test_main.h"
#include "tests/support/window/example_input.h"
#include "tests/support/window/keep_picture.h"
#include "tests/support/window/on_screen.h"
#include "tests/support/window/text_audit.h"
#include "tests/support/window/window_folder.h"
#include "ui/pages/course/player/lesson_list.h"
#include "ui/pages/lab/example_answers.h"
#include "ui/views/panels/comparison_model.h"
#include "ui/views/panels/message_bar.h"
#include "ui/views/panels/preset_hint.h"

namespace tst_example_controls {

using namespace rondo;
using namespace rondo::ui;

class TestExampleControls final : public QObject {
    Q_OBJECT
    /// The row of the Compare tab, the consensus distance, the queue's length, and how the run ended.
    QStringList shownResults() const {
        const auto run = KeptRun::of(window_->store());
        if (!run) return {window_->controller().failure()};
        KeptRuns none;
        const ComparisonModel table(none);
        QStringList results{run->status,
                            QString::number(run->metrics[Metric::ConsensusDistance].value_or(0), 'g', 3)};
        for (int column = ComparisonModel::Workers; column < table.columnCount(); ++column)
            if (table.figure(*run, column)) results << table.textOf(*run, column);
        return results;
    }
    bool runEnds() const {
        if (!window_->controller().busy()) window_->startRun();
        window_->controller().setSpeed(0);
        return QTest::qWaitFor([this] { return !window_->controller().busy(); }, 250'000);
    }
    void shorten() const {
        RunSpec spec = window_->document().validSpec();
        const bool hasBatteries = std::ranges::any_of(
            spec.cluster.devices, [](const auto& kind) { return kind.batteryJoules.has_value(); });
        const bool changesLater =
            !spec.faults.empty() || hasBatteries || (stagesOf(spec) && stagesOf(spec)->freezeAfter > 0);
        if (takesPictures_ || changesLater || serves(spec) || traitsOf(spec).represented) return;
        if (clientsOf(spec) && spec.stop.epochs) return;
        spec.stop = clientsOf(spec)         ? StopSpec{.rounds = 2, .accuracy = spec.stop.accuracy}
                    : spec.weights.modelled ? StopSpec{.steps = 1}
                                            : StopSpec{.steps = traitsOf(spec).stepsPerRound > 1 ? 100 : 12};
        window_->document().changeTo(spec, "stop");
    }
    QString verdict() const { return window_->findChild<PresetHint*>()->verdict(); }
    /// A shortened run may contradict the explanation, which must still fit where a full run shows it.
    void showWithheldExplanation(const Theme& theme) const {
        const Preset& example = window_->document().example();
        const QuestionPage& page = window_->setup().questionPage();
        std::vector<std::optional<RunOutcome>> outcomes;
        for (const auto& spec : page.alternatives()) {
            const auto* result = spec ? window_->findChild<ExampleAnswers*>()->resultOf(*spec) : nullptr;
            outcomes.push_back(result ? std::optional(result->outcome) : std::nullopt);
        }
        if (!Conclusions::of(example.question).refute(example.why.toStdString(), outcomes)) return;
        for (QLabel* label : page.findChildren<QLabel*>()) {
            if (label->text() == example.why) label->parentWidget()->show();
            if (label->text() == example.hint && theme.sparse) label->hide();
        }
    }
    /// The screen that answers the question, in the theme that has the least room for it.
    QStringList problemsOfAnswer() const {
        QStringList problems;
        if (!QTest::qWaitFor([this] { return window_->findChild<ExampleAnswers*>()->comparesRuns(); },
                             60'000))
            problems << "no answer: " + verdict();
        window_->show();
        for (const Theme* theme : {&Theme::light(), &Theme::projector()}) {
            if (!takesPictures_ && !theme->sparse) continue;
            if (takesPictures_) window_->setTheme(*theme);
            showWithheldExplanation(*theme);
            test::settleLayouts();
            test::keepPicture(*window_, QString("answer-%1-%2").arg(theme->name, QTest::currentDataTag()));
            problems << test::textProblems(*window_);
            const QWidget* why = window_->findChild<QLabel*>("exampleWhy");
            if (why->visibleRegion().boundingRect() != why->rect()) problems << "the explanation is cut off";
            if (window_->messages().count() > 0) problems << "a message covers the answer";
        }
        window_->hide();
        problems.removeIf(
            [](const QString& problem) { return problem.contains("mnist-10k"); });  // it scrolls
        return problems;
    }
    static std::vector<boost::json::value> alternativesToTry(const ExampleControl& control,
                                                             const QString& own) {
        std::vector<boost::json::value> others;
        for (const boost::json::value& value : control.values)
            if (fieldText(value) != own) others.push_back(value);
        if (!test::exhaustive() && others.size() > 1) others.resize(1);
        return others;
    }

    test::WindowFolder folder_{test::kEngine};
    std::unique_ptr<MainWindow> window_;
    const std::vector<Preset> examples_ = findPresets(test::sourcePath("resources/runs"));

    const bool takesPictures_ = qEnvironmentVariableIsSet("RONDO_SCREENSHOTS");

  private Q_SLOTS:
    void initTestCase() {
        QApplication::setStyle(QStringLiteral("Fusion"));
        window_ = folder_.open(false);
        window_->setTheme(Theme::projector());
    }
    void cleanupTestCase() { window_.reset(); }

    void everyExample_asksAQuestionOfItsOwn() {
        const auto lessons = findLessons(test::sourcePath("resources/lessons"));
        QSet<QString> questions;
        for (const Preset& example : examples_) {
            QVERIFY2(example.question.text.ends_with('?'), qPrintable(example.file));
            QVERIFY2(!example.question.controls.empty() && example.question.controls.size() <= 3,
                     qPrintable(example.file));
            QVERIFY2(example.lesson.isEmpty() ||
                         std::ranges::count(lessons, example.lesson, &LessonEntry::name) == 1,
                     qPrintable(example.lesson));
            questions << QString::fromStdString(example.question.text);
        }
        QCOMPARE(questions.size(), std::ssize(examples_));
    }

    void unequalWorkers_haveAButtonThatChangesTheSplit() {
        window_->openFirst(test::sourcePath("resources/runs/unequal-workers.json"));
        window_->setup().showQuestion(false);
        const auto buttons = window_->findChildren<QPushButton*>();
        const auto button = std::ranges::find(buttons, QStringLiteral("Split equally"), &QPushButton::text);
        QVERIFY(button != buttons.end() && (*button)->isVisibleTo(window_.get()));
        QTest::mouseClick(*button, Qt::LeftButton);
        QCOMPARE((*button)->text(), QStringLiteral("Split by speed"));
        QCOMPARE(window_->document().validSpec().batchSplit, BatchSplit::Equal);
    }

    void alternatives_runAndChangeAResult_data() {
        QTest::addColumn<std::size_t>("index");
        for (std::size_t i = 0; i < examples_.size(); ++i)
            QTest::newRow(qPrintable(QFileInfo(examples_[i].file).baseName())) << i;
    }
    void alternatives_runAndChangeAResult() {
        if (!takesPictures_)
            SKIP_UNLESS_ROW("tree-or-ring", "pipeline-gpipe", "phones", "serve-model-parallel");
        QFETCH(std::size_t, index);
        const Preset& example = examples_[index];
        SettingsDocument& document = window_->document();
        window_->openFirst(example.file);
        QVERIFY(window_->setup().showsQuestion());
        QCOMPARE(window_->setup().questionPage().editors().size(), example.question.controls.size());
        if (!document.resolved().data().shapeKnown) {
            const QString mnist = test::sourcePath("../shared/data/mnist-10k");
            if (!QFileInfo::exists(mnist)) QSKIP("This example needs the MNIST files.");
            document.change("data.path", boost::json::value(mnist.toStdString()), false);
        }
        shorten();
        const RunSpec original = document.validSpec();
        if (example.question.measures(Metric::ReconstructionError))
            Q_EMIT window_->setup().questionPage().controlReleased();
        QVERIFY(runEnds());
        const QStringList before = shownResults();
        QStringList problems;
        bool isFirstChange = true;
        // The document has respelt the alternatives as the form does.
        for (const ExampleControl& control : std::vector(document.example().question.controls)) {
            if (takesPictures_ && !isFirstChange) break;
            // The form's rows also have the defaults that the JSON leaves out.
            const std::vector<FormRow> rows = document.rows();
            const auto row = std::ranges::find(rows, control.path, &FormRow::path);
            const boost::json::value stated = valueAt(document.json(), control.path);
            const bool isList = row != rows.end() && row->editor == FormRow::Editor::List;
            const boost::json::value shown = stated.is_null() && row != rows.end() ? row->value : stated;
            const QString own = fieldText(isList ? control.valueIn(document.validSpec()) : shown);
            QVERIFY2(control.values.empty() || std::ranges::count(control.values, own, fieldText) == 1,
                     control.path.c_str());
            for (const boost::json::value& value : alternativesToTry(control, own)) {
                const QString what = QString::fromStdString(control.path) + '=' + fieldText(value);
                QVERIFY2(test::chooseAlternative(window_->setup(), control, fieldText(value)),
                         qPrintable(what));
                QVERIFY2(document.problems().empty(), qPrintable(what + ": " + document.problemText()));
                QVERIFY(runEnds());
                if (window_->store().state() != RunState::Finished)
                    problems << what + ": " + window_->controller().failure();
                if (shownResults() == before) problems << what + " changes nothing";
                if (std::exchange(isFirstChange, false)) problems << problemsOfAnswer();
                if (takesPictures_) qInfo("%s", qUtf8Printable(verdict()));
                if (takesPictures_) break;
                // The way back must restore the example, which need not run again.
                QVERIFY(test::chooseAlternative(window_->setup(), control, own));
                RunSpec back = document.validSpec();
                back.name = original.name;
                if (back != original) problems << "after " + what + ": " + differenceWords(back, original);
                if (window_->controller().busy()) window_->controller().stop();
                QTRY_VERIFY_WITH_TIMEOUT(!window_->controller().busy(), 60'000);
            }
        }
        QVERIFY2(problems.isEmpty(), qUtf8Printable(problems.join('\n')));
    }
};

RONDO_TEST(TestExampleControls)

}  // namespace tst_example_controls

#include "tst_example_controls.moc"
