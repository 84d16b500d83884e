#include "ui/pages/classroom/start_workers_dialog.h"

#include <QBoxLayout>
#include <QDialogButtonBox>
#include <QFormLayout>
#include <QHeaderView>
#include <QLineEdit>
#include <QPlainTextEdit>
#include <QStyledItemDelegate>
#include <QTableWidget>
#include <algorithm>

#include "engine/base/json/json_line.h"
#include "ui/kit/controls.h"
#include "ui/kit/widgets.h"
#include "ui/run/sources/engine_process.h"

namespace rondo::ui {

namespace {

constexpr std::chrono::milliseconds kTimeForWorkersToLeave{1500};
constexpr int kLaunchStateColumn = 1, kLaunchDetailColumn = 2, kRetryColumn = 3;

QLabel* wrappingLabel(const QString& text, TextStyle style) {
    QLabel* label = styledLabel(text, style);
    label->setWordWrap(true);
    return label;
}

/// Qt ignores the style sheet's padding when it counts a cell's lines, and then elides the last words.
class PaddedWrapping final : public QStyledItemDelegate {
  public:
    using QStyledItemDelegate::QStyledItemDelegate;
    QSize sizeHint(const QStyleOptionViewItem& option, const QModelIndex& index) const override {
        QStyleOptionViewItem narrower = option;
        narrower.rect.adjust(0, 0, -2 * option.fontMetrics.height(), 0);
        return QStyledItemDelegate::sizeHint(narrower, index);
    }
};

}  // namespace

StartWorkersDialog::StartWorkersDialog(const RoomStore& room, Session& session, QWidget* parent)
    : Themed(parent),
      room_(room),
      session_(session),
      list_(new QPlainTextEdit(session.text("room/machines"))),
      ssh_(new QLineEdit(session.text("room/ssh"))),
      problem_(wrappingLabel({}, TextStyle::Body)),
      summary_(styledLabel({}, TextStyle::Body)),
      table_(new QTableWidget(0, kRetryColumn + 1)),
      launcher_(this, kTimeForWorkersToLeave) {
    setWindowTitle(tr("Start workers"));
    list_->setObjectName(QStringLiteral("machineList"));
    list_->setPlaceholderText(QStringLiteral("pc[01-20]\nuser@server slots=4"));
    list_->setTabChangesFocus(true);
    ssh_->setObjectName(QStringLiteral("sshCommand"));
    ssh_->setPlaceholderText(QStringLiteral("ssh"));
    ssh_->setToolTip(
        tr("The command with any options, such as ssh -J gateway. It is fixed while workers are running."));
    problem_->setProperty("problem", true);
    problem_->hide();
    table_->setHorizontalHeaderLabels({tr("Machine"), tr("State"), tr("Details"), {}});
    table_->setAccessibleName(tr("The state of each machine"));
    makePlain(*table_);
    table_->setWordWrap(true);
    table_->setItemDelegateForColumn(kLaunchDetailColumn, new PaddedWrapping(table_));
    table_->setEditTriggers(QAbstractItemView::NoEditTriggers);
    table_->setSelectionMode(QAbstractItemView::NoSelection);
    table_->verticalHeader()->setSectionResizeMode(QHeaderView::ResizeToContents);
    QHeaderView* header = table_->horizontalHeader();
    header->setDefaultAlignment(Qt::AlignLeft | Qt::AlignVCenter);
    header->setStretchLastSection(false);
    header->setSectionResizeMode(QHeaderView::ResizeToContents);
    header->setSectionResizeMode(kLaunchDetailColumn, QHeaderView::Stretch);
    header->setSectionResizeMode(kRetryColumn, QHeaderView::Fixed);
    connect(header, &QHeaderView::sectionResized, table_, &QTableView::resizeRowsToContents,
            Qt::QueuedConnection);

    auto* form = new QFormLayout;
    form->addRow(tr("&Machines"), list_);
    form->addRow(tr("SSH &command"), ssh_);
    QPushButton* startButton = styledButton(tr("Start"), ButtonStyle::Primary);
    QPushButton* closeButton = styledButton(tr("Close"), ButtonStyle::Secondary);
    startButton->setDefault(true);
    auto* buttons = new QHBoxLayout;
    buttons->addWidget(summary_, 1);
    buttons->addWidget(closeButton);
    buttons->addWidget(startButton);
    auto* column = new QVBoxLayout(this);
    column->addWidget(wrappingLabel(tr("List Linux machines that you can log in to with SSH, or paste a "
                                       "hostfile. Rondo copies its worker to those that lack it. "
                                       "The workers stay until you close the class, or until they have not "
                                       "reached this computer for two minutes."),
                                    TextStyle::Caption));
    column->addLayout(form);
    column->addWidget(problem_);
    column->addWidget(table_, 1);
    column->addLayout(buttons);
    resize(820, 580);

    connect(startButton, &QPushButton::clicked, this, &StartWorkersDialog::startListed);
    connect(closeButton, &QPushButton::clicked, this, &QDialog::accept);
    connect(&room, &RoomStore::roomChanged, this, &StartWorkersDialog::onRoomChanged);
    connect(&launcher_, &ChildProcess::outputReceived, this, &StartWorkersDialog::readStatus);
    connect(&launcher_, &ChildProcess::finished, this, [this](const ChildProcess::Exit& exit) {
        endAll(LaunchStatus::Kind::Failed,
               tr("the launcher has exited (%1) %2").arg(exit.description, launcher_.lastErrorLine()));
    });
}

void StartWorkersDialog::themeChanged() {
    dress(*table_, theme());
    table_->setColumnWidth(kRetryColumn, 5 * theme().fontPixels);
    list_->setFixedHeight(6 * theme().fontPixels);
    for (const Row& row : rows_) showStatus(row.status);
}

void StartWorkersDialog::showProblem(const QString& text) {
    problem_->setText(text);
    problem_->setVisible(!text.isEmpty());
}

void StartWorkersDialog::startListed() {
    session_.keep("room/machines", list_->toPlainText());
    const auto hosts = parseHostList(list_->toPlainText().toStdString(), tr("Machines").toStdString());
    showProblem(hosts ? QString() : QString::fromStdString(hosts.error()));
    if (!hosts) return;
    for (int row = table_->rowCount(); row-- > 0;) {
        if (!rows_[static_cast<std::size_t>(row)].status.isOver()) continue;
        rows_.erase(rows_.begin() + row);
        table_->removeRow(row);
    }
    start(*hosts);
}

void StartWorkersDialog::start(const std::vector<ListedHost>& hosts) {
    if (ssh_->isEnabled()) launcher_.release(kTimeForWorkersToLeave);  // the command may have changed
    for (const ListedHost& host : hosts) {
        const auto known =
            std::ranges::find(rows_, host.destination, [](const Row& row) { return row.host.destination; });
        if (known == rows_.end())
            rows_.push_back({host, {}});
        else if (!known->status.isOver())
            continue;
        table_->setRowCount(static_cast<int>(rows_.size()));
        showStatus({LaunchStatus::Kind::Connecting, host.destination, {}});
        pending_.push_back(host);
    }
    if (room_.state() == RoomStore::State::Closed) Q_EMIT classWanted();
    launchPending();
}

void StartWorkersDialog::onRoomChanged() {
    if (room_.state() == RoomStore::State::Closed && room_.problem().isEmpty())
        endAll(LaunchStatus::Kind::Ended, tr("the class is over"));
    else if (room_.state() == RoomStore::State::Closed)
        endAll(LaunchStatus::Kind::Failed, tr("the class is not open: %1").arg(room_.problem()));
    else if (room_.open() && launcher_.running() && room_.place().code != launchedCode_)
        endAll(LaunchStatus::Kind::Failed, tr("the class has reopened with a new code"));
    launchPending();
}

void StartWorkersDialog::launchPending() {
    if (pending_.empty() || !room_.open()) return;
    if (!launcher_.running()) {
        const QString ssh = ssh_->text().trimmed();
        session_.keep("room/ssh", ssh);
        QStringList arguments{QStringLiteral("start-workers")};
        if (!ssh.isEmpty()) arguments << QStringLiteral("--ssh") << ssh;
        for (const QString& url : QStringList{QString::fromStdString(room_.place().url)} + room_.addresses())
            arguments << QStringLiteral("--join") << url;
        launchedCode_ = room_.place().code;
        unread_.clear();
        launcher_.start(EngineProcess::besideThisProgram().file, arguments);
        launcher_.write(QByteArray::fromStdString(launchedCode_ + '\n'));
    }
    for (const ListedHost& host : std::exchange(pending_, {}))
        send({LaunchRequest::Kind::Start, host.destination + " slots=" + std::to_string(host.workers)});
}

void StartWorkersDialog::send(const LaunchRequest& request) {
    launcher_.write(QByteArray::fromStdString(jsonLineOf(request) + '\n'));
}

void StartWorkersDialog::readStatus(const QByteArray& bytes) {
    QByteArrayList lines = (unread_ + bytes).split('\n');
    unread_ = lines.takeLast();
    for (const QByteArray& line : lines) {
        const auto status = parseJsonLine<LaunchStatus>(line.toStdString(), "status");
        if (status && status->machine.empty())
            ask(*status);
        else if (status)
            showStatus(*status);
    }
}

void StartWorkersDialog::ask(const LaunchStatus& question) {
    question_ = new QDialog(this);
    question_->setAttribute(Qt::WA_DeleteOnClose);
    question_->setObjectName(QStringLiteral("sshQuestion"));
    question_->setWindowTitle(tr("SSH login"));
    auto* column = new QVBoxLayout(question_);
    auto* buttons = new QDialogButtonBox(QDialogButtonBox::Cancel);
    QStringList lines = QString::fromStdString(question.text).split('\n');
    column->addWidget(wrappingLabel(lines.takeFirst(), TextStyle::Body));
    QLineEdit* secret = nullptr;
    if (question.kind == LaunchStatus::Kind::AsksSecret) {
        secret = new QLineEdit;
        secret->setEchoMode(QLineEdit::Password);
        secret->setMaxLength(512);
        secret->setAccessibleName(tr("Password"));
        column->addWidget(secret);
        column->addWidget(
            wrappingLabel(tr("Rondo tries a password on the other machines too, and does not store it."),
                          TextStyle::Caption));
    } else if (!lines.isEmpty()) {
        column->addWidget(wrappingLabel(lines.takeLast(), TextStyle::Body));
        auto* keys = new QPlainTextEdit(lines.join('\n'));
        keys->setReadOnly(true);
        keys->setAccessibleName(tr("Fingerprints"));
        column->insertWidget(1, keys);
    }
    buttons->addButton(secret ? tr("Log in") : tr("Trust and connect"), QDialogButtonBox::AcceptRole);
    if (!secret) buttons->button(QDialogButtonBox::Cancel)->setDefault(true);
    column->addWidget(buttons);
    connect(buttons, &QDialogButtonBox::accepted, question_, &QDialog::accept);
    connect(buttons, &QDialogButtonBox::rejected, question_, &QDialog::reject);
    connect(question_, &QDialog::accepted, this, [this, secret] {
        send({LaunchRequest::Kind::Answer, secret ? secret->text().toStdString() : "yes"});
    });
    connect(question_, &QDialog::rejected, this, [this] { send({LaunchRequest::Kind::Decline, {}}); });
    question_->setMinimumWidth(secret ? 480 : 780);
    show();
    question_->open();
}

void StartWorkersDialog::endAll(LaunchStatus::Kind kind, const QString& why) {
    launcher_.release(kTimeForWorkersToLeave);
    pending_.clear();
    if (question_) question_->reject();
    for (const Row& row : rows_)
        if (!row.status.isOver()) showStatus({kind, row.host.destination, why.toStdString()});
}

void StartWorkersDialog::showStatus(const LaunchStatus& status) {
    const auto found =
        std::ranges::find(rows_, status.machine, [](const Row& row) { return row.host.destination; });
    if (found == rows_.end()) return;
    found->status = status;
    const int row = static_cast<int>(found - rows_.begin());
    QString name = QString::fromStdString(status.machine);
    if (found->host.workers > 1) name = tr("%1 (%2 workers)").arg(name, QString::number(found->host.workers));
    auto* state = new QTableWidgetItem(QString::fromStdString(std::string(nameOf(status.kind))));
    if (status.kind == LaunchStatus::Kind::Failed) state->setForeground(theme().fault);
    table_->setItem(row, 0, new QTableWidgetItem(name));
    table_->setItem(row, kLaunchStateColumn, state);
    table_->setItem(row, kLaunchDetailColumn, new QTableWidgetItem(QString::fromStdString(status.text)));
    QPushButton* retry = status.isOver() ? styledButton(tr("Retry"), ButtonStyle::Link) : nullptr;
    if (retry) connect(retry, &QPushButton::clicked, this, [this, host = found->host] { start({host}); });
    table_->setCellWidget(row, kRetryColumn, retry);

    const auto ready =
        std::ranges::count(rows_, LaunchStatus::Kind::Ready, [](const Row& one) { return one.status.kind; });
    summary_->setText(tr("Machines ready: %1 of %2").arg(ready).arg(rows_.size()));
    ssh_->setEnabled(std::ranges::all_of(rows_, [](const Row& one) { return one.status.isOver(); }));
}

}  // namespace rondo::ui
