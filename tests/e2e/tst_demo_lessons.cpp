// Whole examples as pages of a lecture. `rondo-cli run --answer` says which alternative is best.
#include <QJsonArray>
#include <QJsonDocument>
#include <QJsonObject>
#include <QProcess>

#include "engine/data/sources/data_files.h"
#include "tests/support/exhaustive.h"
#include "tests/support/test_main.h"
#include "tests/support/window/keep_picture.h"
#include "tests/support/window/lesson_student.h"
#include "tests/support/window/on_screen.h"
#include "tests/support/window/window_folder.h"
#include "ui/run/settings/presets.h"
#include "ui/views/panels/message_bar.h"

namespace tst_demo_lessons {

using namespace rondo;
using namespace rondo::ui;
using namespace rondo::test;

/// Empty if it fails.
QJsonObject printedBy(const QStringList& arguments) {
    QProcess process;
    process.setProcessChannelMode(QProcess::ForwardedErrorChannel);
    process.start(buildPath("app/rondo-cli"), arguments + QStringList("--json"));
    process.waitForFinished(-1);
    return process.exitCode() == 0 ? QJsonDocument::fromJson(process.readAll()).object() : QJsonObject();
}

class TestDemoLessons final : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void aVote_hasOneRightAnswer_data() {
        QTest::addColumn<QList<double>>("accuracies");
        QTest::addColumn<QString>("options");
        const double failed = std::nan("");
        QTest::newRow("a winner") << QList{0.5, 0.9} << "0 [1] About the same";
        QTest::newRow("alike") << QList{0.89, 0.9, 0.895} << "0 1 2 [About the same]";
        QTest::newRow("two share the lead") << QList{0.89, 0.5, 0.9} << "1 [2] About the same";
        QTest::newRow("one has no value") << QList{failed, 0.1} << "0 [1] About the same";
        QTest::newRow("none has") << QList{failed, failed} << "";
    }
    void aVote_hasOneRightAnswer() {
        QFETCH(QList<double>, accuracies);
        std::vector<NamedOutcome> runs;
        for (const double accuracy : accuracies) {
            Report report;
            report.status = RunState::Finished;
            report.testAccuracy = accuracy;
            runs.push_back({std::to_string(runs.size()), RunOutcome::of(report)});
        }
        const QuestionDraft vote = voteOn(Metric::TestAccuracy, runs).value_or(QuestionDraft());
        QStringList shown;
        for (const std::string& option : vote.options)
            shown << QString(shown.size() == vote.right ? "[%1]" : "%1").arg(option.c_str());
        QTEST(shown.join(' '), "options");
    }

    void anExample_becomesALesson_data() {
        QTest::addColumn<QString>("file");
        const QStringList usual{"server-or-ring", "pipeline-gpipe", "break-no-feedback"};
        for (const Preset& example : findPresets(sourcePath("resources/runs"))) {
            const QString name = QFileInfo(example.file).baseName();
            const auto spec = loadRunSpec(example.file.toStdString());
            if (spec && spec->runOn == RunOn::Virtual && example.isDemo() &&
                resolveRun(*spec).data().shapeKnown &&
                !example.question.measures(Metric::ReconstructionError) &&
                (exhaustive() || usual.contains(name)))
                QTest::newRow(qPrintable(name)) << example.file;
        }
    }
    void anExample_becomesALesson() {
        QFETCH(QString, file);
        WindowFolder folder(kEngine);
        const QString lecture = folder.write("talk.md", "# Talk\nFormat: 3\n## Welcome\n");
        folder.session().keep(kLectureKey, lecture);
        const auto window = folder.open();
        window->show();
        window->openFirst(file);
        window->showPlace(Place::Lab);
        const auto actions = window->findChildren<QAction*>();
        (*std::ranges::find(actions, "Add the whole example", &QAction::text))->trigger();
        QTRY_VERIFY_WITH_TIMEOUT(!window->messages().text().contains("as soon as"), 600'000);
        QTRY_VERIFY2_WITH_TIMEOUT(window->lessons().player(), qPrintable(window->messages().text()), 600'000);
        const Lesson lesson = window->lessons().player()->lesson();
        QVERIFY(printedBy({"lesson", "check", lecture, "--run"}).contains("pages"));

        const LessonQuestion& vote = lesson.pages.at(1).question.value();
        QCOMPARE(vote.revealedOn, std::ssize(lesson.pages) - 1);
        QVERIFY(!lesson.pages[1].view && lesson.pages[1].needs.empty());
        const Metric metric = window->document().example().question.measure.front();
        const double sign = infoOf(metric).better == MetricInfo::Better::Lower ? -1 : 1;
        std::vector<std::optional<double>> merits;
        for (const auto alternative :
             printedBy({"run", file, "--answer", "--quiet"})["alternatives"].toArray()) {
            const QJsonValue value = alternative.toObject()["values"][0];
            merits.push_back(value.isDouble() ? std::optional(sign * value.toDouble()) : std::nullopt);
        }
        const std::vector<std::string>& runs = lesson.pages.back().view->runs;
        QCOMPARE(runs.size(), merits.size());
        const auto best = std::ranges::max_element(merits);
        const bool areAlike = std::ranges::all_of(merits, [&](const std::optional<double>& merit) {
            return merit && !differsNotably(metric, sign * *merit, sign * **best);
        });
        QCOMPARE(vote.options[vote.right],
                 areAlike ? "About the same" : lesson.run(runs[best - merits.begin()])->label);

        window->showPlace(Place::Course);
        window->setTheme(Theme::projector());
        window->messages().dismissAll();
        LessonScreen& screen = *window->lessons().screen();
        screen.setMode(LessonMode::Presenting);
        for (int page = 1; page < std::ssize(lesson.pages); ++page) {
            window->lessons().player()->goTo(page);
            QVERIFY(LessonStudent(*window).waitForRuns());
            QVERIFY2(page == 1 || !screen.stage().view()->isBlank(), lesson.pages[page].title.c_str());
            keepPicture(*window, QString("demo-%1-%2").arg(QTest::currentDataTag()).arg(page));
        }
    }
};

RONDO_TEST(TestDemoLessons)

}  // namespace tst_demo_lessons

#include "tst_demo_lessons.moc"
