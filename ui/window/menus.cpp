#include "ui/window/menus.h"

#include <QDialogButtonBox>
#include <QDir>
#include <QFileDialog>
#include <QMessageBox>
#include <QTextBrowser>
#include <QVBoxLayout>

#include "engine/base/version.h"
#include "engine/lessons/lesson.h"
#include "engine/settings/validate.h"
#include "ui/kit/controls.h"
#include "ui/kit/save_file.h"
#include "ui/pages/course/glossary_window.h"
#include "ui/pages/lab/run_starter.h"
#include "ui/pages/runs/model_export.h"
#include "ui/tr.h"

namespace rondo::ui {

EditMenu::EditMenu(QAction* undo, QAction* redo, QWidget* parent)
    : Themed(tr("&Edit"), parent), undo_(undo), redo_(redo) {
    for (QAction* action : {undo_, redo_}) action->setParent(this);
    undo_->setShortcut(QKeySequence::Undo);
    redo_->setShortcuts({QKeySequence(Qt::CTRL | Qt::SHIFT | Qt::Key_Z), QKeySequence(Qt::CTRL | Qt::Key_Y)});
    addActions({undo_, redo_});
}

void EditMenu::themeChanged() {
    undo_->setIcon(ui::icon(QStringLiteral("undo"), theme().text));
    redo_->setIcon(ui::icon(QStringLiteral("redo"), theme().text));
}

TopologyMenu::TopologyMenu(SettingsDocument& document, const Glossary& glossary, QWidget* parent)
    : QMenu(tr("&Topology"), parent), document_(document), glossary_(glossary) {
    setToolTipsVisible(true);
    connect(this, &QMenu::aboutToShow, this, &TopologyMenu::fill);
}

void TopologyMenu::fill() {
    clear();
    const RunSpec& now = document_.readable().spec();
    if (serves(now)) return fillServing(now);
    topologies_ = topologiesFor(now);
    QString family;
    for (std::size_t i = 0; i < topologies_.size(); ++i) {
        const Topology& one = topologies_[i];
        if (one.family != family) {
            family = one.family;
            QAction* heading = addAction(family);
            QFont bold = font();
            bold.setBold(true);
            heading->setFont(bold);
            heading->setEnabled(false);
        }
        QAction* entry = addAction(one.name);
        entry->setCheckable(true);
        entry->setChecked(sameTopology(now.algorithm, one.algorithm));
        const GlossaryEntry* word = glossary_.find(glossaryName(one.algorithm).toStdString());
        if (word) entry->setToolTip(wordTip(*word));
        connect(entry, &QAction::triggered, this, [this, i] { choose(topologies_[i]); });
    }
}

void TopologyMenu::fillServing(const RunSpec& now) {
    const std::pair<QString, ServingSpec> choices[]{{tr("Replicas"), ReplicaServing{}},
                                                    {tr("Pipeline parallelism"), PipelineServing{}},
                                                    {tr("Tensor parallelism"), TensorServing{}}};
    for (const auto& [name, serving] : choices) {
        QAction* entry = addAction(name);
        entry->setCheckable(true);
        entry->setChecked(now.serving.index() == serving.index());
        RunSpec next = now;
        if (!entry->isChecked()) next.serving = serving;
        const Problems problems = validate(document_.resolved().with(next));
        entry->setEnabled(problems.empty());
        if (!problems.empty()) entry->setToolTip(plainTip(QString::fromStdString(problems.front().text())));
        connect(entry, &QAction::triggered, this, [this, next] {
            document_.changeTo(next, "serving");
            Q_EMIT chosen(QStringLiteral("serving"));
        });
    }
}

void TopologyMenu::choose(const Topology& topology) {
    document_.chooseAlgorithm(topology.algorithm);
    Q_EMIT chosen(QStringLiteral("algorithm"));
}

PresetsMenu::PresetsMenu(const QString& folder, QWidget* parent) : QMenu(tr("E&xamples"), parent) {
    setToolTipsVisible(true);
    std::vector<Preset> presets = findPresets(folder);
    std::erase_if(presets, [](const Preset& preset) { return !preset.partOf.isEmpty(); });
    for (const std::string_view name : kGroups) {
        const QString group = QString::fromUtf8(name.data(), static_cast<qsizetype>(name.size()));
        QMenu* menu = nullptr;
        for (const Preset& preset : presets) {
            if (preset.group != group) continue;
            if (!menu) menu = addMenu(groupTitle(group));
            add(preset, *menu);
        }
    }
    for (const Preset& preset : presets)
        if (preset.group.isEmpty()) add(preset, *this);
    if (isEmpty()) addAction(tr("No examples are installed"))->setEnabled(false);
}

void PresetsMenu::add(const Preset& preset, QMenu& menu) {
    menu.setToolTipsVisible(true);
    QAction* entry = menu.addAction(preset.title);
    entry->setToolTip(preset.hint.isEmpty() ? preset.file : preset.hint);
    connect(entry, &QAction::triggered, this, [this, preset] { Q_EMIT chosen(preset); });
}

CheckpointActions::CheckpointActions(QWidget& window, RunController& controller, RunStarter& starter,
                                     Session& session)
    : QObject(&window),
      window_(window),
      controller_(controller),
      starter_(starter),
      session_(session),
      save_(windowAction(window, tr("Save &checkpoint…"), {},
                         tr("Save the state of this run so that you can resume it later"))),
      resume_(windowAction(window, tr("R&esume from checkpoint…"), {},
                           tr("Resume a saved run. The model, data, seed and algorithm must match"))),
      model_(windowAction(
          window, tr("Save &model…"), {},
          tr("Save the trained model as weights for another run, or export it as ONNX, TorchScript or C"))) {
    connect(save_, &QAction::triggered, this, &CheckpointActions::save);
    connect(resume_, &QAction::triggered, this, &CheckpointActions::resume);
    connect(model_, &QAction::triggered, this, &CheckpointActions::saveModel);
    connect(&controller_, &RunController::stateChanged, this, &CheckpointActions::refresh);
    refresh();
}

void CheckpointActions::fillMenu(QMenu& menu) {
    menu.addActions({save_, resume_, model_});
}

void CheckpointActions::refresh() {
    const bool live = controller_.busy() && controller_.source() == RunController::Source::Live;
    save_->setEnabled(live && controller_.state() != RunController::State::Stopping);
    resume_->setEnabled(starter_.mayBegin());
    model_->setEnabled(controller_.keepsModel());
}

/// A file beside those that were opened or saved last, named after the run.
QString CheckpointActions::proposed(const QString& what) const {
    const QString run = QString::fromStdString(starter_.latest().name);
    return QDir(session_.folder()).filePath(fileNameFor(run, what) + QStringLiteral(".safetensors"));
}

void CheckpointActions::save() {
    const QString file = askWhereToSave(&window_, tr("Save checkpoint"), proposed(tr("checkpoint")),
                                        {{tr("Checkpoints"), QStringLiteral("safetensors")}});
    if (file.isEmpty()) return;
    session_.keepFolderOf(file);
    awaitFile(file);
    controller_.saveCheckpoint(file);
}

void CheckpointActions::saveModel() {
    const QString file =
        askWhereToSaveModel(&window_, session_.folder(), QString::fromStdString(starter_.latest().name));
    if (file.isEmpty()) return;
    session_.keepFolderOf(file);
    awaitFile(file);
    controller_.saveModel(file);
}

/// The engine writes it, and then names it in a notice, which is a warning if that has failed.
void CheckpointActions::awaitFile(const QString& file) {
    const RunStore& store = controller_.store();
    auto* waiting = new QObject(this);
    connect(&store, &RunStore::changed, waiting,
            [&store, file, waiting, seen = store.notices().size()](const RunStore::Changes& changes) mutable {
                bool isOver = changes.reset;
                for (; !isOver && seen < store.notices().size(); ++seen) {
                    const Notice& notice = store.notices()[seen];
                    isOver = notice.text.contains(file.toStdString());
                    if (isOver && notice.kind == Notice::Kind::Information) announceExport({file});
                }
                if (!isOver) return;
                store.disconnect(waiting);
                waiting->deleteLater();
            });
}

void CheckpointActions::resume() {
    const QString file =
        QFileDialog::getOpenFileName(&window_, tr("Resume from checkpoint"), session_.folder(),
                                     tr("Checkpoints (*.safetensors);;All files (*)"));
    if (!file.isEmpty()) starter_.runAsSet(file);
}

ViewMenu::ViewMenu(QMainWindow& window, Session& session, Focus& focus)
    : QObject(&window),
      themes_(this),
      liars_(tr("&Hide Byzantine clients")),
      health_(tr("Frame &times and events")),
      fullScreen_(tr("&Full screen")) {
    const std::pair<QString, const Theme*> choices[] = {{tr("&Light"), &Theme::light()},
                                                        {tr("&Dark"), &Theme::dark()},
                                                        {tr("&Projector"), &Theme::projector()}};
    for (const auto& [words, theme] : choices) {
        QAction* choice = themes_.addAction(words);
        choice->setCheckable(true);
        choice->setData(theme->name);
    }
    connect(&themes_, &QActionGroup::triggered, this, [this, &session](QAction* choice) {
        const QString name = choice->data().toString();
        const Theme& theme = Theme::byName(name);
        session.keepTheme(theme.name);
        Q_EMIT themeChosen(theme);
    });
    liars_.setToolTip(tr("Lets a class guess the attackers from the norm and direction of their updates"));
    liars_.setCheckable(true);
    connect(&liars_, &QAction::toggled, this, [&session, &focus](bool on) {
        session.keep("hideLiars", on);
        focus.hideLiars(on);
    });
    liars_.setChecked(session.text("hideLiars") == QLatin1String("true"));
    health_.setToolTip(tr("Show in the menu bar whether the window keeps up with the run"));
    health_.setCheckable(true);
    health_.setChecked(session.text("health") == QLatin1String("true"));
    connect(&health_, &QAction::toggled, this, [this, &session](bool on) {
        session.keep("health", on);
        Q_EMIT healthWanted(on);
    });
    fullScreen_.setShortcut(Qt::Key_F11);
    fullScreen_.setCheckable(true);
    // A maximised window stays maximised underneath. In a browser, it would otherwise be restored at once.
    connect(&fullScreen_, &QAction::triggered, &window, [&window](bool on) {
        window.setWindowState(window.windowState().setFlag(Qt::WindowFullScreen, on));
    });
    onThemeChange(window, this, [this, &window] {
        for (QAction* choice : themes_.actions())
            choice->setChecked(choice->data().toString() == themeOf(window).name);
    });
}

void ViewMenu::fill(QMenu& menu) {
    menu.addActions(themes_.actions());
    menu.addSeparator();
    menu.setToolTipsVisible(true);
    menu.addAction(&liars_);
    menu.addAction(&health_);
    menu.addAction(&fullScreen_);
}

namespace {

void showShortcuts(QWidget& window) {
    const std::pair<QString, QString> keys[] = {
        {tr("Alt+1 to Alt+7"), tr("Go to the pages, in the order of the top bar")},
        {tr("Planner: Ctrl+Enter"), tr("Open the selected plan in the Lab")},
        {tr("Ctrl+K"), tr("Search examples, lessons and the glossary")},
        {tr("Space"), tr("Run, pause or resume")},
        {tr("N"), tr("Run one step, then pause")},
        {tr("Ctrl+."), tr("Stop the run; press again to kill the training process")},
        {tr("R"), tr("Reset")},
        {tr("P"), tr("Replay the run")},
        {tr("K"), tr("Keep this run for comparison")},
        {tr("Compare: Space, F2, Del"), tr("Show or hide, rename or remove the selected runs")},
        {tr("Cluster: Space, N, R"), tr("Play or pause, go to the next event, or restart")},
        {tr("Machines: F2, Del"), tr("Rename or remove the selected machines")},
        {tr("Ctrl+1 to Ctrl+0"), tr("Show the timeline or another panel; View → Panels lists them all")},
        {tr("Ctrl+3, then arrow keys, End"),
         tr("Step the playhead by message, phase or step, or release it")},
        {tr("Schedules: Alt+Left, Alt+Right"), tr("Move the selected pass; comma and full stop select one")},
        {tr("Ctrl+N, Ctrl+O, Ctrl+S, Ctrl+Shift+S"), tr("New, open, save, save as")},
        {tr("Ctrl+B"), tr("Branch from the time cursor")},
        {tr("Ctrl+R"), tr("Go to Runs, where Return opens, F2 renames and Del deletes")},
        {tr("Ctrl+P, Ctrl+Shift+P"), tr("Save or copy an image of the panel that you used last")},
        {tr("Ctrl+Z, Ctrl+Shift+Z"), tr("Undo or redo a change to the settings")},
        {tr("Tab, Shift+Tab"), tr("Go to the next or previous control")},
        {tr("Topology: arrow keys"), tr("Select a worker")},
        {tr("Topology: L, Del"), tr("Cycle through a worker's links, or remove a gossip edge")},
        {tr("Topology: M"), tr("Cycle through the messages in flight while the run is paused")},
        {tr("Menu, Shift+F10"), tr("Inject a fault into the selected worker or link")},
        {tr("Timeline: W S A D, F, End"), tr("Zoom and pan, fit the whole run, follow the run")},
        {tr("Timeline: comma, full stop"), tr("Go to the previous or next step")},
        {tr("Double-click a tab, the topology or the curves"), tr("Maximise or restore that card")},
        {tr("Esc"), tr("Clear the selection, close a message or restore the cards")},
        {tr("Lesson: Ctrl+L, Return"), tr("Focus the lesson; predict, run or continue")},
        {tr("Lesson: ←, →, Page Up, Page Down"), tr("Go back or continue, as with a presenter's remote")},
        {tr("F1"), tr("Look up the focused setting or panel in the glossary")},
        {tr("F5, then Page Down, Page Up"),
         tr("Present the Lab or a lesson, and step through the algorithm")},
        {tr("Ctrl+E"), tr("Add what the Lab shows to the lecture")},
        {tr("F11"), tr("Full screen")},
    };
    QString table = QStringLiteral("<table cellspacing='6'>");
    for (const auto& [key, words] : keys)
        table += QStringLiteral("<tr><td><b>%1</b></td><td style='padding-left: 12px'>%2</td></tr>")
                     .arg(key.toHtmlEscaped(), words.toHtmlEscaped());
    // It scrolls: on a small screen the table is higher than that.
    QDialog box(&window);
    box.setWindowTitle(tr("Keyboard shortcuts"));
    auto* text = new QTextBrowser(&box);
    text->setHtml(table + QStringLiteral("</table>"));
    auto* buttons = new QDialogButtonBox(QDialogButtonBox::Close, &box);
    QObject::connect(buttons, &QDialogButtonBox::rejected, &box, &QDialog::reject);
    auto* column = new QVBoxLayout(&box);
    column->addWidget(text);
    column->addWidget(buttons);
    const int letter = box.fontMetrics().averageCharWidth();
    box.resize(QSize(90 * letter, 90 * letter).boundedTo(window.size() * 0.9));
    box.exec();
}

void showAbout(QWidget& window) {
    QMessageBox box(
        QMessageBox::NoIcon, tr("About Rondo"),
        tr("<h3>Rondo %1</h3><p>A desktop lab for distributed machine learning. Every run trains a real "
           "model "
           "with LibTorch and exchanges real messages.</p><p>Free software under the GNU General Public "
           "License, version 3 or later.<br>Built with Qt %2, LibTorch and QCustomPlot.</p>")
            .arg(QString::fromStdString(rondo::programVersion()), QString::fromLatin1(qVersion())),
        QMessageBox::Close, &window);
    box.exec();
}

}  // namespace

void addQuitEntry(QMenu& menu, QWidget& window) {
    menu.addSeparator();
    menu.addAction(tr("&Quit"), &window, &QWidget::close)->setShortcut(QKeySequence::Quit);
}

void fillHelpMenu(QMenu& menu, QWidget& window) {
    menu.addAction(tr("&Keyboard shortcuts"), &window, [&window] { showShortcuts(window); })
        ->setShortcut(Qt::SHIFT | Qt::Key_F1);
    menu.addAction(tr("&About Rondo"), &window, [&window] { showAbout(window); });
}

}  // namespace rondo::ui
