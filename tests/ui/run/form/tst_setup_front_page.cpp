// The front page of the form, and the way from it to the other pages.
#include <QApplication>
#include <QLineEdit>
#include <QMenu>
#include <QPushButton>
#include <QScrollBar>
#include <QTest>

#include "engine/settings/run_spec_json.h"
#include "tests/support/exhaustive.h"
#include "tests/support/places.h"
#include "tests/support/test_main.h"
#include "tests/support/window/form_input.h"
#include "tests/support/window/text_audit.h"
#include "ui/kit/value_slider.h"
#include "ui/run/form/overrides_line.h"
#include "ui/run/form/summary_row.h"
#include "ui/run/settings/presets.h"

namespace tst_setup_front_page {

using namespace rondo;
using namespace rondo::ui;
using test::clickInForm;
using test::clickSlider;

class TestSetupFrontPage final : public QObject {
    Q_OBJECT
    std::unique_ptr<SettingsDocument> document_;
    std::unique_ptr<SetupForm> form_;
    const RunSpec& spec() const { return document_->validSpec(); }
    const SummaryRow& row(const QString& title) const {
        const auto rows = form_->findChildren<SummaryRow*>();
        return **std::ranges::find(rows, title, &SummaryRow::text);
    }
    void setTheme(const Theme& theme) {
        form_->setStyleSheet(windowSheet(theme));
        ui::setTheme(*form_, theme);
        form_->resize(theme.space(66), 674);
    }
    /// Text that can't be read, and rows that stick out at the side.
    QStringList flaws() const {
        QCoreApplication::processEvents();
        QStringList all = test::textProblems(*form_);
        if (form_->widget()->width() > form_->viewport()->width()) all << "too wide";
        return all;
    }

  private Q_SLOTS:
    void init() {
        document_ = std::make_unique<SettingsDocument>();
        document_->startNew();
        form_ = std::make_unique<SetupForm>(*document_);
        setTheme(Theme::light());
        form_->show();
        QVERIFY(QTest::qWaitForWindowActive(form_.get()));
    }
    void cleanup() {
        form_.reset();
        document_.reset();
    }

    void sixWorkersAndAServer_takeTwoClicks() {
        QVERIFY(clickInForm(*form_, "Param. server") && clickSlider(*form_, "workers", 6));
        QCOMPARE(document_->name(), QString("Parameter server · 6 workers"));
    }

    void fiftyNonIidClients_takeThreeClicks() {
        QVERIFY(clickInForm(*form_, "Federated") && clickSlider(*form_, "algorithm.clients", 50) &&
                clickInForm(*form_, "Non-IID"));
        QCOMPARE(document_->name(), QString("FedAvg · 50 clients · non-IID"));
        QVERIFY(document_->problems().empty());
    }

    void pipeline_takesOneClick_andItsSchedulesHaveProperNames() {
        QVERIFY(clickInForm(*form_, "Pipeline"));
        QCOMPARE(document_->name(), QString("1F1B pipeline · 4 stages · 8 micro-batches"));
        QVERIFY(test::enterSetting(*form_, "algorithm.schedule", "Zero bubble H1"));
        QVERIFY(stagesOf(spec())->schedule == ScheduleChoice::ZbH1 && !form_->section());
    }

    void zero_hasItsMainControlsOnTheFrontPage() {
        QVERIFY(clickInForm(*form_, "ZeRO / FSDP") && clickSlider(*form_, "workers", 8));
        QVERIFY(std::holds_alternative<AdamOptimizer>(spec().optimizer));
        QVERIFY(clickSlider(*form_, "algorithm.shard_group", 4) &&
                clickInForm(*form_, "Prefetch the next layer"));
        QCOMPARE(document_->name(), QString("ZeRO-3 · 8 workers · groups of 4 · no prefetch"));
        QVERIFY(clickInForm(*form_, "1") && !form_->section());
        QCOMPARE(traitsOf(spec()).sharding->stage, 1);
        QVERIFY(!form_->editor("algorithm.prefetch")->field()->isEnabled());
    }

    void deviceMemory_isTypedWithItsUnit_andClearedAgain() {
        document_->chooseStrategy(Strategy::Zero);
        QLineEdit& field = form_->editor("cluster.memory_gb")->slider()->field();
        const auto type = [&](const char* text) {
            field.selectAll();
            QTest::keyClicks(&field, text);
            QTest::keyClick(&field, Qt::Key_Return);
        };
        QCOMPARE(field.text(), QString("Unlimited"));
        type("250 MB");
        QCOMPARE(spec().cluster.memoryGb, std::optional(0.25));
        type("unlimited");
        QVERIFY(!spec().cluster.memoryGb);
    }

    void diloco_isOneClickFromLocalSgd() {
        document_->chooseStrategy(Strategy::LocalSgd);
        QVERIFY(clickInForm(*form_, "DiLoCo") && clickSlider(*form_, "algorithm.period", 50));
        QCOMPARE(document_->name(), QString("DiLoCo · 4 workers · 50 local steps"));
    }

    void moreTile_offersTheOtherStrategies_andNamesTheChosenOne() {
        QVERIFY(clickInForm(*form_, "More…"));
        auto* menu = qobject_cast<QMenu*>(QApplication::activePopupWidget());
        QVERIFY(menu);
        QCOMPARE(menu->actions().size(), 9);
        menu->actions().last()->trigger();
        menu->close();
        QVERIFY(serves(spec()) && !row("Optimiser").isEnabled());
        QVERIFY(clickInForm(*form_, "Serving"));
        menu->close();
    }

    void everyStrategyAndPreset_fitsWithoutScrolling_andMovesNothing() {
        QCoreApplication::processEvents();
        const QRect lastRow = row("All settings").geometry();
        const auto check = [&] {
            const QStringList found = flaws();
            QVERIFY2(found.isEmpty(), qPrintable(document_->name() + ": " + found.join('\n')));
            QCOMPARE(form_->verticalScrollBar()->maximum(), 0);
            // On This PC, the rows move closer together above the line with the run's duration.
            if (document_->offer().text.isEmpty()) QCOMPARE(row("All settings").geometry(), lastRow);
            QVERIFY2(!form_->findChild<OverridesLine*>()->text().isEmpty(), qPrintable(document_->name()));
        };
        for (int i = 0; i <= static_cast<int>(Strategy::Serving); ++i) {
            document_->startNew();
            document_->chooseStrategy(static_cast<Strategy>(i));
            document_->acceptOffer();
            check();
            if (i > static_cast<int>(Strategy::Pipeline)) continue;
            document_->choosePlace(RunOn::Processes, true);
            check();
        }
        for (const Preset& preset : findPresets(test::sourcePath("resources/runs"))) {
            document_->load(*loadRunSpec(preset.file.toStdString()));
            check();
        }
    }

    void everyPage_canBeRead() {
        SKIP_UNLESS_EXHAUSTIVE();
        for (const Theme* theme : {&Theme::light(), &Theme::projector()}) {
            setTheme(*theme);
            form_->resize(form_->width(), 6000);  // all rows at once
            for (const Strategy strategy :
                 {Strategy::Hybrid, Strategy::Federated, Strategy::LargeModel, Strategy::Serving}) {
                document_->startNew();
                document_->chooseStrategy(strategy);
                document_->acceptOffer();
                for (const Section section : {Section::Strategy, Section::All}) {
                    form_->openSection(section);
                    const QStringList found = flaws();
                    QVERIFY2(found.isEmpty(), qPrintable(found.join('\n')));
                }
            }
        }
    }

    void overrides_areListed_andReset() {
        document_->modify("cluster",
                          [](RunSpec& run) { run.cluster.overrides = {{.worker = 0, .gbitPerS = 0.01}}; });
        QCOMPARE(form_->findChild<OverridesLine*>()->text(), QString("Worker 0: 10 Mbit/s"));
        QVERIFY(clickInForm(*form_, "Reset") && spec().cluster.overrides.empty());
    }

    void error_marksItsRow_untilItIsFixed() {
        document_->change("optimizer.learning_rate", "fast", false);
        QVERIFY(!form_->section() && row("Optimiser").mark() == SummaryRow::Mark::Problem);
        QCOMPARE(row("Optimiser").summary(), QString("Check “Learning rate”"));
        QVERIFY(clickInForm(*form_, "Optimiser"));
        QVERIFY(form_->editor("optimizer.learning_rate")->field()->hasFocus());
        QVERIFY(test::enterSetting(*form_, "optimizer.learning_rate", "0.05"));
        QVERIFY(clickInForm(*form_, "Optimiser"));  // now the back button
        QVERIFY(!form_->section() && row("Optimiser").mark() == SummaryRow::Mark::None);
        QCOMPARE(row("Optimiser").summary(), QString("Adam · 0.05 · batch 32"));
    }

    void pointedOutSetting_marksTheWay_andOnlyADataPathOpens() {
        form_->pointOut("optimizer.beta1");
        QVERIFY(!form_->section() && row("Optimiser").mark() == SummaryRow::Mark::Suggested);
        QVERIFY(clickInForm(*form_, "Optimiser") && form_->editor("optimizer.beta1")->field()->hasFocus());
        document_->change("data.kind", "idx", false);
        form_->pointOut("data.path");
        QVERIFY(form_->section() == Section::Data && form_->editor("data.path")->field()->hasFocus());
    }

    void tab_walksTheCurrentPageOnly() {
        const auto check = [this] {
            form_->tabOrder().front()->setFocus();
            for (QWidget* stop : form_->tabOrder()) {
                if (!stop->isVisible() || !stop->isEnabled()) continue;
                QVERIFY2(stop->hasFocus() && !stop->accessibleName().isEmpty(),
                         qPrintable(stop->accessibleName()));
                QTest::keyClick(stop, Qt::Key_Tab);
            }
            QCOMPARE(QApplication::focusWidget()->accessibleName(),
                     form_->tabOrder().front()->accessibleName());
        };
        check();
        form_->openSection(Section::Optimiser);
        check();
        QTest::keyClick(QApplication::focusWidget(), Qt::Key_Escape);
        QVERIFY(row("Optimiser").hasFocus());
        document_->chooseStrategy(Strategy::ParameterServer);
        check();
    }

    void arrowKeys_chooseASegment() {
        document_->chooseStrategy(Strategy::ParameterServer);
        form_->goTo("algorithm.mode");
        QCoreApplication::processEvents();
        QTest::keyClick(QApplication::focusWidget(), Qt::Key_Right);
        QCOMPARE(traitsOf(spec()).synchrony, Synchrony::Asynchronous);
    }

    void sliderStep_buildsNoWidgets() {
        const auto widgets = form_->findChildren<QWidget*>();
        document_->setWorkers(8, true);
        QCOMPARE(form_->findChildren<QWidget*>(), widgets);
    }
};

RONDO_TEST(TestSetupFrontPage)

}  // namespace tst_setup_front_page

#include "tst_setup_front_page.moc"
