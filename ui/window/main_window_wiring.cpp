#include <QPushButton>
#include <QStatusBar>
#include <QTabBar>
#include <QUndoGroup>

#include "engine/algorithms/pipeline/schedule_edits.h"
#include "engine/settings/setting_differences.h"
#include "ui/pages/classroom/class_questions.h"
#include "ui/pages/classroom/hosted_class.h"
#include "ui/pages/course/learn_menu.h"
#include "ui/pages/course/lesson_guide.h"
#include "ui/pages/course/lesson_screen.h"
#include "ui/pages/home/card_contents.h"
#include "ui/pages/home/course_page.h"
#include "ui/pages/lab/brancher.h"
#include "ui/pages/lab/comparison.h"
#include "ui/pages/lab/comparison_files.h"
#include "ui/pages/lab/experiment_runs.h"
#include "ui/pages/lab/last_recording.h"
#include "ui/pages/lab/leftover_run.h"
#include "ui/pages/lab/model_file_dialog.h"
#include "ui/pages/lab/model_questions.h"
#include "ui/pages/lab/picture_menu.h"
#include "ui/pages/lab/training_place.h"
#include "ui/pages/runs/recorded_runs.h"
#include "ui/pages/shared_cluster/cluster_place.h"
#include "ui/pages/study/study_lab.h"
#include "ui/run/form/layer_measurement.h"
#include "ui/run/form/question_page.h"
#include "ui/run/form/setup_form.h"
#include "ui/run/sources/playback.h"
#include "ui/run/store/machine_names.h"
#include "ui/run/store/outside_facts.h"
#include "ui/views/classroom/join_card.h"
#include "ui/views/comparison/sweep_panel.h"
#include "ui/views/curves/curve_plot.h"
#include "ui/views/inspector/inspector.h"
#include "ui/views/memory/memory_view.h"
#include "ui/views/panels/client_panel.h"
#include "ui/views/panels/comparison_panel.h"
#include "ui/views/panels/message_bar.h"
#include "ui/views/panels/metrics_card.h"
#include "ui/views/schedules/schedule_board.h"
#include "ui/views/timeline/timeline_view.h"
#include "ui/views/topology/topology_view.h"
#include "ui/window/frame.h"
#include "ui/window/home_places.h"
#include "ui/window/lab_modes.h"
#include "ui/window/lecture_builder.h"
#include "ui/window/main_window.h"
#include "ui/window/menus.h"
#include "ui/window/presentation.h"
#include "ui/window/status_figures.h"

namespace rondo::ui {

void MainWindow::connectRuns() {
    connect(&controller_, &RunController::message, this, [this](Severity severity, const QString& text) {
        if (lessons_->expectsFailure()) return;
        const bool endsRun = severity == Severity::Error && controller_.busy() && store_.ended();
        if (endsRun) statusBar()->clearMessage();
        if (!endsRun || !brancher_->explainKill()) messages_->show(severity, text);
    });
    connect(transport_, &Transport::playWanted, playback_, &Playback::playThrough);
    connect(lab_, &LabPage::watchedChanged, playback_, &Playback::setWatched);
    connect(&controller_, &RunController::frozenChanged, playback_, &Playback::setFrozen);
    connect(&controller_, &RunController::stateChanged, this,
            [this] { playback_->setPace(controller_.pace()); });
    connect(&controller_, &RunController::stateChanged, comparison_, &Comparison::refresh);
    connect(&document_, &SettingsDocument::changed, this,
            [this] { metrics_->setPreview(document_.resolved()); });
    connect(series_, &RunSeries::ended, statusBar(), &QStatusBar::clearMessage);
    connect(&modes_->outside(), &OutsideLab::shown, this, [this] {
        statusBar()->clearMessage();
        if (store_.spec().origin == RunOrigin::Script && !outsideReportOf(store_)->problem)
            playback_->playThrough();
    });
    connect(&document_, &SettingsDocument::settingsAdjusted, this,
            [this, last = QString()](const QString& text) mutable {
                if (!text.isEmpty() || statusBar()->currentMessage() == last) showStatus(text);
                last = text;
            });
    connect(transport_, &Transport::runWanted, this, &MainWindow::startRun);
    connect(transport_, &Transport::stepWanted, this, [this] {
        if (place() != Place::Course || !inLesson()) starter_->step();
    });
    connect(leftover_, &LeftoverRun::changed, transport_, &Transport::setLeftoverRun);
    connect(starter_, &RunStarter::starting, this,
            [this](bool /*forComparison*/, bool showsLab) { onStarting(showsLab); });
    connect(series_, &RunSeries::kept, this,
            [this](const QString& name) { showStatus(tr("Kept %1 for comparison.").arg(name)); });
    connect(comparison_, &Comparison::started, this, [this] { panels_->show({QStringLiteral("compare")}); });
    connect(comparison_, &Comparison::loadStarted, this,
            [this] { panels_->show({QStringLiteral("serving")}); });
    connect(topologies_, &TopologyMenu::chosen, this, [this] {
        form_->showQuestion(false);
        showPlace(Place::Lab);
    });
}

void MainWindow::connectFiles() {
    const auto open = [this](const QString& file) { files_->open(file); };
    connect(files_, &SettingsFiles::outsideChosen, this, modes_->opener(&OutsideLab::open));
    connect(files_, &SettingsFiles::tracesChosen, this, modes_->opener(&OutsideLab::openTraces));
    connect(home_, &HomePlaces::exerciseChosen, this, modes_->opener(&OutsideLab::openExercise));
    connect(&modes_->outside(), &OutsideLab::solved, this, [this](const QString& exercise) {
        if (const QStringList solved = session_.texts(kSolvedExercisesKey); !solved.contains(exercise))
            session_.keep(kSolvedExercisesKey, solved + QStringList{exercise});
    });
    connect(files_, &SettingsFiles::dataOpened, this, [this] {
        if (starter_->mayBegin()) startRun();
    });
    for (const auto replaced : {&SettingsFiles::takenFromRun, &SettingsFiles::replaced})
        connect(files_, replaced, trainingPlace_, &TrainingPlace::forgetSettings);
    connect(files_, &SettingsFiles::opening, recording_, &LastRecording::forget);
    connect(files_, &SettingsFiles::comparisonChosen, this, [this](const QString& file) {
        if (looksLikeReport(file.toStdString())) return modes_->study().open(file);
        comparisonFiles_->open(file);
    });
    connect(&modes_->study(), &StudyLab::singleRunChosen, comparisonFiles_, &ComparisonFiles::open);
    connect(files_, &SettingsFiles::clusterChosen, this,
            [this](const QString& file) { cluster().files().open(file); });
    connect(files_, &SettingsFiles::clusterAsideChosen, this,
            [this](const Session::Settings& settings) { cluster().files().openAside(settings); });
    connect(comparisonFiles_, &ComparisonFiles::opened, this,
            [this] { panels_->show({QStringLiteral("compare")}); });
    connect(recordedRuns_, &RecordedRuns::chosen, this, open);
    connect(recordedRuns_, &RecordedRuns::renamed, &kept_, &KeptRuns::takeName);
    connect(recordedRuns_, &RecordedRuns::listWanted, this, [this] { showPlace(Place::Runs); });
    auto* runs =
        new ExperimentRuns({document_, controller_, kept_, modes_->answers(), session_, *messages_}, this);
    connect(recordedRuns_, &RecordedRuns::comparisonWanted, this, [this, runs](const QStringList& files) {
        if (files.size() == 2) {
            modes_->pair().showFiles(files[0], files[1]);
            return showPlace(Place::Lab);
        }
        runs->compare(files);
        panels_->feature(QStringLiteral("curves"));
        panels_->show({QStringLiteral("compare")});
    });
    connect(presetsMenu_, &PresetsMenu::chosen, this,
            [this](const Preset& preset) { files_->openTemplate(preset.file); });
    const auto nextExample = [this] {
        const QString name = document_.example().next;
        for (const Preset& preset : name.isEmpty() ? std::vector<Preset>()
                                                   : findPresets(places_.resources + QStringLiteral("/runs")))
            if (QFileInfo(preset.file).completeBaseName() == name) return preset;
        return Preset();
    };
    connect(&document_, &SettingsDocument::exampleChanged, this, [this, nextExample] {
        form_->questionPage().setNextQuestion(QString::fromStdString(nextExample().question.text));
    });
    connect(&form_->questionPage(), &QuestionPage::nextExampleWanted, this,
            [this, nextExample] { files_->openTemplate(nextExample().file); });
    connect(home_, &HomePlaces::fileChosen, this, open);
    connect(home_, &HomePlaces::newExperimentWanted, files_, &SettingsFiles::startNew);
    connect(home_, &HomePlaces::presetChosen, this, [this](const Preset& preset) {
        if (preset.topic == kOwnCodeTopic) return modes_->opener(&OutsideLab::openExample)(preset.file);
        if (preset.topic == kClusterTopic) return cluster().files().openExample(preset);
        files_->openTemplate(preset.file);
    });
    connect(home_, &HomePlaces::firstRunWanted, this, [this](const Preset& preset) {
        const bool wasIdle = !controller_.busy();
        if (!files_->openTemplate(preset.file) || (wasIdle && controller_.busy()))
            return;  // it runs by itself
        leftover_->afterSimulation([this] {
            if (starter_->mayBegin()) startRun();
        });
    });
}

void MainWindow::connectLessons() {
    const auto showUsualCards = [this] {
        if (!frame_->hasSidePane()) lab_->showUsualCards();
    };
    connect(files_, &SettingsFiles::lessonChosen, this, &MainWindow::openLesson);
    connect(home_, &HomePlaces::lessonChosen, this, &MainWindow::openLesson);
    connect(&form_->questionPage(), &QuestionPage::lessonWanted, this, &MainWindow::openLesson);
    connect(home_, &HomePlaces::termChosen, learn_, &LearnMenu::showTerm);
    LessonGuide* lessons = lessons_.get();
    for (const auto change : {&LessonGuide::screenReplaced, &LessonGuide::closed})
        connect(lessons, change, this, [this] {
            frame_->setLesson(lessons_->screen());
            if (place() == Place::Course) followPlace();
        });
    connect(lessons, &LessonGuide::opened, this, [this] { showPlace(Place::Course); });
    connect(home_, &HomePlaces::newLectureWanted, lecture_, &LectureBuilder::beginLecture);
    connect(lecture_, &LectureBuilder::lectureWanted, this, [this] { showPlace(Place::Course); });
    connect(lessons, &LessonGuide::presentationWanted, &presentation_->action(), &QAction::trigger);
    connect(lessons, &LessonGuide::presentationFinished, presentation_, &Presentation::end,
            Qt::QueuedConnection);  // the end of a demo deletes its screen
    connect(&presentation_->action(), &QAction::toggled, this, [this](bool on) {
        if (place() == Place::Course && lessons_->isEditing())
            edits_->setActiveStack(on ? nullptr : &lessons_->editor().undoStack());
    });
    connect(lessons, &LessonGuide::starting, this, [this] {
        transport_->setLessonRun(true);
        kept_.setRemembers(false);
        transport_->setNextSpeed(0);
        controller_.setSpeed(0);
    });
    connect(lessons, &LessonGuide::labWanted, this,
            [this](const RunSpec& spec) { files_->openTemplate(spec); });
    connect(lessons, &LessonGuide::exampleWanted, this,
            [this](const QString& file) { files_->openTemplate(file); });
    connect(lessons, &LessonGuide::clusterWanted, this, &MainWindow::openCluster);
    connect(lessons, &LessonGuide::termChosen, learn_, &LearnMenu::showTerm);
    connect(learn_, &LearnMenu::lessonWanted, this, [this] {
        showPlace(Place::Course);
        lessons_->screen()->takeFocus();
    });
    connect(questions_, &ClassQuestions::asked, this, [this] {
        if (!showsRun(place())) showPlace(Place::Class);
        lab_->showFewerCards();
    });
    connect(questions_, &ClassQuestions::paneHidden, this, showUsualCards);
}

void MainWindow::connectClass() {
    const auto showClass = [this] { showPlace(Place::Class); };
    connect(&controller_, &RunController::roomEvents, &room_, &RoomKeeper::take);
    connect(&room_.store(), &RoomStore::changed, this, [this] {
        joined_->setHosting(room_.store().open());
        modes_->refresh();
    });
    connect(trainingPlace_, &TrainingPlace::classWanted, this, showClass);
    connect(trainingPlace_, &TrainingPlace::runWanted, starter_, &RunStarter::run);
    connect(hosted_, &HostedClass::panelWanted, this, showClass);
    // Students have drawn their classes before the run starts.
    form_->questionPage().setIdleControls(
        [this](const std::string& path) { return starter_->usesPhones() && path.starts_with("split."); });
    connect(&room_, &RoomKeeper::phonesChanged, this, [this] {
        const bool before = starter_->usesPhones();
        starter_->setPhonesInvited(room_.phoneSettings().invited);
        if (starter_->usesPhones() != before) form_->refresh();
    });
    connect(hosted_, &HostedClass::phonesWanted, this, [this] {
        if (starter_->hasPhonesExample()) return;
        for (const Preset& preset : findPresets(places_.resources + QStringLiteral("/runs")))
            if (preset.file.endsWith(u"/phones.json")) files_->openTemplate(preset.file, false);
    });
    connect(joined_, &JoinedClass::cardsWanted, this, showClass);
    connect(questions_, &ClassQuestions::presented, joined_, &JoinedClass::showPoll);
    connect(&store_, &RunStore::changed, this, [this](const RunStore::Changes& changes) {
        if (changes.reset || changes.has<MemberChanged>()) focus_.setMachines(latestMachines(store_));
    });
    connect(joined_, &JoinedClass::troubled, this, [this, showClass](const QString& text) {
        if (place() != Place::Class) messages_->offer(text, tr("Show machines"), showClass);
    });
    connect(joined_, &JoinedClass::recovered, messages_, &MessageBar::withdraw);
    connect(figures_, &StatusFigures::refreshed, joined_->watchCard(), &JoinCard::setLost);
}

void MainWindow::followPlace() {
    presentation_->followPlace();
    lecture_->setLabShown(place() == Place::Lab);
    const bool editsLecture = place() == Place::Course && lessons_->isEditing();
    edits_->setActiveStack(editsLecture ? &lessons_->editor().undoStack() : &document_.undoStack());
}

void MainWindow::connectWindow() {
    connect(frame_, &Frame::painted, this, &MainWindow::firstFramePainted, Qt::QueuedConnection);
    connect(this, &MainWindow::firstFramePainted, recordedRuns_, &RecordedRuns::checkSpace);
    connect(this, &MainWindow::firstFramePainted, &controller_, &RunController::warmUp);
    connect(frame_, &Frame::placeChanged, this, [this](Place now) {
        followPlace();
        if (now == Place::Home) messages_->dismissAllButOffers();
        if (now == Place::Lab && focusWidget() != topBar().placeTabs()) topBar().runButton()->setFocus();
    });
    connect(&form_->questionPage(), &QuestionPage::presentationWanted, &presentation_->action(),
            &QAction::trigger);
    connect(panels_, &PanelTabs::placeWanted, frame_, &Frame::showPlace);
    connect(form_, &SetupForm::settingWanted, this, [this] {
        showPlace(Place::Lab);
        lab_->showForm(true);
    });
    connect(view_, &ViewMenu::themeChosen, this, &MainWindow::setTheme);
    connect(view_, &ViewMenu::healthWanted, figures_, &StatusFigures::setVisible);
    figures_->setVisible(view_->showsHealth());
    const auto hideAttack = [this] { form_->hideSection(focus_.liarsHidden() ? "attack" : ""); };
    connect(&focus_, &Focus::liarsHiddenChanged, form_, hideAttack);
    hideAttack();
}

void MainWindow::connectSchedules() {
    auto* board = &panels_->get<ScheduleBoard>();
    auto* timeline = &panels_->get<TimelineView>();
    timeline->setEditable();
    timeline->offerSchedules();
    connect(timeline, &TimelineView::orderEdited, this, [this](const PipelineSchedule& order) {
        document_.changeTo(withOrder(document_.validSpec(), order), "algorithm.order");
    });
    connect(board, &ScheduleBoard::settingsEdited, this, [this](RunSpec next, bool typing) {
        next.name = document_.validSpec().name;
        document_.changeTo(next, "algorithm.order", typing);
    });
    connect(timeline, &TimelineView::schedulesWanted, this, [this, board] {
        panels_->feature(QStringLiteral("schedules"));
        board->setFocus();
    });
    connect(board, &ScheduleBoard::saveWanted, pictures_,
            [this](const QString& name, const QByteArray& bytes) {
                pictures_->askAndSave(tr("schedule"), name, bytes);
            });
}

void MainWindow::connectPanels() {
    connect(&panels_->get<TimelineView>(), &TimelineView::bandwidthPlotWanted, this, [this] {
        const QString plot = QStringLiteral("bandwidth");
        auto& curves = panels_->get<CurvePlot>();
        curves.isVisible() ? curves.showSection(plot) : panels_->feature(plot);
    });
    const auto showError = [this](const QString& why) { messages_->show(Severity::Error, why); };
    inspector_ = new Inspector({store_, focus_, controller_, document_}, panels_->get<TopologyView>(),
                               panels_->get<TimelineView>());
    connect(inspector_, &Inspector::settingWanted, form_, &SetupForm::reveal);
    for (const Panel& panel : panels_->table())
        if (const auto* compare = qobject_cast<ComparisonPanel*>(panel.widget))
            connect(compare, &ComparisonPanel::exportWanted, pictures_,
                    [this, &panel] { pictures_->saveTable(panel); });
    connect(&panels_->get<MemoryView>(), &MemoryView::remedyChosen, this, [this](const RunSpec& next) {
        const auto differences = settingDifferences(document_.validSpec(), next);
        document_.changeTo(next, differences.empty() ? "cluster.overrides" : differences.front().row.path);
    });
    connect(&panels_->get<ClientPanel>(), &ClientPanel::baselinesWanted, this, [this] {
        RunSpec next = store_.spec();
        std::get<FederatedAlgorithm>(next.algorithm).baselines = true;
        document_.changeTo(next, "algorithm.baselines");
        startRun();
    });
    connect(form_, &SetupForm::modelFileWanted, this, [this] { ModelFileDialog::ask(document_, *this); });
    form_->questionPage().setPictures([this] {
        DemoEditor::Pictures::result_type pictures;
        for (const Panel* panel : panels_->featurable())
            if (panel->place != PanelPlace::Answer)
                pictures.emplace_back(panel->place == PanelPlace::Curves ? "curves" : panel->name,
                                      panelTitle(*panel));
        return pictures;
    });
    modes_->refresh();
    panels_->get<SweepPanel>().setEngine(places_.engine.file);
    connect(form_, &SetupForm::sweepWanted, this, [this](const SweepAxis& axis) {
        panels_->get<SweepPanel>().sweep(axis);
        panels_->feature(QStringLiteral("sweep"));
    });
    connectSchedules();
    for (const Panel& panel : panels_->table()) connectToModel(*panel.widget, controller_);
    auto* measurement = new LayerMeasurement(places_.engine.file, document_, this);
    measurement->serve(form_->stages());
    connect(measurement, &LayerMeasurement::failed, this, showError);
}

}  // namespace rondo::ui
