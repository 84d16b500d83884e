// The edits of a lecture, judged by the saved file: by Qt's Markdown, by `rondo-cli lesson check`, and by its
// bytes.
#include <QDirIterator>
#include <QProcess>
#include <QRandomGenerator>
#include <QTemporaryDir>
#include <QTest>
#include <QTextBlock>
#include <QTextDocument>
#include <boost/json/serialize.hpp>

#include "engine/events/recording.h"
#include "engine/lessons/lecture/lecture.h"
#include "engine/lessons/lecture/typed_text.h"
#include "engine/lessons/lesson_check.h"
#include "engine/lessons/lesson_settings.h"
#include "engine/lessons/page_recording.h"
#include "engine/lessons/quoted_text.h"
#include "engine/settings/run_spec_json.h"
#include "tests/support/exhaustive.h"
#include "tests/support/places.h"
#include "tests/support/test_main.h"
#include "ui/html/text_nodes.h"
#include "ui/pages/course/markdown.h"
#include "ui/run/settings/presets.h"

namespace tst_lecture_file {

using namespace rondo;

const std::string kPresets = test::sourcePath("resources/runs");

/// The exit code and everything that it prints.
std::pair<int, QString> cli(const QStringList& arguments) {
    QProcess process;
    process.setProcessChannelMode(QProcess::MergedChannels);
    process.start(test::buildPath("app/rondo-cli"), arguments);
    process.waitForFinished(-1);
    return {process.exitCode(), QString::fromUtf8(process.readAll())};
}

QString said(const Problems& problems) {
    return QString::fromStdString(textOf(problems));
}

QByteArray bytesOf(const QString& name) {
    QFile file(name);
    return file.open(QIODevice::ReadOnly) ? file.readAll() : QByteArray();
}

void writeBytes(const QString& name, const QByteArray& bytes) {
    QFile file(name);
    QVERIFY(file.open(QIODevice::WriteOnly) && file.write(bytes) == bytes.size());
}

QByteArray encodedEventsIn(const QString& recording) {
    std::vector<std::byte> bytes;
    for (const Event& event : valueOrThrow(readRecording(recording.toStdString())).events)
        encode(event, bytes);
    return QByteArrayView(bytes).toByteArray();
}

QString shownText(const LessonPage& page) {
    QTextDocument document;
    document.setMarkdown(QString::fromStdString(quotedMarkdown(page.text, {})), ui::kMarkdownWithoutHtml);
    return document.toPlainText();
}

const char* const kByHand = R"(# By hand
Format: 2
Group: gradients
Minutes: 5
Learn: nothing

## Two workers
Paper: Somebody, *A title* (2009)

A [[ring all-reduce|ring]] of {{spec.workers}} workers is **faster**,
wrapped   by hand.

- one
- two

```open two
  preset:   simulated-ring-8
set: workers=2
set: stop.steps=3
```
```run
```
```claims
"**faster**": given
```

## Four workers
More.
```open four
from: two
set: workers=4
```
```run
```

## Its timeline
Look.
```view timeline
note step: one step
```

## Code
Words.
```code python
## no page
Outcome: none
```
)";

class TestLectureFile final : public QObject {
    Q_OBJECT
    QTemporaryDir recordings_;
    std::unique_ptr<QTemporaryDir> folder_;

    QString file() const { return folder_->filePath("Week 6/Week 6.md"); }
    PageSubject::Run recorded(const QString& name, const QString& example, const QStringList& changes) const {
        const QString recording = recordings_.filePath(name + ".rondo");
        QStringList arguments{"run", example, "--quiet", "--record", recording};
        for (const QString& change : changes) arguments << "--set" << change;
        if (!QFile::exists(recording)) cli(arguments);
        return {{}, recording.toStdString()};
    }
    PageSubject::Run ring(int workers) const {
        return recorded(QString("ring-%1").arg(workers), "simulated-ring-8",
                        {QString("workers=%1").arg(workers), "stop.steps=4"});
    }
    Lecture lectureOfRings(std::initializer_list<int> sizes) const {
        Lecture lecture = Lecture::create(file().toStdString(), "Week 6", kPresets);
        for (const int workers : sizes) valueOrThrow(lecture.addPage({{ring(workers)}, "topology"}));
        return lecture;
    }
    Lecture lectureByHand(const QByteArray& bytes = kByHand) const {
        QDir().mkpath(QFileInfo(file()).path());
        writeBytes(file(), bytes);
        return valueOrThrow(Lecture::open(file().toStdString(), kPresets));
    }
    Lesson saved() const { return valueOrThrow(readLesson(file().toStdString(), kPresets)); }
    QString whyNotChecked() const {
        const auto [code, output] = cli({"lesson", "check", file(), "--run"});
        return code == 0 ? QString() : output;
    }

  private Q_SLOTS:
    void init() { folder_ = std::make_unique<QTemporaryDir>(); }

    void typedWords_appearAsTyped() {
        const QStringList pieces{"## ",    "# ",      "```", "Outcome: ", "Paper: ", "Show: ", "{{",  "}}",
                                 "[[",     "]]",      "\\",  "*",         "**",      "_",      "- ",  "1. ",
                                 "2) ",    "> ",      "<b>", "&amp;",     "|",       "---",    "===", "~~",
                                 "[a](b)", "![a](b)", "x",   "3.5",       "größe",   "…",      ": ",  "+ ",
                                 "\n",     "\n",      "`",   "$x$"};
        Lecture lecture = lectureOfRings({2, 3});
        QRandomGenerator random(7);
        for (int round = 0; round < 400; ++round) {
            QString typed;
            for (int count = random.bounded(1, 9); count > 0; --count)
                typed += pieces[random.bounded(pieces.size())];
            QCOMPARE(said(lecture.setText(0, typed.toStdString())), "");
            QCOMPARE(said(lecture.setTitle(0, typed.toStdString())), "");
            const Lesson lesson = valueOrThrow(parseLesson(bytesOf(file()).toStdString(), "x.md"));
            QCOMPARE(lesson.pages.size(), 2);
            const LessonPage& page = lesson.pages.front();
            QVERIFY2(page.view && page.outcomes.empty() && page.papers.empty(), qPrintable(typed));
            // Only the marks of lists and emphasis may vanish.
            static const QRegularExpression kMarks(R"([*_]|- |1\. )");
            const auto compared = [&](QString text) {
                return (typed.contains(kMarks) ? text.remove(kMarks).remove('-').remove("1.").remove(' ')
                                               : text)
                    .simplified();
            };
            QCOMPARE(compared(shownText(page)), compared(typed));
            QCOMPARE(shownText(page).trimmed().count('\n'),
                     std::max<qsizetype>(0, typed.split('\n', Qt::SkipEmptyParts).size() - 1));
            QVERIFY2(page.pictures.empty(), qPrintable(typed));
            QCOMPARE(QString::fromStdString(quotedText(page.title, {})).simplified(), typed.simplified());
            QCOMPARE(QString::fromStdString(textAsTyped(page.text)).simplified(), typed.simplified());
            QCOMPARE(QString::fromStdString(lineAsTyped(page.title)).simplified(), typed.simplified());
        }
    }

    void typedListsEmphasisAndLinks_work_data() {
        QTest::addColumn<QString>("typed");
        QTest::addColumn<QString>("html");
        const auto row = [](const char* typed, const char* html) { QTest::newRow(typed) << typed << html; };
        row("A **bold <b>** and *thin {{x}}* _word_.",
            "<p>A <strong>bold &lt;b&gt;</strong> and <em>thin {{x}}</em> <em>word</em>.</p>");
        row("N*S*2, 2 * 3 * 4 and max_batch_size", "<p>N*S*2, 2 * 3 * 4 and max_batch_size</p>");
        row("Two:\n- one\n  - inner\n- **two**\nThe end",
            "<p>Two:</p><ul><li>one<ul><li>inner</li></ul></li><li><strong>two</strong></li></ul><p>The "
            "end</p>");
        row("1. first\n\n2. second", "<ol><li>first</li><li>second</li></ol>");
        row("2024. A good year", "<p>2024. A good year</p>");
        row("[The <paper>](https://a.org/x_(y)?a=1&b=2).",
            "<p>The &lt;paper&gt;.</p>https://a.org/x_(y)?a=1&b=2");
        row("(https://a.org/x_y_z)", "<p>(https://a.org/x_y_z)</p>https://a.org/x_y_z");
        row("[a](javascript:b) ![c](d.png)", "<p>[a](javascript:b) ![c](d.png)</p>");
    }
    void typedListsEmphasisAndLinks_work() {
        QFETCH(QString, typed);
        QFETCH(QString, html);
        std::string source;
        for (qsizetype letters = 1; letters <= typed.size(); ++letters)  // each key is saved
            source = textSource(typed.left(letters).toStdString(), source);
        const QString markdown = QString::fromStdString(quotedMarkdown(source, {}));
        QString shown = ui::nodesHtml(ui::markdownNodes(markdown));
        QTextDocument document;
        document.setMarkdown(markdown, ui::kMarkdownWithoutHtml);
        for (const auto& part : document.firstBlock().textFormats()) shown += part.format.anchorHref();
        QCOMPARE(shown, html);
        QCOMPARE(QString::fromStdString(textAsTyped(source)).simplified(), typed.simplified());
    }

    void whatIsNotEdited_keepsItsBytes_data() {
        QTest::addColumn<QByteArray>("bytes");
        QTest::newRow("plain") << QByteArray(kByHand);
        QTest::newRow("Notepad") << "\xEF\xBB\xBF" + QByteArray(kByHand).replace("\n", "\r\n");
    }
    void whatIsNotEdited_keepsItsBytes() {
        QFETCH(QByteArray, bytes);
        Lecture lecture = lectureByHand(bytes);
        for (int page = 0; page < 4; ++page)
            QCOMPARE(said(lecture.setText(page, textAsTyped(lecture.lesson().pages[page].text))), "");
        QCOMPARE(bytesOf(file()), bytes);
        QCOMPARE(said(lecture.setText(3, "Other words.")), "");
        QCOMPARE(said(lecture.movePage(3, 0)), "");
        QCOMPARE(said(lecture.movePage(0, 3)), "");
        QCOMPARE(bytesOf(file()), QByteArray(bytes).replace("Words.", "Other words."));

        QString typed = QString::fromStdString(textAsTyped(lecture.lesson().pages[0].text));
        QCOMPARE(said(lecture.setText(
                     0, typed.replace("wrapped", "{{new}} *and*").append("\n- three").toStdString())),
                 "");
        const LessonPage page = saved().pages[0];
        QCOMPARE(marksIn(page.text)->quotes.size(), 1);
        QCOMPARE(marksIn(page.text)->terms.size(), 1);
        QVERIFY(page.text.contains("**faster**") && page.text.ends_with("- two\n- three"));
        QVERIFY(shownText(page).contains("{{new}} and"));
        QVERIFY(lecture.addPage({{ring(2)}, "timeline"}));
        QCOMPARE(whyNotChecked(), "");
    }

    void anEditThatBreaksAReference_isRefused() {
        Lecture lecture = lectureByHand();
        const auto refusal = [&](const Problems& problems) {
            return bytesOf(file()) == kByHand ? said(problems) : QString();
        };
        QVERIFY(refusal(lecture.removePage(1)).contains("“Its timeline” uses the run"));
        QVERIFY(refusal(lecture.movePage(2, 1)).contains("would then get another one"));
        QVERIFY(refusal(lecture.movePage(1, 0)).contains("\"two\" is not a run that was opened earlier"));
        QVERIFY(refusal(lecture.setText(0, "No claim.")).contains("do not appear on this page"));
        writeBytes(file(), QByteArray(kByHand) + "More by hand.\n");
        QVERIFY(said(lecture.removePage(3)).contains("Another program"));
        QVERIFY(bytesOf(file()).endsWith("More by hand.\n"));
    }

    void wordsThatCannotBeSaved_goIntoACopy() {
        Lecture lecture = lectureOfRings({2});
        const QByteArray theirs = bytesOf(file()) + "More by hand.\n";
        writeBytes(file(), theirs);
        QCOMPARE(said(lecture.setTitle(0, "Mine")), "");
        QVERIFY(said(lecture.whyUnsaved()).contains("Another program"));
        QVERIFY(said(lecture.saveAs(file().toStdString())).contains("exists already"));
        QCOMPARE(said(lecture.saveAs(folder_->filePath("Copy/Copy.md").toStdString())), "");
        QCOMPARE(bytesOf(file()), theirs);
        QVERIFY(lecture.whyUnsaved().empty() && QDir(folder_->filePath("Week 6")).removeRecursively());
        const auto [code, output] = cli({"lesson", "check", folder_->filePath("Copy/Copy.md"), "--run"});
        QVERIFY2(code == 0 && output.contains("Mine") && !output.contains("Warning"), qPrintable(output));
    }

    void aQuestion_staysBeforeThePageThatRevealsIt() {
        Lecture lecture = lectureOfRings({2, 3, 4});
        QCOMPARE(said(lecture.addQuestion(
                     1, {.ask = "Is {{it}} so?", .options = {"a: b", "[[c]]"}, .right = 1, .revealedOn = 2})),
                 "");
        QCOMPARE(lecture.questionOn(1)->options, (std::vector<std::string>{"a: b", "[[c]]"}));
        QCOMPARE(saved().pages[1].question->revealedOn, 3);
        QVERIFY(said(lecture.movePage(1, 3)).contains("must stay before"));
        QVERIFY(said(lecture.movePage(3, 0)).contains("must stay before"));
        QVERIFY(said(lecture.removePage(3)).contains("reveals the question"));
        QCOMPARE(said(lecture.movePage(1, 0)), "");
        QCOMPARE(whyNotChecked(), "");
        QCOMPARE(said(lecture.removePage(0)), "");
        QVERIFY(!bytesOf(file()).contains("Outcome"));
    }

    void aNumber_isAMeasureOfItsPage_andStaysWithinItsRange() {
        Lecture lecture = lectureOfRings({2, 4});
        const Report report =
            *readReport(boost::json::serialize(readPageRecording(ring(4).recording)->report));
        const auto measures = lecture.measuresOn(1);
        QCOMPARE(measures.front().label, "Step time");
        QCOMPARE(measures.front().estimate.unit, "ms");
        QCOMPARE(measures.front().estimate.value, 1000 * report.seconds / 4);
        for (const auto& [label, estimate] : measures) {
            const QuestionDraft draft{.ask = label,
                                      .figure = estimate.figure,
                                      .unit = estimate.unit,
                                      .high = estimate.high,
                                      .revealedOn = 1};
            QCOMPARE(said(lecture.addQuestion(1, draft)), "");
            QCOMPARE(said(lecture.removePage(1)), "");
        }
        const EstimatedMeasure time = measures.front().estimate;
        QuestionDraft draft{
            .ask = "How long?", .figure = time.figure, .unit = "ms", .high = time.value / 2, .revealedOn = 1};
        QVERIFY(said(lecture.addQuestion(1, draft)).contains("outside the question's range"));
        draft.high = time.high;
        QCOMPARE(said(lecture.addQuestion(1, draft)), "");
        const QStringList before = QDir(folder_->filePath("Week 6/runs")).entryList();
        const auto slow =
            recorded("slow", "simulated-ring-8", {"stop.steps=4", "cluster.link.gbit_per_s=0.01"});
        QVERIFY(lecture.updatePage(2, {{slow}, "topology"}).error().contains("outside the question's range"));
        const PageSubject::Run unrun{readPageRecording(slow.recording)->spec};
        QVERIFY(lecture.updatePage(2, {{unrun}, "topology"}).error().contains("Run these settings first"));
        QCOMPARE(QDir(folder_->filePath("Week 6/runs")).entryList(), before);
        QCOMPARE(whyNotChecked(), "");
    }

    void anUpdate_followsTheSettings_andCanBeUndone() {
        Lecture lecture = lectureOfRings({2});
        const std::string before = lecture.text();
        QCOMPARE(said(lecture.setText(0, "My words.")), "");
        QVERIFY(lecture.updatePage(0, {{ring(3)}, "timeline", 0.001}));
        QCOMPARE(saved().pages[0].title, "Ring all-reduce with 3 workers");
        QCOMPARE(saved().pages[0].text, "My words.");
        QCOMPARE(saved().pages[0].view->option("at"), "0.001");
        QVERIFY(lecture.updatePage(0, {{ring(2), ring(3), ring(4)}, "topology"}));
        QCOMPARE(saved().pages[0].view->kind, "bars");
        QVERIFY(lecture.updatePage(0, {{ring(5)}, "topology"}));
        QCOMPARE(saved().runs.size(), 3);
        QCOMPARE(saved().runs.back().label, "5 workers");
        QCOMPARE(whyNotChecked(), "");
        QCOMPARE(said(lecture.restore(before)), "");
        QCOMPARE(readPageRecording(saved().runs.front().recording)->spec.workers, 2);
    }

    void everyOfferedView_canBeChosen() {
        Lecture lecture = lectureOfRings({2});
        const ExampleQuestion demo{"How many?", {{"workers", "Workers", {2, 3, 4}}}, {Metric::StepSeconds}};
        for (const int workers : {3, 4})
            QVERIFY(lecture.addPage(
                {.runs = {ring(workers)}, .picture = "topology", .question = demo, .hint = "Look."}));
        QVERIFY(lecture.addPage({{ring(2), ring(3), ring(4)}, "bars"}));
        QCOMPARE(saved().pages[1].title + saved().pages[1].text, "How many?Look.");
        QCOMPARE(saved().pages[2].title, "Ring all-reduce with 4 workers");
        for (const int page : {1, 3}) {
            const std::vector<ViewChoice> views = lecture.viewsFor(page);
            QCOMPARE(std::ranges::contains(views, "Timeline", &ViewChoice::label), page == 1);
            for (const ViewChoice& view : views) {
                QVERIFY2(lecture.setView(page, view), view.label.c_str());
                const auto now = lecture.viewsFor(page);
                QCOMPARE(std::ranges::find(now, true, &ViewChoice::isCurrent)->label, view.label);
            }
            QCOMPARE(saved().pages[page].view->option("x"), "payload_bytes");
        }
        QCOMPARE(whyNotChecked(), "");
    }

    void aRunOnOwnData_outlivesItsFiles() {
        const QString table = recordings_.filePath("plants.csv");
        QVERIFY(QFile::copy(test::sourcePath("tests/app/released/plants.csv"), table));
        Lecture lecture = Lecture::create(file().toStdString(), "Week 6", kPresets);
        const ExampleQuestion question{"?", {{"workers", "Workers", {1, 2, 4}}}, {Metric::StepSeconds}};
        const auto run = recorded("table", table, {"run_on=simulated", "workers=2", "stop={\"steps\":5}"});
        QCOMPARE(valueOrThrow(lecture.addPage({{run}, "topology", {}, question})),
                 std::vector<std::string>());
        QCOMPARE(QDir(QFileInfo(file()).path()).entryList({"*.csv"}), QStringList());
        for (QDirIterator files(QFileInfo(file()).path(), QDir::Files, QDirIterator::Subdirectories);
             files.hasNext();) {
            const QString name = files.next();
            QByteArray bytes = bytesOf(name);
            if (name.endsWith(".rondo")) bytes = encodedEventsIn(name);
            QVERIFY2(!bytes.contains(recordings_.path().toUtf8()), qPrintable(name));
        }
        QVERIFY(runSpecFrom(experimentOf(saved().runs.at(0), kPresets)->settings()).ok());
        QVERIFY(experimentOf(saved().runs.at(0), kPresets)->run().data().shapeKnown);
        QVERIFY(QFile::remove(table));
        const QString moved = folder_->filePath("elsewhere");
        QVERIFY(QDir().rename(QFileInfo(file()).path(), moved));
        QCOMPARE(cli({"lesson", "check", moved + "/Week 6.md", "--run"}).second.section("Week 6: ", 1),
                 "1 page and 0 questions, no errors found\n");
        QVERIFY(QDir(moved + "/runs").removeRecursively());
        QVERIFY(cli({"lesson", "check", moved + "/Week 6.md"})
                    .second.contains("its data files are not on this computer"));
    }

    void aRecording_decidesAgainstItsSettings_andStaysInItsFolder() {
        lectureOfRings({2});
        const QString settings = QString::fromStdString(saved().runs.front().preset);
        writeBytes(settings, bytesOf(settings).replace("\"workers\": 2", "\"workers\": 7"));
        QCOMPARE(experimentOf(saved().runs.front(), kPresets)->run().spec().workers, 2);
        QVERIFY(cli({"lesson", "check", file()}).second.contains("does not have the settings of this block"));
        for (const char* place : {"../x.rondo", "/tmp/x.rondo", "runs/../../x.rondo", "runs/.bashrc"}) {
            const std::string text =
                "# T\nFormat: 3\n## A\n```open a\npreset: welcome\nrecording: " + std::string(place) +
                "\n```\n";
            QVERIFY2(readLessonText(text, file().toStdString(), kPresets)
                         .error()
                         .contains("within the lesson's folder"),
                     place);
        }
    }

    /// A control is only worth having if it predicts what a run with that value gives.
    void aPinnedControl_predictsItsRun() {
        const auto examples = ui::findPresets(QString::fromStdString(kPresets));
        const ui::Preset example = *std::ranges::find(examples, "GPipe and 1F1B", &ui::Preset::title);
        const auto pipeline = [&](const QString& schedule, int count) {
            return recorded(schedule + QString::number(count), "pipeline-gpipe",
                            {"algorithm.schedule=" + schedule,
                             QString("algorithm.micro_batches=%1").arg(count), "stop={\"steps\":6}"});
        };
        Lecture lecture = Lecture::create(file().toStdString(), "Week 6", kPresets);
        const auto leftOut = valueOrThrow(
            lecture.addPage({{pipeline("gpipe", 8), pipeline("1f1b", 8)}, "timeline", {}, example.question}));
        QCOMPARE(leftOut.size(), 1);
        QCOMPARE(leftOut.front().c_str(),
                 "It leaves out the control “Schedule”, because its runs already differ in that.");
        const Lesson lesson = saved();
        const LessonPage& page = lesson.pages.front();
        QCOMPARE(page.controls.at(0).stops.at(1).label, "2");
        const std::size_t stop = 1;
        const Experiment changed =
            *experimentOf(withControls(lesson.runs.back(), page, {&stop, 1}), kPresets);
        RunReports predicted, measured;
        predicted.set({}, changed.preview()->metrics);
        measured.set({}, changed.metrics(readPageRecording(pipeline("1f1b", 2).recording)->report));
        QCOMPARE(quotedText(page.view->headline, predicted), quotedText(page.view->headline, measured));
    }

    void aControlThatPredictsAnAnswer_isWithheldBeforeItsPage() {
        Lecture lecture = Lecture::create(file().toStdString(), "Week 6", kPresets);
        const ExampleQuestion demo{
            "?", {{"workers", "Workers", {2, 3, 4}}, {"batch", "Batch", {8, 16}}}, {Metric::StepSeconds}};
        for (const int workers : {2, 3, 4}) QVERIFY(lecture.addPage({{ring(workers)}, "topology", {}, demo}));
        const auto controls = [&] {
            QList<int> counts;
            for (const LessonPage& page : saved().pages) counts << static_cast<int>(page.controls.size());
            return counts;
        };
        QCOMPARE(
            said(lecture.addQuestion(1, {.ask = "So?", .options = {"a", "b"}, .right = 0, .revealedOn = 1})),
            "");
        QCOMPARE(controls(), (QList{1, 0, 2, 2}));
        QCOMPARE(saved().pages[0].withheldControls, std::vector<std::string>{"Workers"});
        QCOMPARE(said(lecture.removePage(1)), "");
        QCOMPARE(controls(), (QList{2, 2, 2}));
    }

    void everyExample_becomesAPage() {
        const Glossary glossary;
        int count = 0;
        for (const ui::Preset& example : ui::findPresets(QString::fromStdString(kPresets))) {
            const auto spec = loadRunSpec(example.file.toStdString());
            if (!spec || spec->runOn != RunOn::Virtual || (count++ % 6 != 0 && !test::exhaustive())) continue;
            QDir(QFileInfo(file()).path()).removeRecursively();
            Lecture lecture = Lecture::create(file().toStdString(), "Week 6", kPresets);
            for (const QString& picture :
                 {example.picture, QStringLiteral("timeline"), QStringLiteral("derivation")}) {
                const auto added = lecture.addPage({{{*spec}}, picture.toStdString(), {}, example.question});
                QVERIFY2(added, qPrintable(example.file + ": " + (added ? "" : added.error().c_str())));
            }
            QCOMPARE(said(checkStage(saved(), example.file.toStdString(), kPresets, glossary)), "");
        }
        QVERIFY(count > 60);
    }

    void theStoredLecture_opensWhole() {
        const auto [code, output] =
            cli({"lesson", "check", test::sourcePath("tests/ui/lecture-format-3/rings.md"), "--run"});
        QVERIFY2(code == 0 && !output.contains("Warning") && output.contains("3 pages and 1 question"),
                 qPrintable(output));
    }
};

RONDO_TEST(TestLectureFile)

}  // namespace tst_lecture_file

#include "tst_lecture_file.moc"
