#include "ui/window/main_window.h"

#include <QApplication>
#include <QCloseEvent>
#include <QKeyEvent>
#include <QMessageBox>
#include <QPushButton>
#include <QScreen>
#include <QStatusBar>

#include "engine/settings/run_inputs.h"
#include "ui/kit/pending_layouts.h"
#include "ui/kit/save_file.h"
#include "ui/kit/themed.h"
#include "ui/pages/classroom/class_questions.h"
#include "ui/pages/classroom/hosted_class.h"
#include "ui/pages/classroom/phones_bar.h"
#include "ui/pages/course/answer_pane.h"
#include "ui/pages/course/learn_menu.h"
#include "ui/pages/course/lesson_guide.h"
#include "ui/pages/course/lesson_header.h"
#include "ui/pages/course/lesson_screen.h"
#include "ui/pages/course/word_finder.h"
#include "ui/pages/lab/brancher.h"
#include "ui/pages/lab/comparison.h"
#include "ui/pages/lab/comparison_files.h"
#include "ui/pages/lab/last_recording.h"
#include "ui/pages/lab/leftover_run.h"
#include "ui/pages/lab/narration_bar.h"
#include "ui/pages/lab/picture_menu.h"
#include "ui/pages/lab/run_notices.h"
#include "ui/pages/lab/training_place.h"
#include "ui/pages/notice_overlay.h"
#include "ui/pages/runs/recorded_runs.h"
#include "ui/pages/shared_cluster/cluster_place.h"
#include "ui/run/form/setup_form.h"
#include "ui/run/sources/playback.h"
#include "ui/views/classroom/class_panel.h"
#include "ui/views/classroom/room_words.h"
#include "ui/views/inference/prediction_strip.h"
#include "ui/views/inspector/inspector.h"
#include "ui/views/panels/derivation_card.h"
#include "ui/views/panels/message_bar.h"
#include "ui/views/panels/metrics_card.h"
#include "ui/views/panels/notice_list.h"
#include "ui/views/panels/preset_hint.h"
#include "ui/views/timeline/scrubber.h"
#include "ui/views/timeline/timeline_view.h"
#include "ui/views/topology/map_editor.h"
#include "ui/views/topology/topology_view.h"
#include "ui/window/frame.h"
#include "ui/window/lab_modes.h"
#include "ui/window/lecture_builder.h"
#include "ui/window/menus.h"
#include "ui/window/page_switcher.h"
#include "ui/window/presentation.h"
#include "ui/window/status_figures.h"
#include "ui/window/transport_keys.h"
#include "ui/window/window_geometry.h"

namespace rondo::ui {

namespace {

DerivationCard* derivationCardFor(const RunStore& store, const Focus& focus, SettingsDocument& document,
                                  MapEditor& map) {
    auto* card = new DerivationCard(store, focus);
    const auto preview = [card, &document] { card->setPreview(document.resolved()); };
    QObject::connect(&document, &SettingsDocument::changed, card, preview);
    QObject::connect(&map, &MapEditor::changed, card, [card, &map] { card->selectSite(map.selectedSite()); });
    QObject::connect(card, &DerivationCard::remedyChosen, &document, [&document](const RunRemedy& remedy) {
        if (const auto changed = withRemedy(document.validSpec(), remedy))
            document.changeTo(*changed, "algorithm");
    });
    preview();
    return card;
}

}  // namespace

MainWindow::MainWindow(Places places, QWidget* parent)
    : QMainWindow(parent),
      places_(std::move(places)),
      session_(places_.sessionFile, places_.keeps),
      controller_(store_, places_.engine, places_.recordings, this),
      worker_(JoinProcess::Role::Worker, places_.engine.file) {
    setObjectName(QStringLiteral("mainWindow"));
    setWindowIcon(QIcon(QStringLiteral(":/icons/rondo.svg")));
    if (auto words = Glossary::read(places_.resources.toStdString() + "/glossary.md"))
        glossary_ = std::move(words).value();
    new ProtectedInputs(this, [this] { return inputsOf(document_.readable().spec()); });
    qApp->installEventFilter(new WordTips(glossary_, this));
    makeParts();
    makeFrame();
    makePlaces();
    makeMenus();
    makeMenuCorner();
    connectRuns();
    connectFiles();
    connectLessons();
    connectClass();
    connectWindow();
    connectPanels();
    setTheme(Theme::byName(session_.theme()));
    topBar().runButton()->setFocus();
}

MainWindow::~MainWindow() {
    hide();  // The parts react to that, and ~QWidget would do it when the members are gone.
    keys_.reset();
    pages_.reset();
    // The members are destroyed before the parts, which must not receive signals from their destructors.
    for (QObject* member : std::initializer_list<QObject*>{
             &store_, &kept_, &classes_, &controller_, &controller_.watcher(), &worker_, &room_,
             &room_.store(), &document_, &document_.undoStack()})
        member->disconnect();
    lessons_.reset();
}

void MainWindow::makeParts() {
    messages_ = new MessageBar(this);
    form_ = new SetupForm(document_, this);
    trainingPlace_ = new TrainingPlace(room_.store(), document_, *messages_, *this);
    connect(&store_, &RunStore::changed, this, [this](const RunStore::Changes& changes) {
        if (changes.reset && store_.hasRun()) trainingPlace_->follow(store_.spec());
    });
    starter_ = new RunStarter(controller_, document_, *trainingPlace_, *form_, *messages_, *this);
    series_ = new RunSeries(*starter_, controller_, store_, kept_, *messages_, this);
    comparison_ = new Comparison(*this, *series_, *starter_, store_, kept_, document_, *messages_);
    files_ = new SettingsFiles(*this, document_, controller_, session_, *messages_);
    comparisonFiles_ = new ComparisonFiles(*this, kept_, session_, *messages_,
                                           places_.recordings + QStringLiteral("/kept.rondocmp"));
    recordedRuns_ = new RecordedRuns(*this, controller_, kept_, room_.store(), session_, *messages_);
    recording_ = new LastRecording(controller_, store_, session_, this);
    leftover_ = new LeftoverRun(controller_, *messages_, this);
    const Comparison::Actions& compare = comparison_->actions();
    panels_ =
        new PanelTabs(panelTable(store_, focus_, kept_, classes_, room_, {*compare.baseline, *compare.knee}),
                      document_, store_, controller_, this);
    lessons_ = std::make_unique<LessonGuide>(
        LessonGuide::Parts{*this, controller_, store_, focus_, glossary_, session_, *messages_, room_,
                           places_.engine.file, places_.resources, places_.recordings});
    pictures_ = new PictureMenu(*this, *panels_, store_, focus_, session_, *messages_);
    hosted_ = new HostedClass(*this, room_, panels_->get<ClassPanel>(), document_, session_);
    joined_ = new JoinedClass(*this, controller_, worker_, session_);
    questions_ = new ClassQuestions(places_.engine.file, worker_, controller_.watcher(), session_, this);
}

void MainWindow::makeFrame() {
    topologies_ = new TopologyMenu(document_, glossary_, this);
    presetsMenu_ = new PresetsMenu(places_.resources + QStringLiteral("/runs"), this);
    transport_ = new Transport(*this, controller_, store_, document_, *series_);
    metrics_ = new MetricsCard(store_, focus_);
    scrubber_ = new Scrubber(store_, focus_);
    panels_->tabs()->addControls(scrubber_);
    hint_ = new PresetHint;
    auto* notices = new NoticeList;
    hint_->setButton(*notices);
    new RunNotices(
        controller_, *notices, *messages_, [this] { return lessons_->isRunning(); }, this);
    lab_ = new LabPage(
        {.form = form_,
         .hint = hint_,
         .metrics = metrics_,
         .derivation = derivationCardFor(store_, focus_, document_, panels_->get<TopologyView>().mapEditor()),
         .samples = new PredictionStrip(store_, focus_, classes_),
         .panels = panels_,
         .scrubber = scrubber_,
         .makeNarration = [this] { return new NarrationBar(store_, focus_, *panels_, *lab_); }},
        session_);
    auto* phones = new PhonesBar(room_, controller_, document_, this);
    connect(phones, &PhonesBar::startWanted, starter_, &RunStarter::runWithPhones);
    connect(phones, &PhonesBar::codeWanted, &panels_->get<ClassPanel>(), &ClassPanel::showToClass);
    frame_ = new Frame({.bar = &topBar(),
                        .lab = lab_,
                        .sidePanes = {questions_->pane()},
                        .messages = messages_,
                        .strip = phones});
    setCentralWidget(frame_);
    topBar().setLessonHeader(lessons_->header());
    frame_->notices().setRow(hint_->textArea());
    connect(&frame_->notices(), &NoticeOverlay::rowCovered, hint_, &PresetHint::setCovered);
    // The status bar only holds and times the message that the toast shows.
    statusBar()->hide();
    connect(statusBar(), &QStatusBar::messageChanged, &frame_->notices(), &NoticeOverlay::showToast);
    playback_ = new Playback(store_, focus_, this);
    const auto liveRunName = [this] {
        return lessons_->isRunning() ? lessons_->player()->running().first
                                     : QString::fromStdString(starter_->latest().name);
    };
    modes_ = new LabModes({*frame_,    *lab_,     *panels_,     *form_,   *transport_,
                           *files_,    document_, controller_,  store_,   focus_,
                           *starter_,  *series_,  *comparison_, kept_,    *leftover_,
                           *hint_,     *hosted_,  *messages_,   session_, places_.engine.file,
                           liveRunName});
    brancher_ =
        new Brancher({*this, *lab_, *panels_, *starter_, controller_, focus_, kept_, document_, *messages_});
    keys_ = std::make_unique<TransportKeys>(*this, *topBar().runButton(), *transport_->actions().run);
}

void MainWindow::showPlace(Place place) {
    frame_->showPlace(place);
}

Place MainWindow::place() const {
    return frame_->place();
}

void MainWindow::fitScreen() {
    fitToScreen(*this, session_.has("geometry"));
}

void MainWindow::onStarting(bool showsLab) {
    if (showsLab) showPlace(Place::Lab);
    transport_->setLessonRun(false);
    kept_.setRemembers(true);
    messages_->dismissAll();
    files_->showAside();
    focus_.clear();
    panels_->get<TimelineView>().follow();
    const int ready = room_.store().open() ? room_.store().ready() : 0;
    const RunSpec& spec = starter_->latest();
    showStatus(ready > 0 && spec.runOn != RunOn::Lab ? elsewhereWords(spec, ready) : QString());
}

void MainWindow::restoreSession(bool recording) {
    files_->restore();
    if (session_.has("geometry")) restoreGeometry(session_.bytes("geometry"));
    lab_->restore();
    comparisonFiles_->restore();
    if (recording) recording_->restore();
    if (recording) lessons_->restore();
}

void MainWindow::openLesson(const QString& lesson) {
    lessons_->open(lesson);
}

bool MainWindow::inLesson() const {
    return lessons_->isOpen();
}

void MainWindow::startRun() {
    if (place() == Place::Course && inLesson()) return lessons_->screen()->startRun();
    if (Page* page = pages_->current(); page && page->play()) return;
    if (modes_->outside().isActive()) return modes_->outside().run();
    starter_->run();
}

void MainWindow::startUnattended() {
    if (place() != Place::Lab || modes_->outside().isActive())
        startRun();
    else if (starter_->mayBegin())  // an example may be running its baseline
        starter_->runAsSet();
}

void MainWindow::openFirst(const QString& file, bool play) {
    if (isScriptOrTrace(file)) return files_->open(file);
    if (isClusterFile(file)) return cluster().openFirst(file, play);
    for (const Preset& preset : findPresets(places_.resources + QStringLiteral("/runs")))
        if (QFileInfo(preset.file) == QFileInfo(file)) return files_->openFirstTemplate(preset.file, play);
    files_->openFirst(file, play);
}

namespace {

bool confirmEndOfClassRun(QWidget& window) {
    QMessageBox box(QMessageBox::Question, MainWindow::tr("Quit Rondo?"),
                    MainWindow::tr("The class's machines are still training. Quitting stops the run and "
                                   "disconnects them."),
                    QMessageBox::NoButton, &window);
    const QPushButton* quit = box.addButton(MainWindow::tr("Stop and &quit"), QMessageBox::DestructiveRole);
    box.setDefaultButton(box.addButton(MainWindow::tr("&Keep training"), QMessageBox::RejectRole));
    box.exec();
    return box.clickedButton() == quit;
}

}  // namespace

void MainWindow::closeEvent(QCloseEvent* event) {
    const bool trainsInClass = controller_.source() == RunController::Source::Live && controller_.busy() &&
                               controller_.state() != RunController::State::Stopping &&
                               controller_.store().spec().runOn == RunOn::Lab;
    if (trainsInClass && !confirmEndOfClassRun(*this)) return event->ignore();
    if (!lecture_->confirmQuit()) return event->ignore();
    // Unsaved settings are kept in the session and come back next time.
    presentation_->end();
    session_.keep("geometry", saveGeometry());
    files_->keep();
    modes_->outside().keepEdits();
    pages_->saveSession();
    QMainWindow::closeEvent(event);
}

bool MainWindow::event(QEvent* event) {
    if (const auto* toast = dynamic_cast<QStatusTipEvent*>(event); toast && !toast->tip().isEmpty()) {
        showStatus(toast->tip());
        return true;
    }
    if (event->type() != QEvent::UpdateRequest) return QMainWindow::event(event);
    figures_->frames().begin();
    finishPendingLayouts();  // or controls would jump for a frame, and a click could miss them
    const bool handled = QMainWindow::event(event);
    figures_->frames().end();
    return handled;
}

void MainWindow::keyPressEvent(QKeyEvent* event) {
    if (event->key() == Qt::Key_Escape && messages_->count() > 0) return messages_->dismiss();
    if (event->key() == Qt::Key_Escape && place() == Place::Lab && modes_->pair().isActive())
        return modes_->pair().leave();
    if (event->key() == Qt::Key_Escape && lab_->enlarged()) return lab_->enlarge({});
    QMainWindow::keyPressEvent(event);
}

void MainWindow::setTheme(const Theme& chosen) {
    Theme theme = chosen;
    // Readable from the back row: a letter is at least a fiftieth of the screen's height.
    constexpr int kLettersHigh = 50;
    if (theme.sparse)
        while (captionFont(theme).pixelSize() * kLettersHigh < screen()->size().height()) ++theme.fontPixels;
    const bool otherLayout = theme.sparse != themeOf(*this).sparse;
    setPalette(paletteOf(theme));
    setFont(bodyFont(theme));
    setStyleSheet(windowSheet(theme));
    ui::setTheme(*this, theme);
    if (otherLayout && !frame_->hasSidePane()) lab_->showUsualCards();
}

void MainWindow::showStatus(const QString& text) {
    if (place() == Place::Course && lessons_->isRunning()) return;  // the lesson explains its own runs
    statusBar()->showMessage(text, 6000);
}

}  // namespace rondo::ui
