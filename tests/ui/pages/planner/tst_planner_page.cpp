// The Planner place, operated as a user does.
#include <QClipboard>
#include <QComboBox>
#include <QJsonArray>
#include <QJsonDocument>
#include <QJsonObject>
#include <QProcess>
#include <QScrollBar>
#include <QSlider>
#include <QTabBar>

#include "engine/model/named_models.h"
#include "engine/planner/plan_advice.h"
#include "tests/support/exhaustive.h"
#include "tests/support/test_main.h"
#include "tests/support/window/cluster_window.h"
#include "tests/support/window/keep_picture.h"
#include "tests/support/window/on_screen.h"
#include "tests/support/window/text_audit.h"
#include "tests/support/window/worksheet_dialogs.h"
#include "ui/pages/planner/calibration_view.h"
#include "ui/pages/planner/plan_editor.h"
#include "ui/pages/planner/plan_table.h"
#include "ui/pages/planner/planner_form.h"
#include "ui/pages/planner/planner_place.h"
#include "ui/views/timeline/timeline_view.h"

namespace tst_planner_page {

using namespace rondo;
using namespace rondo::ui;
using test::clickOn;

class TestPlannerPage final : public QObject {
    Q_OBJECT
    std::unique_ptr<test::WindowFolder> folder_;
    std::unique_ptr<MainWindow> window_;

    void awaitSearch() const {
        while (window_->planner().document().searching())
            QCoreApplication::processEvents(QEventLoop::WaitForMoreEvents);
    }
    PlannerPage& page() const {
        awaitSearch();
        return window_->planner().page();
    }
    PlannerDocument& document() const {
        awaitSearch();
        return window_->planner().document();
    }
    const PlanList& list() const { return document().result()->list; }
    PlanTable& table() const { return *page().findChild<PlanTable*>(); }
    QWidget& editor(const char* flag) const { return *page().findChild<PlanEditor*>(flag); }
    QString answer() const { return page().findChild<QLabel*>("plannerAnswer")->text(); }
    void press(Qt::Key key, Qt::KeyboardModifiers modifiers = {}) const {
        QTest::keyClick(window_->focusWidget() ? window_->focusWidget() : window_.get(), key, modifiers);
    }
    void type(const char* flag, const QString& text) const {
        for (int i = 0; i < 2; ++i) QCoreApplication::processEvents();  // lays out an opened fold
        auto* field = editor(flag).findChild<QLineEdit*>();
        QVERIFY2(field->isVisible(), flag);
        field->setFocus();
        press(Qt::Key_A, Qt::ControlModifier);
        QTest::keyClicks(field, text);
        press(Qt::Key_Return);
    }
    void choose(const QString& name, const QString& entry) const {
        for (QComboBox* box : page().findChildren<QComboBox*>()) {
            if (box->accessibleName() != name) continue;
            box->showPopup();
            box->view()->setCurrentIndex(box->model()->index(box->findText(entry), 0));
            QTest::keyClick(box->view(), Qt::Key_Return);
        }
        window_->activateWindow();
        QVERIFY(QTest::qWaitForWindowActive(window_.get()));
    }
    void openPlanChoices() const { QVERIFY(clickOn(page(), "Plan: automatic")); }
    void clickRow(int row) const {
        QTest::mouseClick(table().viewport(), Qt::LeftButton, {},
                          table().visualRect(table().model()->index(row, 0)).center());
    }
    void openConfig(const std::string& text) const {
        const test::WorksheetDialogs dialogs({}, folder_->write("config.json", text));
        QVERIFY(clickOn(page(), "Open config.json…"));
    }
    QString copiedCommand() const {
        return clickOn(*window_, "Copy command") ? QGuiApplication::clipboard()->text() : QString();
    }
    void verifyThatTheCommandAgrees() const {
        QProcess terminal;
        terminal.start(test::kEngine, copiedCommand().split(' ').mid(1) << "--json");
        QVERIFY2(terminal.waitForFinished() && terminal.exitCode() == 0, terminal.readAllStandardError());
        const QJsonDocument printed = QJsonDocument::fromJson(terminal.readAllStandardOutput());
        QCOMPARE(printed["parameters"].toInteger(), document().request().model.parameters());
        QCOMPARE(printed["plans"][0]["step_seconds"].toDouble(), list().plans[0].estimate.stepSeconds());
    }
    QStringList audit(const QString& name) const {
        awaitSearch();
        for (int i = 0; i < 8; ++i) QCoreApplication::processEvents();  // one for each nested layout
        test::keepPicture(*window_, "planner-" + name);
        QStringList problems = test::textProblems(*window_);
        for (QString& problem : problems) problem.prepend(name + ": ");
        return problems;
    }

  private Q_SLOTS:
    void init() {
        folder_ = std::make_unique<test::WindowFolder>();
        window_ = test::activeWindow(*folder_);
        QVERIFY(!window_->findChild<PlannerPage*>());
        press(Qt::Key_4, Qt::AltModifier);
        QCOMPARE(window_->place(), Place::Planner);
    }
    void cleanup() { window_.reset(); }

    void typedNumbers_mayHaveUnits_andStayWithinTheirLimits() {
        QCOMPARE(*planField("machine-gbit").parse("12.5 Gbit/s"), 12.5);
        QCOMPARE(*planField("machine-gbit").parse(""), PlanValue());
        QCOMPARE(planField("batch").format(1), "1 sequence");
        QCOMPARE(*planField("batch").parse("1 sequence"), 1);
        for (const char* wrong : {"", "0", "-8", "2.5", "1e30", "nan", "auto", "8 GB"})
            QVERIFY2(!planField("batch").parse(wrong), wrong);
    }

    void home_leadsToThePlanner() {
        window_->showPlace(Place::Home);
        QVERIFY(clickOn(*window_, "Plan a large run"));
        QCOMPARE(window_->place(), Place::Planner);
        press(Qt::Key_K, Qt::ControlModifier);
        QTest::keyClicks(window_->topBar().search(), "planner");
        press(Qt::Key_Return);
        QCOMPARE(window_->place(), Place::Planner);
    }

    void aMixtureWithLongContext_isPlanned_asOnTheCommandLine() {
        SKIP_UNLESS_EXHAUSTIVE();
        choose("Model", "Mixtral 8x7B");
        type("devices", "64");
        type("batch", "8");
        document().type(planField("sequence"), "131072");
        QVERIFY(list().plans[0].plan.expert > 1 && list().plans[0].plan.context > 1);
        QVERIFY(page().findChild<QLabel*>("plannerAssumptions")->text().contains("balanced"));
        QCOMPARE(audit("experts").join('\n'), QString());
        verifyThatTheCommandAgrees();
    }

    void fineTuningOnOneSmallGpu_fitsAfterOneClick() {
        choose("Model", "Llama 3 8B");
        type("devices", "1");
        document().type(planField("memory-gb"), "24");
        QCOMPARE(list().fitting, 0U);
        QCOMPARE(audit("no-lora"), QStringList());
        QVERIFY(clickOn(page(), "Use QLoRA"));
        QVERIFY(list().fitting > 0);
        QCOMPARE(audit("lora").join('\n'), QString());
        verifyThatTheCommandAgrees();
    }

    void theWaysToSaveMemory_areChosenWithoutScrolling() {
        SKIP_UNLESS_EXHAUSTIVE();
        for (const Theme& theme : {Theme::projector(), Theme::light()}) {
            window_->setTheme(theme);
            QCOMPARE(audit("form-" + theme.name), QStringList());
            QCOMPARE(page().findChild<PlannerForm*>()->verticalScrollBar()->maximum(), 0);
        }
        choose("GPU", "RTX 4090");
        type("devices", "4");
        for (const char* choice :
             {"Weight bits: 4", "Adapters: All", "Optimiser bits: 8", "Offload the optimiser to the CPU"})
            QVERIFY2(clickOn(page(), choice), choice);
        QVERIFY(copiedCommand().endsWith(
            "--lora 16 --lora-targets all --weight-bits 4 --optimizer-bits 8 --offload"));
        document().type(planField("lora"), "");
        QVERIFY2(test::labelsOf(editor("weight-bits")).contains("LoRA rank"),
                 qPrintable(test::labelsOf(page())));
        type("lora", "32");  // Retyping the rank loses no other choice.
        QVERIFY(document().problems().empty() && document().request().weightBits == 4);
        verifyThatTheCommandAgrees();
        const PlanRequest request = document().request();
        window_.reset();
        window_ = folder_->openAsInstalled();
        QVERIFY(document().request() == request);
        document().restore({"fp32-gradients=1"});  // as released versions saved it
        QCOMPARE(document().request().gradientBits, 32);
    }

    void controls_planAgain_whileTheyAreDragged_andOneUndoRevertsTheDrag() {
        choose("Model", "Llama 3 8B");
        choose("GPU", "A100 80 GB");
        QVERIFY(test::labelsOf(page()).contains("8.03 billion parameters"));
        auto* slider = editor("devices").findChild<QSlider*>();
        QTest::mousePress(slider, Qt::LeftButton, {}, slider->rect().center());
        QTest::mouseMove(slider, {1, slider->height() / 2});
        PlanRequest expected;
        expected.model = findNamedModel("llama3-8b")->model;
        expected.devices = 1;
        expected.batch = 512;
        QVERIFY(document().result()->request == expected);
        const PlanList plans = *planTraining(expected, {});
        QCOMPARE(table().model()->rowCount(), std::ssize(plans.plans));
        for (const Recommendation& one : recommendPlans(plans))
            QVERIFY(test::labelsOf(page()).contains(QString::fromStdString(one.method)));
        QTest::mouseRelease(slider, Qt::LeftButton, {}, {1, slider->height() / 2});
        press(Qt::Key_Z, Qt::ControlModifier);
        QCOMPARE(document().request().devices, 256);
    }

    void fixedChoices_narrowThePlans_andAutoFreesThem() {
        const std::size_t all = list().plans.size();
        openPlanChoices();
        choose("Tensor ranks (t)", "4");
        type("pp", "16");
        QVERIFY(clickOn(page(), "ZeRO stage: 1") && clickOn(page(), "Recomputation: Full"));
        for (const RankedPlan& one : list().plans)
            QVERIFY(one.plan.tensor == 4 && one.plan.pipeline == 16 && one.plan.zero == 1 &&
                    one.plan.layers.recompute == Recomputation::Full);
        choose("Tensor ranks (t)", "Auto");
        type("pp", "auto");
        QVERIFY(clickOn(page(), "ZeRO stage: Auto") && clickOn(page(), "Recomputation: Auto"));
        QCOMPARE(list().plans.size(), all);
    }

    void wrongInput_isExplainedAtItsControl_andTheResultIsOutdated_data() {
        QTest::addColumn<QByteArray>("flag");
        QTest::addColumn<QString>("wrong");
        QTest::addColumn<QString>("explanation");
        QTest::addColumn<QString>("right");
        QTest::newRow("t") << QByteArray("tp") << "3"
                           << "2 and 4"
                           << "4";
        QTest::newRow("text") << QByteArray("devices") << "many"
                              << "from 1 to 1,048,576"
                              << "1,024";
        QTest::newRow("heads") << QByteArray("heads") << "60"
                               << "32 and 64"
                               << "32";
    }
    void wrongInput_isExplainedAtItsControl_andTheResultIsOutdated() {
        SKIP_UNLESS_SAMPLED(3);
        QFETCH(QByteArray, flag);
        QFETCH(QString, wrong);
        QFETCH(QString, explanation);
        QFETCH(QString, right);
        openPlanChoices();
        QVERIFY(clickOn(page(), "Shape") && clickOn(page(), "Plans: Fit"));
        type(flag, wrong);
        QVERIFY2(test::labelsOf(editor(flag)).contains(explanation),
                 qPrintable(test::labelsOf(editor(flag))));
        QCOMPARE(editor(flag).findChild<QLineEdit*>()->text(), wrong);
        QVERIFY(answer().contains("outdated") && table().isVisible() && !table().isEnabled());
        QCOMPARE(audit("wrong-" + flag).join('\n'), QString());
        press(Qt::Key_Return, Qt::ControlModifier);
        QCOMPARE(window_->place(), Place::Planner);
        type(flag, right);
        QVERIFY(!answer().contains("outdated") && !test::labelsOf(editor(flag)).contains(explanation));
        QVERIFY(document().result()->request == document().request());
    }

    void plansThatDoNotFit_andInvalidChoices_sayWhy() {
        QVERIFY(clickOn(page(), "Plans: Do not fit"));
        QCOMPARE(table().selected(), list().fitting);
        QVERIFY(table()
                    .currentIndex()
                    .siblingAtColumn(table().model()->columnCount() - 1)
                    .data()
                    .toString()
                    .endsWith(" over"));
        QVERIFY(clickOn(page(), "Plans: Invalid choices"));
        QVERIFY(test::labelsOf(page()).contains(QString::fromStdString(list().rejected.at(0).choice)));
        type("devices", "8");
        QCOMPARE(list().fitting, 0);
        QCOMPARE(answer(), QString::fromStdString(adviceIfNothingFits(document().request(), list())));
    }

    void openInLab_showsTheSelectedPlan_andUndoRestoresTheLab() {
        window_->document().setWorkers(3);
        const RunSpec mine = window_->document().validSpec();
        QVERIFY(clickOn(page(), "Plans: Fit"));
        clickRow(2);
        const ParallelPlan plan = list().plans[2].plan;
        QVERIFY(clickOn(*window_, "Open in Lab"));
        QCOMPARE(window_->place(), Place::Lab);
        QVERIFY2(window_->document().problems().empty(), qPrintable(window_->document().problemText()));
        QVERIFY(largeRunOf(window_->document().validSpec())->plan == plan);
        QVERIFY(window_->panels().get<TimelineView>().isVisible());
        press(Qt::Key_Z, Qt::ControlModifier);
        QVERIFY(window_->document().validSpec() == mine);
    }

    void aRecommendedPlan_showsItsCost_andCanBeSelected() {
        type("tokens", "1.5T");
        type("price", "2");
        QVERIFY(clickOn(page(), "Most headroom"));
        QCOMPARE(table().selected(), document().result()->recommended[2].plan);
        const auto budget = budgetOf(document().request(), page().selected().estimate);
        QVERIFY(budget->cost && test::labelsOf(page()).contains(QString::fromStdString(budgetText(*budget))));
        QVERIFY(copiedCommand().endsWith("--tokens 1500000000000 --price 2"));
    }

    void aField_keepsWhatIsTyped_whileResultsArrive() {
        type("tokens", "1T");
        auto* field = editor("tokens").findChild<QLineEdit*>();
        field->selectAll();
        for (const char key : std::string_view("2000B")) {
            QTest::keyClick(field, key);
            awaitSearch();
        }
        QCOMPARE(field->text(), "2000B");
        type("price", "$2.50");
        QVERIFY(copiedCommand().endsWith("--tokens 2000000000000 --price 2.5"));
    }

    void openInLab_waitsForTheSearchOfTheLatestEdit() {
        PlannerDocument& planner = document();
        for (const int gpus : {64, 128}) planner.change(planField("devices"), gpus);
        QVERIFY(planner.searching() && planner.result()->request.devices == 256);
        press(Qt::Key_Return, Qt::ControlModifier);
        QTRY_COMPARE(window_->place(), Place::Lab);
        QCOMPARE(largeRunOf(window_->document().validSpec())->plan.gpus(), 128);
    }

    void anotherDecoder_keepsItsParts_inTheCommandAndTheSession() {
        openConfig(R"({"model_type": "gemma3_text"})");
        const PlanRequest request = document().request();
        QCOMPARE(request.model.headSize(), 256);
        verifyThatTheCommandAgrees();
        window_.reset();
        window_ = folder_->openAsInstalled();
        QVERIFY(document().request() == request);
    }

    void menus_belongToThePlaceThatIsShown() {
        window_->document().setWorkers(3);
        for (const Place place : {Place::Cluster, Place::Planner, Place::Cluster, Place::Lab, Place::Planner})
            window_->showPlace(place);
        openPlanChoices();
        QVERIFY(clickOn(page(), "ZeRO stage: 2"));
        press(Qt::Key_Z, Qt::ControlModifier);
        QVERIFY(!document().request().zero && window_->document().validSpec().workers == 3);
        window_->showPlace(Place::Lab);
        press(Qt::Key_Z, Qt::ControlModifier);
        QVERIFY(window_->document().validSpec().workers != 3);
    }

    void configFile_givesTheShape_orIsRefusedWithoutAChange() {
        const PlanRequest before = document().request();
        openConfig("{\"model_type\": ");
        QVERIFY(document().request() == before && test::labelsOf(page()).contains("config.json"));
        openConfig(R"({"model_type": "llama", "num_hidden_layers": 16, "hidden_size": 2048,
            "num_attention_heads": 32, "num_key_value_heads": 8, "intermediate_size": 8192, "vocab_size": 128256,
            "max_position_embeddings": 131072, "tie_word_embeddings": true})");
        QVERIFY(test::labelsOf(page()).contains("1.24 billion parameters"));
        for (const QString& guess : document().guesses()) QVERIFY(test::labelsOf(page()).contains(guess));
        QVERIFY(
            copiedCommand().contains("--family llama --layers 16 --width 2048 --heads 32 --kv-heads 8 "
                                     "--mlp-width 8192 --vocabulary 128256 --tied-embeddings --sequence"));
        verifyThatTheCommandAgrees();
    }

    void request_isCopiedAsACommand_andRememberedInTheSession() {
        QCOMPARE(copiedCommand(),
                 "rondo-cli plan --model llama3-70b --device h100-80gb --devices 256 --batch 512");
        QVERIFY(clickOn(page(), "Specs"));
        openPlanChoices();
        type("memory-gb", "141.5");
        type("sequence", "4096");
        type("tp", "8");
        QVERIFY(clickOn(page(), "FlashAttention: Off"));
        page().findChild<PlanEditor*>("keep-gathered")->findChild<QAbstractButton*>()->click();
        QCOMPARE(copiedCommand(),
                 "rondo-cli plan --model llama3-70b --sequence 4096 --device h100-80gb --memory-gb 141.5 "
                 "--devices 256 --batch 512 --tp 8 --flash-attention off --keep-gathered");
        verifyThatTheCommandAgrees();
        const PlanRequest request = document().request();
        window_.reset();
        window_ = folder_->openAsInstalled();
        QVERIFY(document().request() == request);
        document().restore({"layers=-4", "batch=nan", "device=99", "devices=", "unknown=1", "="});
        QVERIFY(document().request() == request);
    }

    void topBar_hasRoomForAllPlaces() {
        SKIP_UNLESS_EXHAUSTIVE();
        window_->openLesson(test::sourcePath("resources/lessons/04-straggler.md"));
        for (const Theme& theme : {Theme::light(), Theme::projector()}) {
            window_->setTheme(theme);
            for (const Place place : {Place::Home, Place::Course, Place::Lab, Place::Cluster}) {
                window_->showPlace(place);
                QCOMPARE(audit(theme.name + "-place" + QString::number(static_cast<int>(place))),
                         QStringList());
                const QTabBar& tabs = *window_->topBar().placeTabs();
                QVERIFY(tabs.width() >= tabs.sizeHint().width() && window_->width() == 1366);
            }
        }
    }

    void noText_isCutOrOverlaps_data() {
        QTest::addColumn<QString>("theme");
        QTest::addColumn<QSize>("size");
        QTest::newRow("light") << "light" << QSize(1366, 768);
        QTest::newRow("dark") << "dark" << QSize(1920, 1080);
        QTest::newRow("projector") << "projector" << QSize(1366, 768);
    }
    void noText_isCutOrOverlaps() {
        SKIP_UNLESS_ROW("projector");
        QFETCH(QString, theme);
        QFETCH(QSize, size);
        window_->setTheme(Theme::byName(theme));
        window_->resize(size);
        const QString look = QString(QTest::currentDataTag()) + '-';
        QStringList problems = audit(look + "first");
        QCOMPARE(window_->size(), size);
        const bool switches = theme == "projector";
        QVERIFY(clickOn(page(), "How accurate is this?") &&
                page().findChild<CalibrationView*>()->isVisible());
        QVERIFY(!switches || clickOn(page(), "Picture: Layout"));
        problems += audit(look + "accuracy");
        choose("Model", "GPT-3 175B");
        type("devices", "16384");
        openPlanChoices();
        type("tp", "16");
        QVERIFY(clickOn(page(), "Plans: Invalid choices"));
        problems += audit(look + "invalid");
        QVERIFY(clickOn(page(), "Plans: Fit"));
        type("tp", "2");
        type("devices", "16");
        QVERIFY(clickOn(page(), "Shape") && clickOn(page(), "Specs"));
        QVERIFY(!switches || clickOn(page(), "Picture: Memory"));
        problems += audit(look + "nothing-fits");
        QCOMPARE(problems.join('\n'), QString());
    }
};

RONDO_TEST(TestPlannerPage)

}  // namespace tst_planner_page

#include "tst_planner_page.moc"
