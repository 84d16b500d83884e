// The panel in which a server draws a client's picture.
#include <QSignalSpy>
#include <QSpinBox>
#include <QTest>
#include <QToolButton>

#include "engine/data/sources/data_files.h"
#include "engine/settings/run_spec_json.h"
#include "tests/support/test_main.h"
#include "tests/support/window/text_audit.h"
#include "ui/views/inference/curious_panel.h"
#include "ui/views/inference/guess_view.h"

namespace tst_curious_panel {

using namespace rondo;
using namespace rondo::ui;

class TestCuriousPanel : public QObject {
    Q_OBJECT
    void tell(std::int64_t question, std::int32_t attempts, double distance) {
        PictureGuessed guess;
        guess.question = question;
        guess.attempts = attempts;
        guess.mostAttempts = 20;
        guess.width = guess.height = 2;
        guess.guessed = guess.original = {0, 80, 160, 255};
        guess.distance = distance;
        guess.text = "It can draw it";
        store_->apply(std::vector<Event>{guess});
    }
    std::unique_ptr<RunStore> store_;
    std::unique_ptr<CuriousPanel> panel_;
    RunSpec spec_;

  private Q_SLOTS:
    void init() {
        store_ = std::make_unique<RunStore>();
        panel_ = std::make_unique<CuriousPanel>(*store_);
        panel_->resize(1000, 225);
        panel_->show();
        QVERIFY(QTest::qWaitForWindowExposed(panel_.get()));
        spec_ = {};
        spec_.batch = 1;
        spec_.algorithm = LargeBatchAlgorithm{{.clients = 10}};
        spec_.stop.rounds = 2;
        panel_->setPreview(resolveRun(spec_));
    }
    void cleanup() { panel_.reset(); }

    void button_asksForTheChosenClient_andStops() {
        QVERIFY(panel_->words().contains("gradient of 1 image"));
        std::vector<ReconstructPicture> asked;
        connect(panel_.get(), &CuriousPanel::asked, this,
                [&](const ReconstructPicture& question) { asked.push_back(question); });
        panel_->findChild<QSpinBox*>()->setValue(3);
        auto* button = panel_->findChild<QToolButton*>();
        button->click();
        QCOMPARE(asked.back(), (ReconstructPicture{1, 3, toText(spec_)}));
        QCOMPARE(button->text(), QString("Stop"));
        button->click();
        QCOMPARE(asked.back(), (ReconstructPicture{1, kNone}));
        button->click();
        tell(2, 10, 0.05);
        QVERIFY2(panel_->words().startsWith("Error 0.05"), qPrintable(panel_->words()));
        QCOMPARE(button->text(), QString("Stop"));
        tell(2, 20, 0.0125);
        QVERIFY2(panel_->words().startsWith("Error 0.0125"), qPrintable(panel_->words()));
        QCOMPARE(button->text(), QString("Reconstruct"));
        QCOMPARE(panel_->sheet().rows.size(), 2);
    }

    void frames_areLabelledBeforeTheAttack_andTheButtonStaysInPlace() {
        panel_->resize(680, 410);
        QCoreApplication::processEvents();
        QStringList painted;
        for (const auto& one : test::TextRecorder::record(*panel_->findChild<GuessView*>()))
            painted << one.text;
        QVERIFY(painted.contains("Original") && painted.contains("Reconstruction"));
        QCOMPARE(test::textProblems(*panel_), QStringList());
        auto* button = panel_->findChild<QToolButton*>();
        const QPoint before = button->mapTo(panel_.get(), QPoint());
        button->click();
        tell(1, 10, 0.05);
        QCoreApplication::processEvents();
        QCOMPARE(button->mapTo(panel_.get(), QPoint()), before);
        QCOMPARE(test::textProblems(*panel_), QStringList());
    }

    void runAsItStands_isAttacked_whileItsSettingsStay() {
        RunStarted started;
        started.spec = toText(spec_);
        store_->apply(std::vector<Event>{started});
        std::vector<ReconstructPicture> asked;
        connect(panel_.get(), &CuriousPanel::asked, this,
                [&](const ReconstructPicture& question) { asked.push_back(question); });
        auto* button = panel_->findChild<QToolButton*>();
        button->click();
        QCOMPARE(asked.back().spec, std::string());
        button->click();
        spec_.batch = 8;
        panel_->setPreview(resolveRun(spec_));
        button->click();
        QCOMPARE(asked.back().spec, toText(spec_));
    }

    void runsWithoutAPicture_sayWhy() {
        spec_.algorithm = AllReduceAlgorithm{};
        panel_->setPreview(resolveRun(spec_));
        QVERIFY(panel_->words().contains("No server receives"));
        spec_.data = SpiralsData{};
        panel_->setPreview(resolveRun(spec_));
        QVERIFY(panel_->words().contains("needs image data"));
        panel_->setAbsence("elsewhere");
        QCOMPARE(panel_->words(), QString("elsewhere"));
    }
};

RONDO_TEST(TestCuriousPanel)

}  // namespace tst_curious_panel

#include "tst_curious_panel.moc"
