#include "ui/views/classroom/class_panel.h"

#include <QCheckBox>
#include <QComboBox>
#include <QFormLayout>
#include <QHeaderView>
#include <QKeyEvent>
#include <QLabel>
#include <QLineEdit>
#include <QMenu>
#include <QMessageBox>
#include <QPushButton>
#include <QScreen>
#include <QStackedWidget>
#include <QTableView>
#include <QToolButton>
#include <QVBoxLayout>
#include <algorithm>

#include "ui/kit/controls.h"
#include "ui/kit/widgets.h"
#include "ui/views/classroom/class_board.h"
#include "ui/views/classroom/host_card.h"
#include "ui/views/classroom/room_words.h"

namespace rondo::ui {

namespace {

QLabel* words(const QString& text, const char* look = nullptr) {
    auto* made = new QLabel(text);
    made->setWordWrap(true);
    made->setTextFormat(Qt::PlainText);
    if (look) made->setProperty(look, true);
    return made;
}

/// How many devices are connected that can vote; empty while there are none.
QLabel* voterCount(RoomKeeper& keeper) {
    QLabel* label = styledLabel({}, TextStyle::Caption);
    label->setObjectName(QStringLiteral("voterCount"));
    label->setToolTip(ClassPanel::tr("Counts browsers and computers with Rondo"));
    label->setContentsMargins(0, 0, 8, 0);
    const auto refresh = [label, &keeper] {
        const int voters = keeper.respondents();
        label->setText(voters > 0 ? ClassPanel::tr("%1 ready to vote").arg(voters) : QString());
    };
    refresh();
    QObject::connect(&keeper, &RoomKeeper::respondentsChanged, label, refresh);
    QObject::connect(&keeper.store(), &RoomStore::roomChanged, label, refresh);
    return label;
}

QLayout* hostingSteps() {
    const std::pair<QString, QString> steps[]{
        {ClassPanel::tr("Open the class"),
         ClassPanel::tr("Press Host. Rondo shows a short code and a QR code that you can project.")},
        {ClassPanel::tr("Let students join"),
         ClassPanel::tr("They scan the QR code to vote from a phone. Computers with Rondo can also join as "
                        "workers.")},
        {ClassPanel::tr("Train together"), ClassPanel::tr("In the Lab, choose Machines under Cluster and "
                                                          "press Run. Each computer trains as one worker.")}};
    auto* row = new QHBoxLayout;
    row->setSpacing(12);
    for (const auto& [title, text] : steps) {
        QFrame* step = surfaceFrame(Surface::Well);
        auto* column = new QVBoxLayout(step);
        column->setContentsMargins(16, 14, 16, 14);
        column->setSpacing(6);
        column->addWidget(styledLabel(QString::number(row->count() + 1), TextStyle::Metric));
        column->addWidget(styledLabel(title, TextStyle::Title));
        column->addWidget(words(text, "muted"), 1, Qt::AlignTop);
        row->addWidget(step, 1);
    }
    return row;
}

}  // namespace

ClassPanel::ClassPanel(RoomKeeper& keeper, QWidget* parent)
    : Themed(parent), keeper_(keeper), model_(new ClassModel(keeper, this)), pages_(new QStackedWidget) {
    setObjectName(QStringLiteral("sidePanel"));
    setAttribute(Qt::WA_StyledBackground);
    setAccessibleName(tr("Machines"));
    pages_->addWidget(makeClosedPage());
    pages_->addWidget(makeOpenPage());
    auto* column = new QVBoxLayout(this);
    column->setContentsMargins(0, 0, 0, 0);
    column->addWidget(pages_);
    connect(&keeper_.store(), &RoomStore::roomChanged, this, &ClassPanel::refresh);
    connect(&keeper_.store(), &RoomStore::changed, this, &ClassPanel::refreshCounts);
    refresh();
    refreshCounts();
}

ClassPanel::~ClassPanel() = default;

QWidget* ClassPanel::makeClosedPage() {
    listen_ = new QLineEdit(QStringLiteral(":7077"));
    listen_->setObjectName(QStringLiteral("listenAt"));
    listen_->setMaximumWidth(240);
    listen_->setToolTip(
        tr("Enter a port to listen on all addresses, or ADDRESS:PORT for one. Port 0 picks a free port."));
    listen_->setAccessibleName(tr("Port, or address and port, to listen on"));
    encryption_ = new QComboBox;
    encryption_->setObjectName(QStringLiteral("encryption"));
    encryption_->setAccessibleName(tr("Encryption"));
    encryption_->addItems({tr("Encrypted"), tr("Encrypted, also the page"), tr("Not encrypted")});
    encryption_->setToolTip(
        tr("Workers and viewers use TLS. If the page for browsers is encrypted too, browsers warn about its "
           "certificate. Without encryption, anyone on the network can read the samples."));
    keepCode_ = new QCheckBox(tr("&Keep the code for later classes"));
    keepCode_->setObjectName(QStringLiteral("keepCode"));
    keepCode_->setToolTip(
        tr("Workers that were started with --wait then join every class on this port. Host once without it "
           "to discard the code."));
    host_ = new QPushButton(tr("&Host"));
    host_->setObjectName(QStringLiteral("hostButton"));
    host_->setProperty("accent", "true");
    host_->setMinimumWidth(104);
    host_->setToolTip(tr("Opens the class, so that machines can join"));
    problem_ = words({}, "problem");
    problem_->setObjectName(QStringLiteral("hostProblem"));

    auto* listenName = new QLabel(tr("&Listen on"));
    listenName->setBuddy(listen_);
    auto* row = new QHBoxLayout;
    row->setSpacing(10);
    row->addWidget(host_);
    row->addSpacing(8);
    row->addWidget(listenName);
    row->addWidget(listen_);
    row->addWidget(encryption_);
    row->addStretch(1);
    auto* page = new QWidget;
    auto* column = new QVBoxLayout(page);
    column->setContentsMargins(0, 4, 0, 0);
    column->setSpacing(16);
    column->addLayout(row);
    auto* switches = new QHBoxLayout;
    switches->addWidget(browserSwitch(keeper_, QStringLiteral("hostBrowsers")));
    switches->addWidget(keepCode_, 1);
    column->addLayout(switches);
    column->addWidget(problem_);
    column->addLayout(hostingSteps());
    column->addStretch(1);
    connect(host_, &QPushButton::clicked, this, &ClassPanel::host);
    connect(listen_, &QLineEdit::textChanged, this, &ClassPanel::listenEdited);
    connect(listen_, &QLineEdit::returnPressed, this, &ClassPanel::host);
    return page;
}

/// The machines of the room, and buttons for the selected ones.
QLayout* ClassPanel::makeRoster() {
    count_ = words({}, "heading");
    count_->setObjectName(QStringLiteral("rosterCount"));
    rename_ = framedButton(tr("Rename"), tr("Renames the machine (F2)"));
    remove_ = framedButton(tr("Remove…"), tr("Disconnects the selected machines (Delete)"));
    auto* bar = new QHBoxLayout;
    bar->setContentsMargins(6, 4, 8, 2);
    bar->setSpacing(4);
    bar->addWidget(count_, 1);
    bar->addWidget(voterCount(keeper_));
    bar->addWidget(rename_);
    bar->addWidget(remove_);

    table_ = new MachineTable(*model_);
    table_->setContextMenuPolicy(Qt::CustomContextMenu);
    table_->installEventFilter(this);
    empty_ = words(tr("To add machines, start them over SSH, run the command on them, or choose Class → "
                      "Join a class there. This computer can join too."),
                   "muted");
    empty_->setAlignment(Qt::AlignCenter);
    empty_->setMargin(12);
    roster_ = new QStackedWidget;
    // The table can scroll, so it must not take space from the QR code.
    roster_->setSizePolicy(QSizePolicy::Preferred, QSizePolicy::Ignored);
    roster_->addWidget(empty_);
    roster_->addWidget(table_);
    notice_ = words({}, "problem");
    notice_->setObjectName(QStringLiteral("roomNotice"));
    notice_->setContentsMargins(6, 0, 8, 2);
    auto* right = new QVBoxLayout;
    right->setContentsMargins(0, 0, 0, 0);
    right->setSpacing(0);
    right->addLayout(bar);
    right->addWidget(notice_);
    right->addWidget(roster_, 1);
    connect(rename_, &QToolButton::clicked, this, &ClassPanel::renameCurrent);
    connect(remove_, &QToolButton::clicked, this, &ClassPanel::removeSelected);
    connect(table_, &QTableView::customContextMenuRequested, this, &ClassPanel::showMenu);
    connect(table_->selectionModel(), &QItemSelectionModel::selectionChanged, this,
            &ClassPanel::refreshCounts);
    return right;
}

QWidget* ClassPanel::makeOpenPage() {
    card_ = new HostCard(keeper_);
    connect(card_, &HostCard::boardWanted, this, &ClassPanel::showToClass);
    connect(card_, &HostCard::closeWanted, this, &ClassPanel::closeRoom);
    QLayout* roster = makeRoster();
    auto* page = new QWidget;
    openRow_ = new QHBoxLayout(page);
    openRow_->setContentsMargins(0, 0, 0, 0);
    openRow_->setSpacing(6);
    openRow_->addWidget(card_);
    openRow_->addLayout(roster, 1);
    return page;
}

void ClassPanel::themeChanged() {
    fitCard();
}

void ClassPanel::mirror(const ClassPanel&) {
    empty_->clear();
    fitCard();
    layout()->activate();
    table_->fit();
}

QSize ClassPanel::pictureSize() const {
    const int rows = pages_->currentIndex() == 0 ? 0 : table_->verticalHeader()->length();
    return {0, std::max(width() * 2 / 5, rows + 20 * theme().fontPixels)};
}

void ClassPanel::setListen(const QString& listen, Encryption encryption) {
    if (!listen.isEmpty()) listen_->setText(listen);
    encryption_->setCurrentIndex(static_cast<int>(encryption));
}

QString ClassPanel::listen() const {
    return listen_->text().trimmed();
}

Encryption ClassPanel::encryption() const {
    return static_cast<Encryption>(encryption_->currentIndex());
}

void ClassPanel::setKeepsCode(bool keeps) {
    keepCode_->setChecked(keeps);
}

bool ClassPanel::keepsCode() const {
    return keepCode_->isChecked();
}

void ClassPanel::host() {
    if (!host_->isEnabled()) return;
    Q_EMIT hosted(listen());
    keeper_.open(listen(), encryption(), keepsCode());
}

void ClassPanel::closeRoom() {
    const int present = keeper_.store().present();
    if (present > 0) {
        const auto answer = QMessageBox::question(
            this, tr("Close the class"),
            present == 1 ? tr("A machine is connected. Close the class and disconnect it?")
                         : tr("%1 machines are connected. Close the class and disconnect them?").arg(present),
            QMessageBox::Close | QMessageBox::Cancel, QMessageBox::Cancel);
        if (answer != QMessageBox::Close) return;
    }
    keeper_.close();
}

void ClassPanel::showToClass() {
    if (keeper_.store().state() == RoomStore::State::Closed) return;
    if (!shown_) {
        shown_ = new ClassBoard(keeper_.store(), window());
        shown_->setAttribute(Qt::WA_DeleteOnClose);
    }
    // Also for screens without a window manager.
    shown_->setGeometry(screen()->geometry());
    shown_->showFullScreen();
    shown_->raise();
    shown_->activateWindow();
}

void ClassPanel::copyLine() const {
    card_->copyCommand();
}

QSize ClassPanel::minimumSizeHint() const {
    // The table can scroll and the QR code can be hidden; the command line and its buttons need their space.
    return {34 * theme().fontPixels, 9 * theme().fontPixels};
}

void ClassPanel::refresh() {
    const RoomStore& room = keeper_.store();
    using State = RoomStore::State;
    const bool shown =
        room.state() == State::Open || (room.state() == State::Lost && !room.place().url.empty());
    pages_->setCurrentIndex(shown ? 1 : 0);
    const bool opening = room.state() == State::Opening;
    host_->setEnabled(!opening);
    host_->setText(opening ? tr("Opening…") : tr("&Host"));
    for (QWidget* one : {static_cast<QWidget*>(listen_), static_cast<QWidget*>(encryption_)})
        one->setEnabled(!opening);
    problem_->setText(!shown && !room.problem().isEmpty() ? tr("The class isn't open: %1").arg(room.problem())
                                                          : QString());
    problem_->setVisible(!problem_->text().isEmpty());
}

QString ClassPanel::notice() const {
    const RoomStore& room = keeper_.store();
    if (room.state() == RoomStore::State::Lost)
        return tr("%1 The class is reopening with the same code, and its machines will reconnect "
                  "automatically.")
            .arg(room.problem());
    if (!room.open()) return {};
    if (!room.problem().isEmpty()) return tr("%1 Close the class, and change Listen on.").arg(room.problem());
    if (room.codeIsNew())
        return tr("The class reopened with a new certificate, so machines must join with the new command.");
    if (onlyHere(room.place()) && room.listed().empty())
        return tr("Only this computer can reach this address.");
    if (room.hasMoved() && room.present() < std::ssize(room.members()))
        return tr(
            "This computer's address has changed. Machines that were not started over SSH must join again.");
    return {};
}

void ClassPanel::refreshCounts() {
    const RoomStore& room = keeper_.store();
    count_->setText(rosterWords(room));
    notice_->setText(notice());
    notice_->setVisible(!notice_->text().isEmpty());
    if (const int page = model_->rowCount() > 0 ? 1 : 0; roster_->currentIndex() != page) {
        roster_->setCurrentIndex(page);
        fitCard();
    }
    const auto rows = table_->selectionModel()->selectedRows();
    rename_->setEnabled(rows.size() == 1 &&
                        rows.first().siblingAtColumn(ClassModel::Name).flags() & Qt::ItemIsEditable);
    remove_->setEnabled(!rows.isEmpty());
    table_->fit();
}

void ClassPanel::fitCard() {
    // The card is above the machines, or beside them in a panel that is much wider than it is high.
    const int em = theme().fontPixels;
    const bool beside = height() < 24 * em && width() >= 54 * em;
    openRow_->setDirection(beside ? QBoxLayout::LeftToRight : QBoxLayout::TopToBottom);
    const int besideWidth = std::clamp(width() * 2 / 5, 26 * em, 46 * em);
    card_->setSizePolicy(QSizePolicy::Preferred, beside ? QSizePolicy::Preferred : QSizePolicy::Maximum);
    card_->setMinimumWidth(beside ? besideWidth : 0);
    card_->setMaximumWidth(beside ? besideWidth : QWIDGETSIZE_MAX);
    const int maxSide = model_->rowCount() > 0 ? height() * 3 / 10 : height() * 9 / 20;
    card_->setQrSide(std::max(0, beside ? std::min(height() - 6 * em, besideWidth - 26 * em)
                                        : std::min(maxSide, width() - 28 * em)));
}

void ClassPanel::resizeEvent(QResizeEvent*) {
    fitCard();
}

void ClassPanel::renameCurrent() {
    const QModelIndex name = table_->currentIndex().siblingAtColumn(ClassModel::Name);
    if (!(name.flags() & Qt::ItemIsEditable)) return;
    table_->setFocus();
    table_->edit(name);
}

void ClassPanel::removeSelected() {
    auto rows = table_->selectionModel()->selectedRows();
    if (rows.isEmpty()) return;
    const auto nameOf = [](const QModelIndex& row) {
        return row.siblingAtColumn(ClassModel::Name).data().toString();
    };
    const bool anyIsConnected =
        std::ranges::any_of(rows, [this](const QModelIndex& row) { return model_->isConnected(row.row()); });
    // Rows may disappear while the question is open.
    QList<QPersistentModelIndex> kept(rows.begin(), rows.end());
    if (anyIsConnected) {
        const QString question =
            rows.size() == 1 ? tr("Remove %1? The run continues without it.").arg(nameOf(rows.first()))
                             : tr("Remove %1 machines? The run continues without them.").arg(rows.size());
        QMessageBox box(QMessageBox::Question, tr("Remove"), question, QMessageBox::NoButton, this);
        box.setTextFormat(Qt::PlainText);  // machines choose their own names
        auto* yes = box.addButton(tr("Remove"), QMessageBox::AcceptRole);
        box.setDefaultButton(box.addButton(QMessageBox::Cancel));
        box.exec();
        if (box.clickedButton() != yes) return;
    }
    const int row = table_->currentIndex().row();
    for (const QPersistentModelIndex& one : kept)
        if (const auto host = one.isValid() ? model_->remove(one.row()) : std::nullopt)
            Q_EMIT listedMachineRemoved(*host);
    // Keep the keyboard focus in the table.
    if (model_->rowCount() > 0)
        table_->setCurrentIndex(model_->index(std::clamp(row, 0, model_->rowCount() - 1), 0));
}

void ClassPanel::showMenu(const QPoint& place) {
    if (table_->selectionModel()->selectedRows().isEmpty())
        return openActions(*this, table_->viewport()->mapToGlobal(place));
    QMenu menu(this);
    QAction* rename = menu.addAction(tr("Rename"), this, &ClassPanel::renameCurrent);
    rename->setEnabled(rename_->isEnabled());
    menu.addAction(tr("Remove…"), this, &ClassPanel::removeSelected);
    menu.addSeparator();
    menu.addActions(actions());
    menu.exec(table_->viewport()->mapToGlobal(place));
}

bool ClassPanel::eventFilter(QObject* watched, QEvent* event) {
    if (watched != table_ || event->type() != QEvent::KeyPress) return QWidget::eventFilter(watched, event);
    switch (static_cast<QKeyEvent*>(event)->key()) {
        case Qt::Key_Delete:
        case Qt::Key_Backspace:
            removeSelected();
            return true;
        case Qt::Key_F2:
            renameCurrent();
            return true;
        default:
            return false;
    }
}

}  // namespace rondo::ui
