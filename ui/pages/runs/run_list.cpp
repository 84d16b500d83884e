#include "ui/pages/runs/run_list.h"

#include <QDesktopServices>
#include <QGuiApplication>
#include <QHBoxLayout>
#include <QHeaderView>
#include <QKeyEvent>
#include <QLabel>
#include <QLineEdit>
#include <QMessageBox>
#include <QPushButton>
#include <QSpinBox>
#include <QTableView>
#include <QUrl>
#include <QVBoxLayout>
#include <algorithm>
#include <utility>

#include "ui/kit/controls.h"
#include "ui/kit/number_text.h"
#include "ui/pages/runs/run_limit.h"

namespace rondo::ui {

namespace {

constexpr qsizetype kMostListed = 12;  // in a question

QPushButton* runButton(QWidget* parent, const QString& text, const QString& tip) {
    auto* made = new QPushButton(text, parent);
    made->setToolTip(tip);
    made->setAutoDefault(false);
    return made;
}

QLabel* plainLabel(QWidget* parent) {
    auto* made = new QLabel(parent);
    made->setTextFormat(Qt::PlainText);
    made->setWordWrap(true);
    return made;
}

bool asked(QWidget& parent, const QString& title, const QString& text, const QString& more,
           const QString& yes) {
    QMessageBox box(QMessageBox::Question, title, text, QMessageBox::Cancel, &parent);
    box.setTextFormat(Qt::PlainText);
    box.setInformativeText(more);
    QPushButton* go = box.addButton(yes, QMessageBox::AcceptRole);
    box.setDefaultButton(QMessageBox::Cancel);
    box.exec();
    return box.clickedButton() == go;
}

}  // namespace

RunList::RunList(RunController& controller, const KeptRuns& kept, int gigabytes, QWidget* parent)
    : Themed(parent),
      controller_(controller),
      kept_(kept),
      model_(new RunListModel(this)),
      filter_(new RunFilter(*model_, *this)),
      search_(new QLineEdit(this)),
      table_(new QTableView(this)),
      summary_(plainLabel(this)),
      space_(plainLabel(this)),
      problem_(plainLabel(this)),
      empty_(plainLabel(this)),
      limit_(new QSpinBox(this)),
      open_(runButton(this, tr("&Open"), tr("Opens the run and its settings in the Lab (Return)"))),
      compare_(runButton(
          this, tr("Co&mpare"),
          tr("Shows two selected runs side by side, or more in one table (Ctrl+click selects several)"))),
      export_(runButton(this, tr("&Export model…"), {})),
      rename_(runButton(this, tr("&Rename"), tr("Renames the run and its file (F2)"))),
      delete_(runButton(this, tr("&Delete…"), tr("Moves the selected runs to the trash (Delete)"))),
      putBack_(runButton(this, tr("&Undo delete"), tr("Restores the runs that were deleted last"))),
      folder_(runButton(this, tr("Show in &folder"), tr("Opens the folder of recordings"))),
      room_(runButton(this, tr("&Free up space…"), tr("Offers to delete the oldest runs above the limit"))) {
    setObjectName(QStringLiteral("runList"));
    prepareTable();
    search_->setPlaceholderText(tr("Search by name, experiment, date, setting or strategy"));
    search_->setAccessibleName(tr("Search"));
    search_->setClearButtonEnabled(true);
    search_->installEventFilter(this);
    summary_->setProperty("muted", true);
    summary_->setWordWrap(false);
    problem_->setProperty("problem", true);
    open_->setProperty("accent", true);
    empty_->setProperty("muted", true);
    empty_->setAlignment(Qt::AlignCenter);

    auto* top = new QHBoxLayout;
    top->setSpacing(16);
    top->addWidget(search_, 1);
    top->addWidget(summary_);
    auto* warning = new QHBoxLayout;
    warning->addWidget(space_, 1);
    warning->addWidget(room_);
    auto* column = new QVBoxLayout(this);
    column->setContentsMargins(0, 0, 0, 0);
    column->addLayout(top);
    column->addLayout(warning);
    column->addWidget(table_, 1);
    column->addWidget(empty_, 1);
    column->addWidget(problem_);
    column->addWidget(makeBottom());
    limit_->setValue(gigabytes);

    connectParts();
}

void RunList::prepareTable() {
    table_->setModel(filter_);
    table_->setAccessibleName(tr("Recorded runs"));
    makePlain(*table_);
    table_->setEditTriggers(QAbstractItemView::EditKeyPressed);  // a double click opens the run
    table_->setSortingEnabled(true);
    table_->sortByColumn(RunListModel::Date, Qt::DescendingOrder);
    table_->horizontalHeader()->setStretchLastSection(false);
    table_->horizontalHeader()->setSectionResizeMode(RunListModel::Changed, QHeaderView::Stretch);
    table_->installEventFilter(this);
}

void RunList::connectParts() {
    connect(search_, &QLineEdit::textChanged, this, &RunList::search);
    connect(table_, &QTableView::doubleClicked, this, [this](const QModelIndex& index) {
        if (!model_->experimentAt(filter_->mapToSource(index).row())) openCurrent();
    });
    connect(table_, &QTableView::clicked, this, [this](const QModelIndex& index) {
        if (QGuiApplication::keyboardModifiers() == Qt::NoModifier)
            model_->toggle(filter_->mapToSource(index).row());
    });
    connect(table_->selectionModel(), &QItemSelectionModel::selectionChanged, this, &RunList::refreshButtons);
    connect(open_, &QPushButton::clicked, this, &RunList::openCurrent);
    connect(compare_, &QPushButton::clicked, this, [this] {
        QStringList files = selected();
        std::ranges::sort(files, {}, [this](const QString& file) { return model_->find(file)->when(); });
        Q_EMIT comparisonWanted(files);
    });
    connect(export_, &QPushButton::clicked, this, [this] { Q_EMIT modelWanted(selected().front()); });
    connect(rename_, &QPushButton::clicked, this, &RunList::renameCurrent);
    connect(delete_, &QPushButton::clicked, this, &RunList::deleteSelected);
    connect(putBack_, &QPushButton::clicked, this, &RunList::putBack);
    connect(folder_, &QPushButton::clicked, this, &RunList::showInFolder);
    connect(room_, &QPushButton::clicked, this, &RunList::offerRoom);
    connect(limit_, &QSpinBox::valueChanged, this, &RunList::limitChanged);
    connect(limit_, &QSpinBox::valueChanged, this, &RunList::refreshSpace);
    connect(model_, &RunListModel::failed, this, &RunList::showProblem);
    connect(model_, &RunListModel::renamed, &controller_, &RunController::recordingMoved);
    // Queued: where nothing has to be read, the list isn't on the screen yet.
    connect(
        model_, &RunListModel::read, this,
        [this] {
            if (!model_->reading() && std::exchange(wantsRoom_, false)) askForRoom();
        },
        Qt::QueuedConnection);
    connect(&controller_, &RunController::runEnded, this, [this] {
        if (isVisible()) refresh();
    });
}

QWidget* RunList::makeBottom() {
    limit_->setRange(1, 100'000);
    limit_->setSuffix(tr(" GB"));
    limit_->setKeyboardTracking(false);
    limit_->setToolTip(
        tr("Above this limit, Rondo offers to delete the oldest runs. It never deletes one without asking."));
    auto* words = new QLabel(tr("&Storage limit"));
    words->setBuddy(limit_);
    words->setObjectName(QStringLiteral("limitLabel"));
    auto* bottom = new QWidget(this);
    auto* line = new QHBoxLayout(bottom);
    line->setContentsMargins(0, 0, 0, 0);
    for (QPushButton* one : {open_, compare_, export_, rename_, delete_, putBack_, folder_})
        line->addWidget(one);
    line->addStretch(1);
    line->addWidget(words);
    line->addWidget(limit_);
    return bottom;
}

void RunList::themeChanged() {
    setPalette(paletteOf(theme()));
    setFont(bodyFont(theme()));
    dress(*table_, theme());
    table_->setColumnHidden(RunListModel::Changed, theme().sparse);
    // A projector has no room for these beside the other buttons.
    for (QWidget* one : std::initializer_list<QWidget*>{folder_, limit_, findChild<QLabel*>("limitLabel")})
        if (one) one->setVisible(!theme().sparse);
    const int em = theme().fontPixels;
    table_->setColumnWidth(RunListModel::Name, (theme().sparse ? 18 : 21) * em);
    table_->setColumnWidth(RunListModel::Date, 10 * em);
    table_->setColumnWidth(RunListModel::Place, 12 * em);
    table_->setColumnWidth(RunListModel::Accuracy, 6 * em);
    table_->setColumnWidth(RunListModel::TestLoss, 6 * em);
    table_->setColumnWidth(RunListModel::End, 7 * em);
    table_->setColumnWidth(RunListModel::Size, 6 * em);
}

void RunList::present() {
    showProblem({});
    refresh();
    show();
    table_->isHidden() ? search_->setFocus() : table_->setFocus();
}

void RunList::showEvent(QShowEvent* /*event*/) {
    refresh();
}

void RunList::refresh() {
    const QString current = table_->currentIndex().data(RunListModel::kFileRole).toString();
    model_->setLive(controller_.recording() ? controller_.recordingFile() : QString());
    model_->show(controller_.recordings().newestFirst(), controller_.recordings().experiments());
    std::optional<int> row;  // the run that was current, else the first
    for (int i = 0; i < filter_->rowCount(); ++i) {
        const QString file = filter_->index(i, 0).data(RunListModel::kFileRole).toString();
        if (!file.isEmpty() && (!row || file == current)) row = i;
    }
    if (filter_->rowCount() > 0) table_->setCurrentIndex(filter_->index(row.value_or(0), 0));
    refreshButtons();
    refreshSpace();
}

void RunList::refreshButtons() {
    const QStringList files = selected();
    const bool live = std::any_of(files.begin(), files.end(), [this](const QString& file) {
        const RecordedRun* run = model_->find(file);
        return isOwnLive(file) || (run && model_->isLive(*run));
    });
    open_->setEnabled(files.size() == 1 && !isOwnLive(files.front()));
    compare_->setEnabled(files.size() >= 2 && !live);
    const RecordedRun* only = files.size() == 1 ? model_->find(files.front()) : nullptr;
    export_->setEnabled(only && only->weightsBytes > 0 && !live);
    export_->setToolTip(only && !live && !export_->isEnabled()
                            ? tr("No weights were kept for this run")
                            : tr("Saves the run's last weights, or exports them as ONNX, TorchScript or C"));
    rename_->setEnabled(files.size() == 1 && !live);
    delete_->setEnabled(!files.isEmpty() && !live);
    putBack_->setEnabled(deleted_.canPutBack());
    empty_->setText(model_->runs().empty()
                        ? tr("No runs yet. Every run in the Lab is recorded and listed here.")
                        : tr("No run matches your search."));
    empty_->setVisible(filter_->rowCount() == 0);
    table_->setVisible(filter_->rowCount() > 0);
}

void RunList::refreshSpace() {
    qint64 taken = 0;
    for (const RecordedRun& run : model_->runs()) taken += run.bytes;
    summary_->setText(countedText(static_cast<qint64>(model_->runs().size()), tr("1 run"), tr("%1 runs")) +
                      QStringLiteral(" · ") + bytesText(static_cast<double>(taken)));
    const QString words = spaceWords(taken, limit_->value(), freeSpaceAt(controller_.recordings().path()));
    space_->setText(words);
    space_->setVisible(!words.isEmpty());
    room_->setVisible(taken > limit_->value() * kGigabyte);
}

void RunList::search(const QString& text) {
    filter_->search(text);
    if (!table_->currentIndex().isValid() && filter_->rowCount() > 0)
        table_->setCurrentIndex(filter_->index(0, 0));
    refreshButtons();
}

void RunList::showProblem(const QString& text) {
    problem_->setText(text);
    problem_->setVisible(!text.isEmpty());
}

bool RunList::isOwnLive(const QString& file) const {
    return controller_.recording() && controller_.recordingFile() == file;
}

QStringList RunList::selected() const {
    QStringList files;
    for (const QModelIndex& row : table_->selectionModel()->selectedRows())
        files << model_->filesAt(filter_->mapToSource(row).row());
    files.removeDuplicates();
    return files;
}

void RunList::openCurrent() {
    if (const int row = filter_->mapToSource(table_->currentIndex()).row(); model_->experimentAt(row))
        return model_->toggle(row);
    const QStringList files = selected();
    if (files.size() != 1 || isOwnLive(files.front())) return;
    Q_EMIT chosen(files.front());
}

void RunList::renameCurrent() {
    const QModelIndex name = table_->currentIndex().siblingAtColumn(RunListModel::Name);
    if (!name.isValid() || !(name.flags() & Qt::ItemIsEditable)) return;
    table_->setFocus();
    table_->edit(name);
}

/// Names and sizes, one a line.
QString RunList::listed(const QStringList& files) const {
    QStringList lines;
    for (const QString& file : files) {
        if (lines.size() == kMostListed && files.size() > kMostListed + 1) {
            lines << tr("and %1 more").arg(files.size() - kMostListed);
            break;
        }
        if (const RecordedRun* run = model_->find(file))
            lines << tr("%1 · %2 · %3")
                         .arg(model_->nameOf(*run), run->when().toString(QStringLiteral("yyyy-MM-dd HH:mm")),
                              bytesText(static_cast<double>(run->bytes)));
    }
    return lines.join('\n');
}

void RunList::deleteSelected() {
    refreshButtons();  // another window may have begun to record or ended
    const QStringList files = selected();
    if (files.isEmpty() || !delete_->isEnabled()) return;
    const QString question =
        countedText(files.size(), tr("Move this run to the trash?"), tr("Move %1 runs to the trash?"));
    if (!asked(*this, tr("Delete runs"), question, listed(files), tr("&Delete"))) return;
    const int row = table_->currentIndex().row();
    const QStringList left = deleted_.remove(files);
    if (!left.isEmpty() && asked(*this, tr("Delete runs"),
                                 tr("These runs cannot be moved to the trash. Delete them permanently?"),
                                 listed(left), tr("&Delete permanently")))
        removeForGood(left);
    for (const QString& file : files)
        if (!QFile::exists(file)) controller_.recordingMoved(file, {});
    refresh();
    // The run that took its place is the current one.
    if (filter_->rowCount() > 0)
        table_->setCurrentIndex(filter_->index(std::clamp(row, 0, filter_->rowCount() - 1), 0));
}

void RunList::removeForGood(const QStringList& files) {
    QStringList left;
    for (const QString& file : files) {
        if (RecordingsFolder::remove(file))
            controller_.recordingMoved(file, {});
        else
            left << file;
    }
    if (!left.isEmpty()) showProblem(tr("These runs cannot be deleted:\n%1").arg(left.join('\n')));
}

void RunList::putBack() {
    const QStringList missing = deleted_.putBack();
    if (!missing.isEmpty())
        showProblem(tr("These runs are no longer in the trash, or their names are taken:\n%1")
                        .arg(missing.join('\n')));
    refresh();
}

void RunList::showInFolder() {
    QDesktopServices::openUrl(QUrl::fromLocalFile(controller_.recordings().path()));
}

void RunList::offerRoom() {
    wantsRoom_ = true;
    present();  // ends with RunListModel::read(), at once or later
}

void RunList::askForRoom() {
    const auto stays = [this](const RecordedRun& run) {
        return run.file == controller_.recordingFile() || model_->isLive(run) ||
               (run.spec && kept_.keeps(run.begun, *run.spec));
    };
    QStringList files;
    qint64 bytes = 0;
    for (const RecordedRun& run : oldestBeyond(limit_->value() * kGigabyte, model_->runs(), stays)) {
        files << run.file;
        bytes += run.bytes;
    }
    if (files.isEmpty()) return;
    const QString question = countedText(files.size(), tr("Permanently delete the oldest run?"),
                                         tr("Permanently delete the oldest %1 runs?"));
    const QString more = tr("This frees %1. The current run and the runs kept for comparison are not "
                            "deleted. You can also delete other runs, or raise the limit.\n\n%2")
                             .arg(bytesText(static_cast<double>(bytes)), listed(files));
    if (!asked(*this, tr("Free up space"), question, more, tr("&Delete permanently"))) return;
    removeForGood(files);
    refresh();
}

bool RunList::eventFilter(QObject* watched, QEvent* event) {
    if (event->type() != QEvent::KeyPress) return QWidget::eventFilter(watched, event);
    auto* key = static_cast<QKeyEvent*>(event);
    if (watched == search_ && key->key() == Qt::Key_Down) {
        table_->setFocus();
        return true;
    }
    // Return also reaches the table from the editor of a name.
    if ((key->key() == Qt::Key_Return || key->key() == Qt::Key_Enter) &&
        !table_->indexWidget(table_->currentIndex().siblingAtColumn(RunListModel::Name))) {
        openCurrent();
        return true;
    }
    if (watched != table_) return false;
    if (key->key() == Qt::Key_Delete || key->key() == Qt::Key_Backspace) {
        deleteSelected();
    } else if (key->key() == Qt::Key_F2) {
        renameCurrent();
    } else if (key->matches(QKeySequence::Find)) {
        search_->setFocus();
    } else {
        return false;
    }
    return true;
}

}  // namespace rondo::ui
