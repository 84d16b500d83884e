#include "ui/pages/shared_cluster/cluster_place.h"

#include <QEventLoop>
#include <QMenu>
#include <QPushButton>
#include <QTimer>
#include <utility>

#include "ui/kit/controls.h"
#include "ui/kit/toast.h"
#include "ui/pages/document_files.h"
#include "ui/pages/lab/lab_page.h"
#include "ui/pages/shared_cluster/cluster_bar.h"
#include "ui/pages/shared_cluster/cluster_exports.h"
#include "ui/views/panels/message_bar.h"

namespace rondo::ui {

ClusterPlace::ClusterPlace(Context context, const LabPage& lab, const Paths& paths, JobWorkloads workloads)
    : context_(std::move(context)),
      examples_(findClusterExamples(paths.resources)),
      trainer_(document_, simulator_, paths.engine),
      files_(context_.window, document_, context_.session, context_.messages, paths.draft),
      examplesMenu_(makeExamplesMenu()),
      page_(std::make_unique<ClusterPage>(
          ClusterPage::Parts{document_, focus_, simulator_, trainer_, *examplesMenu_}, std::move(workloads))),
      bar_(std::make_unique<ClusterBar>(document_, simulator_, focus_, playback_)),
      fileMenu_(makeFileMenu()),
      runMenu_(makeRunMenu()) {
    connectParts(lab);
    files_.restore(examples_);
}

ClusterPlace::~ClusterPlace() {
    page_->hide();  // a field that loses the keyboard may still edit the document
    bar_->hide();
    document_.undoStack().disconnect();
    trainer_.disconnect();
}

QMenu* ClusterPlace::makeExamplesMenu() {
    auto* menu = new QMenu(tr("Cluster e&xamples"), &context_.window);
    menu->setToolTipsVisible(true);
    for (const Preset& example : examples_)
        menu->addAction(example.title, this, [this, &example] { files_.openExample(example); })
            ->setToolTip(plainTip(example.subtitle));
    if (menu->isEmpty()) menu->addAction(tr("No examples are installed"))->setEnabled(false);
    return menu;
}

QMenu* ClusterPlace::makeFileMenu() {
    auto* menu = new QMenu(tr("&File"), &context_.window);
    menu->addAction(tr("&New cluster"), &files_, &ClusterFiles::startNew)->setShortcut(QKeySequence::New);
    context_.addOpenEntries(*menu);
    menu->addMenu(examplesMenu_);
    menu->addAction(tr("Open &job trace…"), &files_, &ClusterFiles::openTraceByDialog);
    QAction* columns =
        menu->addAction(tr("&Trace columns…"), this, [this] { files_.chooseColumns(document_.trace()); });
    connect(&document_, &ClusterDocument::changed, columns,
            [this, columns] { columns->setEnabled(document_.trace() != nullptr); });
    menu->addSeparator();
    menu->addAction(tr("&Save cluster"), &files_, &ClusterFiles::save)->setShortcut(QKeySequence::Save);
    menu->addAction(tr("Save cluster &as…"), &files_, &ClusterFiles::saveAs)
        ->setShortcut(Qt::CTRL | Qt::SHIFT | Qt::Key_S);
    menu->addSeparator();
    menu->addAction(&context_.recordedRuns);
    auto* exports = new ClusterExports(*page_, simulator_, focus_, context_.session, context_.messages);
    exports->fillMenu(*menu);
    return menu;
}

QMenu* ClusterPlace::makeRunMenu() {
    auto* menu = new QMenu(tr("&Run"), &context_.window);
    menu->setToolTipsVisible(true);
    bar_->fillMenu(*menu);
    menu->addSeparator();
    menu->addAction(&page_->tabs().trainAction());
    return menu;
}

void ClusterPlace::connectParts(const LabPage& lab) {
    connect(&document_, &ClusterDocument::changed, this, [this](bool replaced) {
        if (replaced || document_.lastEdit() == "migration.moves") playback_.pause();
        Q_EMIT titleChanged();
    });
    connect(&document_, &ClusterDocument::saved, this, &Page::titleChanged);
    connect(&simulator_, &ClusterSimulator::changed, this, [this] {
        if (!simulator_.problems().empty()) playback_.pause();
    });
    connect(&trainer_, &ClusterTrainer::failed, this,
            [this](const QString& why) { context_.messages.show(Severity::Error, why); });
    connect(&trainer_, &ClusterTrainer::interrupted, this, [this] {
        showToast(context_.window, tr("Training was stopped, because the settings changed."));
    });
    for (const auto& [action, show] : {std::pair(&lab.formAction(), &ClusterPage::showForm),
                                       {&lab.metricsAction(), &ClusterPage::showMetrics}}) {
        connect(action, &QAction::toggled, page_.get(), show);
        (*page_.*show)(action->isChecked());
    }
}

Page::Parts ClusterPlace::parts() {
    return {.widget = page_.get(),
            .controls = bar_.get(),
            .mainButton = &bar_->playButton(),
            .tabOrder = {bar_.get()},
            .fileMenu = fileMenu_,
            .runMenu = runMenu_,
            .undoStack = &document_.undoStack(),
            .playAction = &bar_->playAction(),
            .hint = &page_->hint()};
}

QString ClusterPlace::title() const {
    return documentName(document_.file(), document_.name());
}

bool ClusterPlace::play() {
    playback_.play();
    return true;
}

/// Any table that is dropped on this place holds jobs. Elsewhere it may be a dataset.
bool ClusterPlace::openDropped(const QString& file) {
    if (!isTableFile(file)) return false;
    files_.open(file);
    return true;
}

void ClusterPlace::openFirst(const QString& file, bool play) {
    constexpr int kMaxWaitMs = 1000;
    files_.openFirst(file, examples_);
    if (simulator_.current() || !simulator_.problems().empty()) return;
    QEventLoop loop;
    connect(&simulator_, &ClusterSimulator::changed, &loop, &QEventLoop::quit);
    QTimer::singleShot(kMaxWaitMs, &loop, &QEventLoop::quit);
    loop.exec();
    if (play && simulator_.problems().empty()) playback_.play();
}

}  // namespace rondo::ui
