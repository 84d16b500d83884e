// Editing on the picture before a run: the popover, gossip edges, stage boundaries and the context menu.
#include "engine/algorithms/unused_settings.h"
#include "engine/settings/run_spec_json.h"
#include "tests/support/exhaustive.h"
#include "tests/support/test_main.h"
#include "tests/support/window/inspected_window.h"
#include "tests/support/window/text_audit.h"

namespace tst_inspector {

using namespace rondo;
using namespace rondo::ui;
using Action = Popover::Action;
using Edges = std::vector<std::pair<std::int64_t, std::int64_t>>;
using Lab = test::InspectedWindow;
using Overrides = std::vector<WorkerOverride>;

class TestInspector final : public QObject {
    Q_OBJECT
    std::unique_ptr<Lab> lab_;

    static RunSpec preset(const char* name) {
        return *loadRunSpec(std::string(test::sourcePath("resources/runs/")) + name + ".json");
    }
    const GossipAlgorithm& graph() const { return std::get<GossipAlgorithm>(lab_->spec().algorithm); }
    void drag(QPoint from, QPoint to) {
        QTest::mousePress(&lab_->picture, Qt::LeftButton, {}, from);
        QTest::mouseMove(&lab_->picture, (from + to) / 2);
        QTest::mouseMove(&lab_->picture, to);
        QTest::mouseRelease(&lab_->picture, Qt::LeftButton, {}, to);
    }
    void dragEdge(int from, int to) { drag(*lab_->picture.pointOf(from), *lab_->picture.pointOf(to)); }

  private Q_SLOTS:
    void initTestCase() { lab_ = std::make_unique<Lab>(); }
    void init() {
        lab_->window->activateWindow();
        QVERIFY(QTest::qWaitForWindowActive(lab_->window.get()));
        QTest::mouseClick(&lab_->picture, Qt::LeftButton, {}, QPoint(2, lab_->picture.height() / 2));
        QVERIFY(lab_->popover.isHidden());
        lab_->load(Lab::cluster(ParameterServerAlgorithm{}));
    }
    void cleanupTestCase() { lab_.reset(); }

    void slowLink_takesTwoClicks_andOneUndo() {
        lab_->click(LinkId{0, 6});
        QCOMPARE(lab_->popover.accessibleName(), "Link of worker 0");
        QTest::mouseClick(&lab_->popover.slider(PartSetting::Bandwidth).slider(), Qt::LeftButton, {},
                          lab_->along(PartSetting::Bandwidth, 0.2));
        QCOMPARE(lab_->spec().cluster.overrides, (Overrides{{.worker = 0, .gbitPerS = 0.01}}));
        QVERIFY(lab_->popover.isVisible());
        Lab::key(Qt::Key_Z, Qt::ControlModifier);
        QVERIFY(lab_->spec().cluster.overrides.empty());
        QCOMPARE(lab_->popover.slider(PartSetting::Bandwidth).value(), 1.0);
    }

    void drag_updatesTheSettings_isOneUndoStep_andMovesNothing() {
        lab_->click(2);
        QSlider* slider = &lab_->popover.slider(PartSetting::Speed).slider();
        const QRect before = lab_->popover.geometry();
        QTest::mousePress(slider, Qt::LeftButton, {}, lab_->along(PartSetting::Speed, 0.5));
        for (const double fraction : {0.9, 0.3, 0.0}) {
            QTest::mouseMove(slider, lab_->along(PartSetting::Speed, fraction));
            QCoreApplication::processEvents();
            QCOMPARE(lab_->spec().cluster.overrides.at(0).speed,
                     lab_->popover.slider(PartSetting::Speed).value());
            QCOMPARE(lab_->popover.geometry(), before);
        }
        QTest::mouseRelease(slider, Qt::LeftButton, {}, lab_->along(PartSetting::Speed, 0));
        QCOMPARE(lab_->spec().cluster.overrides, (Overrides{{.worker = 2, .speed = 0.05}}));
        QCOMPARE(lab_->undoStack().count(), 1);
    }

    void wrongInput_changesNothing() {
        lab_->click(1);
        for (const char* text : {"fast", "-1", "0", "10 MB", "1e30", "<b>"}) {
            lab_->type(PartSetting::Bandwidth, text);
            QCOMPARE(lab_->undoStack().count(), 0);
            QVERIFY2(lab_->popover.slider(PartSetting::Bandwidth).field().property("fault").toBool(), text);
        }
        lab_->type(PartSetting::Bandwidth, "25 Mbit/s");
        lab_->type(PartSetting::Latency, "2 ms");
        QCOMPARE(lab_->spec().cluster.overrides,
                 (Overrides{{.worker = 1, .latencyUs = 2000, .gbitPerS = 0.025}}));
        lab_->press(Action::Reset);
        QVERIFY(lab_->spec().cluster.overrides.empty() && !lab_->popover.button(Action::Reset).isEnabled());
    }

    void typedValue_goesToItsOwnWorker_whenAnotherIsClicked() {
        lab_->click(0);
        QLineEdit& field = lab_->popover.slider(PartSetting::Speed).field();
        field.setFocus();
        field.selectAll();
        QTest::keyClicks(&field, "0.5");
        lab_->click(5);
        QCOMPARE(lab_->spec().cluster.overrides, (Overrides{{.worker = 0, .speed = 0.5}}));
        QCOMPARE(lab_->popover.slider(PartSetting::Speed).value(), 1.0);
    }

    void keyboard_opensEditsAndCloses() {
        lab_->picture.setFocus();
        for (const Qt::Key key : {Qt::Key_Right, Qt::Key_Return, Qt::Key_Left}) Lab::key(key);
        QCOMPARE(lab_->spec().cluster.overrides.at(0).speed, 0.75);
        Lab::key(Qt::Key_Delete);
        QCOMPARE(lab_->spec().workers, 6);
        for (int i = 0; i < 20; ++i) {
            Lab::key(Qt::Key_Tab);
            QVERIFY(lab_->popover.isAncestorOf(QApplication::focusWidget()));
        }
        lab_->popover.button(Action::Pause).setFocus(Qt::TabFocusReason);
        Lab::key(Qt::Key_Space);
        QCOMPARE(lab_->spec().faults.at(0).kind, FaultKind::Pause);
        QVERIFY(lab_->popover.isAncestorOf(QApplication::focusWidget()));
        Lab::key(Qt::Key_Escape);
        QVERIFY(lab_->popover.isHidden() && lab_->picture.hasFocus());
        lab_->click(3);
        Lab::key(Qt::Key_Escape);
        QVERIFY(lab_->popover.isHidden());
    }

    void faults_arePlannedOnce_andImpossibleOnesSayWhy() {
        lab_->click(0);
        QVERIFY(!lab_->popover.button(Action::Kill).isEnabled());
        QVERIFY(lab_->popover.button(Action::Kill).toolTip().contains("evaluates the model"));
        lab_->click(5);
        lab_->press(Action::Kill);
        QVERIFY(lab_->popover.isHidden());
        lab_->click(5);
        QVERIFY(!lab_->popover.button(Action::Kill).isEnabled() && lab_->popover.note().contains("step 20"));
        lab_->click(LinkId{1, 6});
        lab_->press(Action::Cut);
        const FaultSpec cut = lab_->spec().faults.at(1);
        QVERIFY(cut.kind == FaultKind::CutLink && cut.worker == 1 && cut.peer == 6 && cut.forSeconds);
        lab_->press(Action::Reset);
        QCOMPARE(lab_->spec().faults.size(), std::size_t{1});
        for (int i = 0; i < 3; ++i) lab_->undoStack().undo();
        QVERIFY(lab_->spec().faults.empty());
    }

    void workers_areAddedAndRemoved_withTheirOverrides() {
        lab_->click(5);
        lab_->type(PartSetting::Speed, "0.5");
        lab_->click(0);
        lab_->press(Action::RemoveWorker);
        QVERIFY(lab_->popover.isHidden());
        QCOMPARE(lab_->spec().workers, 5);
        QCOMPARE(lab_->spec().cluster.overrides, (Overrides{{.worker = 4, .speed = 0.5}}));
        Lab::key(Qt::Key_Plus);
        QCOMPARE(lab_->spec().workers, 6);
        lab_->click(5);
        lab_->undoStack().undo();
        QVERIFY(lab_->popover.isHidden());
    }

    void serverLinkAndUplink_changeTheirOwnSettings() {
        lab_->click(LinkId{6, 6});
        lab_->type(PartSetting::Bandwidth, "10");
        QCOMPARE(lab_->spec().cluster.serverLink.gbitPerS, 10.0);
        QVERIFY(lab_->spec().cluster.link.gbitPerS < 10);
        lab_->load(preset("two-racks"));
        QVERIFY(lab_->popover.isHidden());
        lab_->click(LinkId{0, 4});
        lab_->type(PartSetting::Bandwidth, "5");
        const std::vector<SiteSpec>& racks = lab_->spec().cluster.sites;
        QVERIFY(racks.size() == 2 && racks[0].gbitPerS == 5 && racks[1].gbitPerS == 1);
        QCOMPARE(lab_->spec().cluster.link.sharing, LinkSharing::Fair);
        QVERIFY(lab_->spec().cluster.overrides.empty());
    }

    void everyEdit_hasAnEffect_data() {
        QTest::addColumn<QString>("note");
        QTest::newRow("welcome") << "switches to a simulated cluster";
        QTest::newRow("pipeline-gpipe") << "replaces the fixed message time";
    }
    void everyEdit_hasAnEffect() {
        QFETCH(QString, note);
        const RunSpec before = preset(QTest::currentDataTag());
        lab_->load(before);
        lab_->click(1);
        QVERIFY2(lab_->popover.note().contains(note), qPrintable(lab_->popover.note()));
        lab_->type(PartSetting::Speed, "0.25");
        QCOMPARE(lab_->spec().runOn, before.runOn);
        QVERIFY(unusedSettings(lab_->spec()).empty());
        lab_->type(PartSetting::Bandwidth, "0.01");
        QVERIFY(unusedSettings(lab_->spec()).empty() && lab_->window->document().problems().empty());
        QCOMPARE(lab_->popover.slider(PartSetting::Speed).value(), 0.25);
        lab_->undoStack().setIndex(0);
        QVERIFY(lab_->spec() == before);
    }

    void client_canBeKilled_butHasTheSpeedOfItsDevice() {
        lab_->load(preset("federated"));
        lab_->picture.setFocus();
        for (const Qt::Key key : {Qt::Key_Plus, Qt::Key_Right, Qt::Key_Return}) Lab::key(key);
        QCOMPARE(lab_->undoStack().count(), 0);
        QVERIFY(lab_->popover.isVisible() && lab_->popover.note().contains("device type"));
        QVERIFY(lab_->popover.button(Action::Devices).isVisible());
        lab_->click(7);
        lab_->press(Action::Kill);
        QVERIFY(!lab_->popover.button(Action::Kill).isEnabled());
        QCOMPARE(lab_->undoStack().count(), 1);
    }

    void gossipEdges_areDrawnOnAnyGraph_andRemoved() {
        lab_->load(Lab::cluster(GossipAlgorithm{}));
        dragEdge(0, 3);
        QVERIFY(graph().graph == GraphKind::Edges && graph().edges.size() == 7 && lab_->popover.isHidden());
        dragEdge(3, 0);
        drag(*lab_->picture.pointOf(0), {2, 100});
        QCOMPARE(lab_->undoStack().count(), 1);
        lab_->click(LinkId{0, 3});
        lab_->press(Action::RemoveEdge);
        lab_->click(LinkId{1, 2});
        Lab::key(Qt::Key_Delete);
        lab_->click(LinkId{4, 5});
        Lab::chooseInMenu(lab_->picture, "Remove this edge");
        QCOMPARE(graph().edges, (Edges{{0, 1}, {0, 5}, {2, 3}, {3, 4}}));
        lab_->undoStack().setIndex(0);
        QVERIFY(graph().graph == GraphKind::Ring && graph().edges.empty());
    }

    void stageBoundary_movesByKeyboard_andKeepsTheOthers() {
        lab_->load(preset("pipeline-gpipe"));
        lab_->picture.setFocus();
        for (const Qt::Key key : {Qt::Key_B, Qt::Key_Right}) Lab::key(key);
        QCOMPARE(stagesOf(lab_->spec())->cutAt, (std::vector<std::int64_t>{3, 4, 6}));
        lab_->undoStack().undo();
        QCOMPARE(stagesOf(lab_->spec())->cut, CutBy::Layers);
        Lab::key(Qt::Key_Escape);
    }

    void stageBoundary_isDragged_asOneUndoStep() {
        lab_->load(preset("pipeline-unbalanced"));
        const DiagramHandle last = lab_->picture.diagram().layout().handles.back();
        const DiagramHandle::Stop stop = last.stops.back();
        drag(last.box.center().toPoint(), stop.box.center().toPoint());
        QCOMPARE(stagesOf(lab_->spec())->cutAt, (std::vector<std::int64_t>{1, 2, stop.firstLayer}));
        QCOMPARE(lab_->undoStack().count(), 1);
    }

    void popover_staysInSight_offItsSubject_andLegible() {
        SKIP_UNLESS_EXHAUSTIVE();
        for (const Theme* theme : {&Theme::projector(), &Theme::light()}) {
            lab_->window->setTheme(*theme);
            for (const char* name :
                 {"server-or-ring", "welcome", "two-racks", "pipeline-gpipe", "hybrid-mesh", "serve-burst"}) {
                lab_->load(preset(name));
                const auto check = [&] {
                    const QRect box = lab_->popover.geometry();
                    // It moves from the picture to the window if it would cover its subject.
                    const QWidget* host = lab_->popover.parentWidget();
                    const QRect subject =
                        lab_->picture.selectionRect().translated(lab_->picture.mapTo(host, QPoint()));
                    QVERIFY2(lab_->popover.isVisible() && host->rect().contains(box), name);
                    QVERIFY2(box.contains(lab_->popover.childrenRect().translated(box.topLeft())), name);
                    const QRect card = box - QMargins(1, 1, 1, 1) * theme->space(2);  // without its shadow
                    QVERIFY2(!card.intersects(subject), name);
                    QCOMPARE(test::textProblems(lab_->popover), QStringList());
                };
                for (int rank = 0; rank < lab_->spec().workers; ++rank) {
                    if (!lab_->picture.pointOf(rank)) continue;
                    lab_->click(rank);
                    check();
                    for (const Qt::Key key : {Qt::Key_L, Qt::Key_Return}) Lab::key(key);
                    check();
                    Lab::key(Qt::Key_Escape);
                }
            }
        }
    }
};

RONDO_TEST(TestInspector)

}  // namespace tst_inspector

#include "tst_inspector.moc"
