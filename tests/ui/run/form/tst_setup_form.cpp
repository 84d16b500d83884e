#include <QComboBox>
#include <QKeyEvent>
#include <QLabel>
#include <QLineEdit>
#include <QScrollBar>
#include <QTemporaryDir>
#include <QTest>
#include <QToolButton>
#include <QWidget>
#include <boost/json/parse.hpp>

#include "engine/settings/run_spec_json.h"
#include "tests/support/test_main.h"
#include "ui/kit/theme.h"
#include "ui/run/form/number_edit.h"
#include "ui/run/form/setup_form.h"

namespace tst_setup_form {

using namespace rondo;
using namespace rondo::ui;
namespace json = boost::json;

class TestSetupForm final : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void init() {
        document_ = std::make_unique<SettingsDocument>();
        form_ = std::make_unique<SetupForm>(*document_);
        form_->resize(264, 674);
        form_->openSection(Section::All);
        form_->show();
        QVERIFY(QTest::qWaitForWindowExposed(form_.get()));
    }
    void cleanup() {
        form_.reset();
        document_.reset();
    }

    void everyRow_hasAnEditor_andGpusOnlyWithALargeModel() {
        for (const FormRow& row : formRows(document_->validSpec()))
            QVERIFY2((form_->editor(row.path) || row.path == "cluster") !=
                         (isWithin(row.path, "cluster.gpu") || row.path == "data.share_samples"),
                     row.path.c_str());
        document_->chooseStrategy(Strategy::LargeModel);
        document_->acceptOffer();
        for (const FormRow& row : formRows(document_->validSpec()))
            if (row.applies && (isWithin(row.path, "cluster.gpu") || isWithin(row.path, "algorithm")))
                QVERIFY2(form_->editor(row.path), row.path.c_str());
    }

    void sessionWithReleasedNames_isEditedUnderTheStandardOnes() {
        QVERIFY(document_->restore(
            R"({"run_on": "virtual", "task": "serve", "serving": {"kind": "replicas", "most_batch": 8}})", {},
            false));
        QVERIFY2(document_->problems().empty(), textOf(document_->problems()).c_str());
        QVERIFY(!document_->dirty());
        QCOMPARE(valueAt(document_->json(), "run_on"), json::value("simulated"));
        document_->change("serving.max_batch", 4, false);
        QVERIFY(document_->problems().empty());
        QCOMPARE(document_->validSpec().batching.maxBatch, 4);
    }

    void hiddenSection_isAsIfThereWereNone() {
        RunSpec spec;
        spec.algorithm = FederatedAlgorithm{};
        spec.attack = BackdoorAttack{};
        spec.stop = {.rounds = 5};
        document_->replace(spec, {});
        QVERIFY(form_->editor("attack.kind") && form_->editor("attack.fraction"));
        form_->hideSection("attack");
        QVERIFY(!form_->editor("attack.kind") && !form_->editor("attack.fraction"));
        QVERIFY(form_->editor("defence.kind"));
        QCOMPARE(valueAt(document_->json(), "attack.kind"), json::value("backdoor"));
        form_->hideSection({});
        QVERIFY(form_->editor("attack.target_label"));
    }

    void whatSpeaksAgainstAllowedValues_standsBelowThem() {
        RunSpec spec;
        spec.algorithm = FederatedAlgorithm{.clients = {.clients = 10, .fraction = 1}};
        spec.attack = SignFlipAttack{};
        spec.liars.share = 0.5;
        spec.defence = MedianDefence{};
        spec.stop = {.rounds = 5};
        document_->replace(spec, {});
        const SettingEditor* defence = form_->editor("defence.kind");
        QVERIFY2(defence->doubt().contains("at most 4 Byzantine updates"), qPrintable(defence->doubt()));
        QVERIFY(defence->problem().isEmpty() && document_->problems().empty());
        form_->hideSection("attack");  // it would tell that there are liars
        QCOMPARE(form_->editor("defence.kind")->doubt(), QString());
        form_->hideSection({});
        document_->change("attack.fraction", 0.2, false);
        QCOMPARE(form_->editor("defence.kind")->doubt(), QString());

        document_->replace(
            *parseRunSpec(
                R"({"task": "serve", "requests": {"per_second": 2000}, "cluster": {"times": {"forward_ms": 10}}})"),
            {});
        QVERIFY(form_->editor("requests.per_second")->doubt().contains("The load is"));
    }

    void settingWithoutEffect_isDisabledWithTheReason() {
        const SettingEditor* bandwidth = form_->editor("cluster.link.gbit_per_s");
        QVERIFY(!bandwidth->field()->isEnabled());
        QVERIFY2(bandwidth->inactiveReason().contains("Set “Run on” to Simulated"),
                 qPrintable(bandwidth->inactiveReason()));
        QVERIFY(form_->editor("privacy.kind")->inactiveReason().contains("federated learning"));
        document_->change("run_on", "simulated", false);
        QVERIFY(bandwidth->field()->isEnabled() && bandwidth->inactiveReason().isEmpty());
        // A switch stays enabled while it turns its group off.
        for (const char* path : {"cluster.groups.size", "distill.teacher"})
            QVERIFY2(form_->editor(path)->field()->isEnabled(), path);
        QVERIFY(!form_->editor("cluster.groups.latency_us")->field()->isEnabled());
    }

    void search_knowsLabelsPathsTermsAndBothSpellings() {
        auto* search = static_cast<QLineEdit*>(form_->tabOrder().at(1));
        const std::pair<const char*, const char*> found[]{{"learning rate", "optimizer.learning_rate"},
                                                          {"lr", "optimizer.learning_rate"},
                                                          {"bucket_mb", "algorithm.bucket_mb"},
                                                          {"world size", "workers"},
                                                          {"optimizer", "optimizer.kind"},
                                                          {"Optimiser", "optimizer.kind"},
                                                          {"quantization", "compression.kind"},
                                                          {"defense", "defence.kind"},
                                                          {"noise multiplier", "privacy.kind"}};
        for (const auto& [query, path] : found) {
            search->setText(query);
            QVERIFY2(form_->editor(path)->isVisible() && !form_->editor("seed")->isVisible(), query);
        }
        form_->goTo("seed");
        QVERIFY(form_->editor("seed")->isVisible());
    }

    void task_canBeSwitchedBackAndForth() {
        const auto choose = [this](const char* path, const char* name) {
            auto* choice = static_cast<QComboBox*>(form_->editor(path)->field());
            choice->setCurrentIndex(choice->findData(name));
            Q_EMIT choice->activated(choice->currentIndex());
            QCoreApplication::processEvents();
        };
        document_->change("batch", 48, false);
        document_->change("workers", 2, false);  // a pipeline needs a layer for each
        RunSpec trained = document_->validSpec();
        choose("task", "serve");
        QVERIFY(form_->editor("requests.per_second") && form_->editor("serving.kind"));
        for (const char* path :
             {"batch", "algorithm.kind", "optimizer.kind", "compression.kind", "stop.steps"})
            QVERIFY2(!form_->editor(path), path);
        type("requests.per_second", "70");
        choose("serving.kind", "pipeline");
        QVERIFY(document_->problems().empty());
        choose("task", "train");
        QVERIFY2(document_->problems().empty(), textOf(document_->problems()).c_str());
        trained.name = document_->validSpec().name;
        QVERIFY(document_->validSpec() == trained);
        document_->undoStack().undo();
        QCOMPARE(document_->validSpec().requests.perSecond, 70.0);
        QVERIFY(std::holds_alternative<PipelineServing>(document_->validSpec().serving));
        while (document_->undoStack().canUndo()) document_->undoStack().undo();
        QVERIFY(!serves(document_->validSpec()) && document_->problems().empty());
    }

    void typedNumber_reachesTheSettings() {
        type("batch", "48");
        QCOMPARE(document_->validSpec().batch, 48);
    }

    void decimalComma_isAPoint_andTheFieldStaysAsTyped() {
        type("optimizer.learning_rate", "0,05");
        QVERIFY(document_->problems().empty());
        QCOMPARE(valueAt(document_->json(), "optimizer.learning_rate").as_double(),
                 0.05);  // files have a point
        auto* edit = static_cast<NumberEdit*>(form_->editor("optimizer.learning_rate")->field());
        QCOMPARE(edit->typed(), QString("0,05"));
        edit->stepBy(1);
        QCOMPARE(edit->typed(), QString("0.1"));
        type("batch", "1.000");
        QVERIFY(form_->editor("batch")->problem().contains("could mean 1 or 1000"));
        type("batch", "1 000");
        QCOMPARE(document_->validSpec().batch, 1000);
        type("model.hidden", "20; 30");
        QVERIFY(document_->problems().empty());
    }

    void settingsSavedElsewhere_stillFindTheirData() {
        const QTemporaryDir folder;
        const QDir root(folder.path());
        QVERIFY(root.mkpath("lab/pictures") && root.mkpath("other"));
        document_->change("data.kind", "idx", false);
        document_->change("data.path", json::value(root.filePath("lab/pictures").toStdString()), false);
        const auto saved = [&](const QString& file) {
            QFile in(root.filePath(file));
            return document_->save(in.fileName()).isEmpty() && in.open(QIODevice::ReadOnly) ? in.readAll()
                                                                                            : QByteArray();
        };
        QVERIFY(saved("lab/run.json").contains("\"path\": \"pictures\""));
        QVERIFY(!document_->dirty());
        QVERIFY(document_->open(root.filePath("lab/run.json")).ok());
        const auto pathNow = [&] {
            return QString::fromStdString(std::get<IdxData>(document_->validSpec().data).path);
        };
        QCOMPARE(pathNow(), root.filePath("lab/pictures"));
        document_->change("data.path", "pictures", false);  // typed: beside the settings
        QCOMPARE(pathNow(), root.filePath("lab/pictures"));
        QVERIFY(saved("other/run.json").contains("lab/pictures\""));
        QCOMPARE(pathNow(), root.filePath("lab/pictures"));
    }

    void impossibleValue_isNamedBesideTheField() {
        type("batch", "-1");
        SettingEditor* editor = form_->editor("batch");
        QVERIFY(editor->problem().contains("-1"));
        QCOMPARE(document_->validSpec().batch, 32);
        type("batch", "16");
        QVERIFY(editor->problem().isEmpty());
    }

    void textInANumberField_isReportedAndKept() {
        type("workers", "four");
        QVERIFY(form_->editor("workers")->problem().contains("four"));
        QCOMPARE(static_cast<NumberEdit*>(form_->editor("workers")->field())->typed(), QString("four"));
    }

    void missingStopCondition_isNamedAtItsSection() {
        type("stop.steps", "");
        QVERIFY(form_->editor("stop")->problem().contains("at least one"));
    }

    void chosenKind_changesTheRows() {
        auto* box = static_cast<QComboBox*>(form_->editor("data.kind")->field());
        box->setCurrentIndex(box->findData("spirals"));
        Q_EMIT box->activated(box->currentIndex());
        QVERIFY(form_->editor("data.arms"));
        document_->undoStack().undo();
        QVERIFY(!form_->editor("data.arms"));
    }

    void override_canBeAddedAndRemoved() {
        QVERIFY(!form_->editor("cluster.overrides.0.speed"));
        form_->editor("cluster.overrides")->addButton()->click();
        QVERIFY(form_->editor("cluster.overrides.0.speed"));
        QCOMPARE(document_->validSpec().cluster.overrides.size(), std::size_t(1));
        form_->editor("cluster.overrides.0")->removeButton()->click();
        QVERIFY(document_->validSpec().cluster.overrides.empty());
    }

    void fault_isAddedAsOneThatCanRun_andAnyCanBeRemoved() {
        for (int i = 0; i < 3; ++i) form_->editor("faults")->addButton()->click();
        QVERIFY(document_->problems().empty());
        QCOMPARE(document_->validSpec().faults.size(), std::size_t(3));
        for (int i = 0; i < 3; ++i)
            type(("faults." + std::to_string(i) + ".worker").c_str(), std::to_string(i).c_str());
        form_->editor("faults.1")->removeButton()->click();
        QCOMPARE(document_->validSpec().faults.size(), std::size_t(2));
        QCOMPARE(document_->validSpec().faults[0].worker, 0);
        QCOMPARE(document_->validSpec().faults[1].worker, 2);
        document_->undoStack().undo();
        QCOMPARE(document_->validSpec().faults[1].worker, 1);
    }

    void newOverride_isForAWorkerWithoutOne() {
        for (int i = 0; i < 4; ++i) form_->editor("cluster.overrides")->addButton()->click();
        QVERIFY(document_->problems().empty());
    }

    void settingsOfAFault_areThoseOfItsKind() {
        document_->change("run_on", "virtual", false);
        form_->editor("faults")->addButton()->click();
        QVERIFY(!form_->editor("faults.0.peer"));
        QVERIFY(form_->editor("faults.0.factor") && form_->editor("faults.0.for_seconds"));
        document_->change("faults.0.kind", "kill", false);
        QVERIFY(!form_->editor("faults.0.factor") && !form_->editor("faults.0.for_seconds"));
        document_->change("faults.0.kind", "cut_link", false);
        QCOMPARE(document_->adjustment(), QString("Rondo also set Peer to 2."));
        type("faults.0.peer", "3");
        QCOMPARE(QString::fromStdString(textOf(document_->problems())), QString());
        // The peer goes with the link, in the same undoable change.
        document_->change("faults.0.kind", "slow", false);
        QVERIFY(document_->problems().empty());
        QVERIFY(!document_->validSpec().faults[0].peer);
        document_->undoStack().undo();
        QCOMPARE(document_->validSpec().faults[0].peer, std::optional<std::int64_t>(3));
    }

    void settingThatDoesNotApply_isShownWhileItIsGiven() {
        RunSpec spec;
        spec.stop.steps = 10;
        document_->load(spec);
        document_->change("faults",
                          boost::json::parse(R"([{"kind":"slow","worker":1,"peer":2,"at_step":3}])"), false);
        QVERIFY(form_->editor("faults.0.peer"));
        QVERIFY(!form_->editor("faults.0.peer")->problem().isEmpty());
        type("faults.0.peer", "");
        QVERIFY(document_->problems().empty());
    }

    void pathField_asksForAFolderOrAFile() {
        for (const auto& [kind, words] :
             {std::pair("idx", "Choose a folder"), std::pair("text", "Choose a file"),
              std::pair("csv", "Choose a file")}) {
            document_->change("data.kind", kind, false);
            QCoreApplication::processEvents();
            const auto* browse = form_->editor("data.path")->findChild<QToolButton*>();
            QVERIFY(browse);
            QCOMPARE(browse->accessibleName(), QString(words));
        }
    }

    void fileDialog_listsTheKindOfTheData() {
        for (const auto& [kind, files] : {std::pair{"csv", "*.csv"}, {"npy", "*.npz"}, {"text", ""}}) {
            document_->change("data.kind", kind, false);
            QVERIFY(form_->editor("data.path")->fileFilter().contains(files));
        }
    }

    void settingThatFailedARun_isMarkedUntilTheNextChange() {
        document_->change("data.kind", "idx", false);
        document_->change("data.path", "nowhere", false);
        form_->markFailure("data.path", "nowhere: no such folder");
        QVERIFY(form_->editor("data.path")->problem().contains("no such folder"));
        document_->change("data.path", "somewhere", false);
        QVERIFY(form_->editor("data.path")->problem().isEmpty());
    }

    void typedMarkup_staysText() {
        type("batch", "<b>8</b>");
        const SettingEditor* batch = form_->editor("batch");
        QVERIFY(!batch->problem().isEmpty());
        for (const QLabel* label : batch->findChildren<QLabel*>())
            if (!label->text().isEmpty() && label->text() == batch->problem())
                QCOMPARE(label->textFormat(), Qt::PlainText);
        document_->change("data.kind", "idx", false);
        document_->change("data.path", "<i>mnist</i>", false);
        QVERIFY(form_->editor("data.path")->field()->toolTip().contains("&lt;i&gt;"));
    }

    void listOfWidths_isReadAsTyped() {
        type("model.hidden", "64, 32");
        const auto hidden = std::get<MlpModel>(document_->validSpec().model).hidden;
        QCOMPARE(hidden, (std::vector<std::int64_t>{64, 32}));
        type("model.hidden", "64, x");
        QVERIFY(!form_->editor("model.hidden")->problem().isEmpty());
    }

    void undoKey_takesBackAnArrowPress() {
        auto* field = static_cast<NumberEdit*>(form_->editor("batch")->field());
        field->setFocus();
        QTest::keyClick(field, Qt::Key_Up);
        const auto raised = document_->validSpec().batch;
        QVERIFY(raised != 32);
        QTest::keyClick(field, Qt::Key_Z, Qt::ControlModifier);
        QCOMPARE(document_->validSpec().batch, 32);
        QCOMPARE(field->typed(), QString("32"));
        QTest::keyClick(field, Qt::Key_Z, Qt::ControlModifier | Qt::ShiftModifier);
        QCOMPARE(document_->validSpec().batch, raised);
        QTest::keyClick(field, Qt::Key_Z, Qt::ControlModifier);
        QTest::keyClick(field, Qt::Key_Y, Qt::ControlModifier);
        QCOMPARE(document_->validSpec().batch, raised);
    }

    void undoKey_isLeftToTheWindow() {
        for (const char* path : {"batch", "name"}) {
            QWidget* field = form_->editor(path)->field();
            QKeyEvent asked(QEvent::ShortcutOverride, Qt::Key_Z, Qt::ControlModifier);
            asked.ignore();
            QCoreApplication::sendEvent(field, &asked);
            QVERIFY2(!asked.isAccepted(), path);
        }
    }

    void chosenKind_leavesTheFormWhereItWas() {
        form_->resize(330, 300);
        auto* box = static_cast<QComboBox*>(form_->editor("algorithm.kind")->field());
        box->setFocus();
        form_->ensureWidgetVisible(box);
        form_->verticalScrollBar()->setValue(150);
        QTRY_VERIFY(form_->verticalScrollBar()->value() > 100);
        const int scrolled = form_->verticalScrollBar()->value();
        document_->change("algorithm.kind", "gossip", false);
        QCoreApplication::processEvents();
        QWidget* again = form_->editor("algorithm.kind")->field();
        QVERIFY(again->hasFocus());
        QVERIFY(std::abs(form_->verticalScrollBar()->value() - scrolled) <= 30);
        QVERIFY(form_->viewport()->rect().contains(again->mapTo(form_->viewport(), again->rect().center())));
    }

    void tabStops_areInTheOrderOfTheRows() {
        const auto check = [this] {
            int before = -1;
            for (QWidget* stop : form_->tabOrder()) {
                if (!stop->isVisible()) continue;
                const QPoint at = stop->mapTo(form_.get(), QPoint());
                QVERIFY(at.y() >= before - 4);  // an arrow stands in the line of its field
                before = at.y();
            }
            QVERIFY(before > 100);
        };
        check();
        document_->change("data.kind", "spirals", false);
        QCoreApplication::processEvents();
        check();
    }

  private:
    void type(const char* path, const char* text) {
        QWidget* field = form_->editor(path)->field();
        auto* line = qobject_cast<QLineEdit*>(field);
        if (!line) line = field->findChild<QLineEdit*>();
        QVERIFY(line);
        line->selectAll();
        if (*text)
            QTest::keyClicks(line, text);
        else
            QTest::keyClick(line, Qt::Key_Delete);
    }
    std::unique_ptr<SettingsDocument> document_;
    std::unique_ptr<SetupForm> form_;
};

RONDO_TEST(TestSetupForm)

}  // namespace tst_setup_form

#include "tst_setup_form.moc"
