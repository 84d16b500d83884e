// The probes of a lesson's runs, and the views that draw them.
#include <QProcess>
#include <QTemporaryDir>
#include <QTest>
#include <boost/json.hpp>

#include "engine/lessons/lesson_check.h"
#include "engine/lessons/stored_run.h"
#include "tests/support/places.h"
#include "tests/support/test_main.h"
#include "tests/support/window/text_audit.h"
#include "ui/pages/course/player/lesson_player.h"
#include "ui/pages/course/views/stage_views.h"

namespace tst_stage_model {

using namespace rondo;
using namespace rondo::ui;

constexpr int kPatience = 120'000;
const char* const kCli = test::buildPath("app/rondo-cli");
const char* const kPresets = test::sourcePath("resources/runs");
constexpr const char* kLesson = R"(# Probes
Format: 2
Group: clients
Minutes: 1
Learn: a test
## Device
Text.
```open small
label: A small MLP
preset: gradient-inversion
set: run_on=simulated
set: model={"kind":"mlp","hidden":[8]}
set: data={"kind":"digits","train":40,"test":20}
set: stop.rounds=2
probe: int8
```
```open attacked
from: small
label: No defence
probe: inversion
```
```run
```
```view device
runs: small
flash: 20000
ram: 8000
formats: float32, int8
note flash float32: overflows
note flash int8: fits
note ram int8: activations
```
## Weights
Text.
```view weights
runs: small
formats: int8, int4
note largest int8: scale
note error int4: error
```
## File
Text.
```view c_file
runs: small
note part weights: bytes
```
## Inversion
Text.
```view inversion
runs: attacked
headline: {{test_accuracy | percent}} accuracy
note original: private
note reconstruction: leaked
```
)";

class TestStageModel final : public QObject {
    Q_OBJECT
    QTemporaryDir folder_;
    RunStore live_;
    RunController controller_{live_, {kCli}, folder_.filePath("recordings")};
    std::unique_ptr<LessonPlayer> player_;
    std::vector<StageScene> missing_, measured_;

    QString write(const QString& name, const QString& text) const {
        QFile file(folder_.filePath(name));
        if (file.open(QIODevice::WriteOnly)) file.write(text.toUtf8());
        return file.fileName();
    }
    std::vector<StageScene> scenes() const {
        std::vector<StageScene> all;
        for (int page = 3; page >= 0; --page) {
            player_->goTo(page);
            all.insert(all.begin(), player_->scene());
        }
        return all;
    }
    const boost::json::value& probe(const std::string& run, const std::string& name) const {
        return measured_[0].reports.byName.at(run)->at(name);
    }
    static std::unique_ptr<StageView> viewOf(const StageScene& scene, const Theme& theme = Theme::light(),
                                             QSize size = {920, 610}) {
        std::unique_ptr<StageView> view(makeStageView(scene.view.kind));
        view->resize(size);
        setTheme(*view, theme);
        view->setScene(scene);
        return view;
    }

  private Q_SLOTS:
    void initTestCase() {
        const auto lesson = readLesson(write("probes.md", kLesson).toStdString(), kPresets);
        if (!lesson) QFAIL(lesson.error().c_str());
        player_ = std::make_unique<LessonPlayer>(
            LessonPlayer::Parts{controller_, live_, kCli, kPresets, folder_.filePath("runs")}, *lesson,
            LessonProgress());
        missing_ = scenes();
        player_->advance();
        QTRY_VERIFY_WITH_TIMEOUT(player_->step() != LessonPlayer::Step::Running, kPatience);
        QCOMPARE(player_->step(), LessonPlayer::Step::Next);
        measured_ = scenes();
    }

    void theWindowAndLessonCheck_measureTheSame() {
        QProcess check;
        check.start(kCli, {"lesson", "check", folder_.filePath("probes.md"), "--run", "--keep",
                           folder_.filePath("kept")});
        QVERIFY(check.waitForFinished(kPatience));
        QVERIFY2(check.exitCode() == 0, check.readAllStandardError());
        for (const auto& [run, name] : {std::pair("small", "int8"), std::pair("attacked", "inversion")})
            QCOMPARE(serialize(storedReport(folder_.filePath("kept").toStdString(), run)->at(name)),
                     serialize(probe(run, name)));
    }

    void sampledWeights_areClippedAndRoundedToTheNearestLevel() {
        const boost::json::value& sample = probe("small", "int8").at("weight_sample");
        QCOMPARE(sample.at("float32").as_array().size(), std::size_t{12});
        for (const auto& [format, levels] : {std::pair("int8", 127), std::pair("int4", 7)}) {
            int largest = 0;
            for (std::size_t i = 0; i < 12; ++i) {
                const int integer = sample.at(format).at("integers").at(i).to_number<int>();
                const double exact = sample.at("float32").at(i).to_number<double>() /
                                     sample.at(format).at("scale").to_number<double>();
                QVERIFY(std::abs(std::clamp<double>(exact, -levels, levels) - integer) < 0.501);
                largest = std::max(largest, std::abs(integer));
            }
            QCOMPARE(largest, levels);
        }
    }

    void theExcerpt_hasTheLinesOfTheExportedFile() {
        controller_.run(measured_[0].runs[0].settings.spec());
        QTRY_VERIFY_WITH_TIMEOUT(controller_.keepsModel(), kPatience);
        QFile file(folder_.filePath("model.c"));
        controller_.saveModel(file.fileName());
        QTRY_VERIFY_WITH_TIMEOUT(file.exists(), kPatience);
        QVERIFY(file.open(QIODevice::ReadOnly));
        const QByteArrayList lines = file.readAll().split('\n');
        for (const boost::json::value& passage : probe("small", "int8").at("c_excerpt").as_array()) {
            int number = passage.at("first_line").to_number<int>();
            QVERIFY(passage.at("lines").as_array().size() >= 2);
            for (const boost::json::value& line : passage.at("lines").as_array())
                QCOMPARE(QByteArray(line.as_string().c_str()), lines.value(number++ - 1));
        }
    }

    void beforeTheRun_thereIsNothingToPointAt() {
        for (const StageScene& scene : missing_) {
            const auto view = viewOf(scene);
            QVERIFY(view->isBlank());
            for (const LessonNote& note : scene.view.notes) QVERIFY(view->anchorOf(note).isEmpty());
            QCOMPARE(test::textProblems(*view), QStringList());
        }
    }

    void beforeTheRun_theArrowDoesNotSayWhetherTheUpdateIsNoisy() {
        const auto pictureOf = [](StageScene scene, NoiseAddedBy addedBy) {
            RunSpec spec = scene.runs[0].settings.spec();
            DifferentialPrivacySpec privacy;
            privacy.multiplier = 1;
            privacy.at = addedBy;
            spec.privacy = privacy;
            scene.runs[0].settings = scene.runs[0].settings.with(spec);
            return viewOf(scene)->grab().toImage();
        };
        QCOMPARE(pictureOf(missing_[3], NoiseAddedBy::Server), pictureOf(missing_[3], NoiseAddedBy::Clients));
        QVERIFY(pictureOf(measured_[3], NoiseAddedBy::Server) !=
                pictureOf(measured_[3], NoiseAddedBy::Clients));
    }

    void theOverflow_isDrawnToScale() {
        const StageScene& scene = measured_[0];
        const auto view = viewOf(scene);
        const double excess = *scene.value("int8.float32.flash_bytes", scene.runs[0]) - 20'000;
        const double used = *scene.value("int8.flash_bytes", scene.runs[0]);
        QCOMPARE(view->anchorOf(scene.view.notes[0]).width() / view->anchorOf(scene.view.notes[1]).width(),
                 excess / used);
    }

    void everyNoteIsPlaced_andAllTextIsLegible() {
        std::vector<StageScene> all = measured_;
        for (const std::size_t runs : {2, 6}) {
            all.push_back(measured_[3]);
            all.back().runs.resize(runs, measured_[3].runs[0]);
            all.back().notes.clear();
        }
        for (const StageScene& scene : all)
            for (const auto& [theme, size] :
                 {std::pair(&Theme::light(), QSize(920, 610)), std::pair(&Theme::light(), QSize(640, 400)),
                  std::pair(&Theme::projector(), QSize(860, 590)),
                  std::pair(&Theme::projector(), QSize(860, 480)),
                  std::pair(&Theme::dark(), QSize(1400, 900))}) {
                const auto view = viewOf(scene, *theme, size);
                QVERIFY(!view->isBlank());
                QCOMPARE(view->placedNotes().size(), scene.notes.size());
                QCOMPARE(test::textProblems(*view).join('\n'), QString());
            }
    }

    void aViewOrNoteWithoutData_isRefused_data() {
        QTest::addColumn<QString>("from");
        QTest::addColumn<QString>("to");
        QTest::addColumn<QString>("words");
        QTest::newRow("probe") << "runs: attacked"
                               << "runs: small"
                               << "probe: inversion";
        QTest::newRow("format") << "float32, int8"
                                << "float32, int2"
                                << "unknown format";
        QTest::newRow("rows") << "float32, int8"
                              << "float32, int8, int4"
                              << "has room for";
        QTest::newRow("budget") << "flash: 20000"
                                << "flash: lots"
                                << "number of bytes";
        QTest::newRow("note") << "note ram int8"
                              << "note ram int4"
                              << "nothing to point at";
        QTest::newRow("part") << "part weights"
                              << "part main"
                              << "nothing to point at";
        QTest::newRow("model") << R"("mlp","hidden":[8])"
                               << R"("resnet20")"
                               << "would be empty";
        QTest::newRow("server") << "stop.rounds=2"
                                << "algorithm.kind=all_reduce\nset: stop={\"steps\":2}"
                                << "no server";
    }
    void aViewOrNoteWithoutData_isRefused() {
        QFETCH(QString, from);
        QFETCH(QString, to);
        QFETCH(QString, words);
        const auto lesson =
            readLesson(write("bad.md", QString(kLesson).replace(from, to)).toStdString(), kPresets);
        const std::string why = lesson ? textOf(checkStage(*lesson, "bad.md", kPresets, {})) : lesson.error();
        QVERIFY2(why.find(words.toStdString()) != std::string::npos, why.c_str());
    }
};

RONDO_TEST(TestStageModel)

}  // namespace tst_stage_model

#include "tst_stage_model.moc"
