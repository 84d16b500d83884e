#include "ui/window/joined_class.h"

#include <QMenu>
#include <QSysInfo>
#include <utility>

#include "ui/draw/controls.h"
#include "ui/draw/widgets.h"
#include "ui/room/join_card.h"
#include "ui/room/join_dialog.h"
#include "ui/room/join_words.h"

namespace rondo::ui {

JoinedClass::JoinedClass(QWidget& window, RunController& controller, JoinProcess& worker, Session& session)
    : QObject(&window),
      window_(window),
      controller_(controller),
      worker_(worker),
      session_(session),
      join_(windowAction(window, tr("&Join a class…"), {},
                         tr("Train as a worker in another computer's class"))),
      watch_(
          windowAction(window, tr("&Watch a class…"), {}, tr("Show the runs of another computer's class"))),
      watchCard_(new JoinCard(controller.watcher(), &window)),
      joinCard_(new JoinCard(worker, &window)),
      link_(styledButton({}, ButtonStyle::Link, &window)) {
    link_->setObjectName(QStringLiteral("joinedLink"));
    link_->hide();
    connect(link_, &QPushButton::clicked, this, &JoinedClass::cardsWanted);
    for (const JoinProcess* process : {&worker, &controller.watcher()})
        connect(process, &JoinProcess::changed, this, &JoinedClass::refresh);
    connect(join_, &QAction::triggered, this, [this] { ask(JoinProcess::Role::Worker); });
    connect(watch_, &QAction::triggered, this, [this] { ask(JoinProcess::Role::Viewer); });
    connect(joinCard_, &JoinCard::againWanted, this, [this] { ask(JoinProcess::Role::Worker); });
    connect(watchCard_, &JoinCard::againWanted, this, [this] { ask(JoinProcess::Role::Viewer); });
    connect(joinCard_, &JoinCard::watchWanted, this, [this] {
        JoinPlace place = worker_.place();
        place.name.clear();
        watch(place);
    });
    connect(&controller_, &RunController::stateChanged, joinCard_,
            [this] { joinCard_->offerWatching(!controller_.watching() && !controller_.busy()); });
    joinCard_->offerWatching(true);
}

void JoinedClass::refresh() {
    const JoinProcess& watcher = controller_.watcher();
    const CardWords working = cardWords(worker_), viewing = cardWords(watcher);
    const CardWords& shown = viewing.trouble || (!working.trouble && !watcher.away()) ? viewing : working;
    const bool joined =
        worker_.state() == JoinProcess::State::Joined || watcher.state() == JoinProcess::State::Joined;
    link_->setText(shown.trouble    ? tr("Not connected to the class")
                   : !joined        ? tr("Connecting to a class")
                   : watcher.away() ? tr("Joined a class")
                                    : tr("Watching a class"));
    link_->setToolTip(plainTip(shown.title + '\n' + shown.detail));
    link_->setVisible(shown.trouble || !worker_.away() || !watcher.away());
    const QString title = shown.trouble ? shown.title : QString();
    if (std::exchange(troubleTitle_, title) == title) return;
    if (!trouble_.isEmpty()) Q_EMIT recovered(trouble_);
    trouble_ = shown.trouble ? shown.title + '\n' + shown.detail : QString();
    if (shown.trouble) Q_EMIT troubled(trouble_);
}

void JoinedClass::setTheme(const Theme& theme) {
    theme_ = theme;
    watchCard_->setTheme(theme);
    joinCard_->setTheme(theme);
}

void JoinedClass::fillMenu(QMenu& menu) {
    menu.addActions({join_, watch_});
}

void JoinedClass::join(const JoinPlace& place) {
    remember(place);
    JoinPlace named = place;
    if (named.name.isEmpty()) named.name = QSysInfo::machineHostName();
    Q_EMIT cardsWanted();
    worker_.join(named);
}

void JoinedClass::watch(const JoinPlace& place) {
    remember(place);
    controller_.watch(place);
    if (controller_.watching()) Q_EMIT watching();  // else a message has given the reason
}

void JoinedClass::remember(const JoinPlace& place) {
    // The code is not stored: it is valid for one class only, and any reader of the session file could join
    // with it.
    session_.keep("class/address", place.address);
    if (place.name.isEmpty()) return;  // only a worker has one
    session_.keep("class/name", place.name);
    session_.keep("class/data", place.data);
}

/// What was last entered for this role, else for the other one, else in the last session.
JoinPlace JoinedClass::suggested(JoinProcess::Role role) const {
    const bool worker = role == JoinProcess::Role::Worker;
    const JoinPlace& own = worker ? worker_.place() : controller_.watcher().place();
    const JoinPlace& other = worker ? controller_.watcher().place() : worker_.place();
    JoinPlace place = own.address.isEmpty() ? other : own;
    if (place.address.isEmpty()) place.address = session_.text("class/address");
    place.name = place.data = QString();
    if (!worker) return place;
    place.name = own.name.isEmpty() ? session_.text("class/name") : own.name;
    place.data = own.address.isEmpty() ? session_.text("class/data") : own.data;
    return place;
}

void JoinedClass::ask(JoinProcess::Role role) {
    const bool worker = role == JoinProcess::Role::Worker;
    const JoinProcess& process = worker ? worker_ : controller_.watcher();
    const QString trouble = process.away() && !process.endedWell() ? process.whyAway() : QString();
    auto* dialog = new JoinDialog(role, suggested(role), trouble, theme_, &window_);
    dialog->setAttribute(Qt::WA_DeleteOnClose);
    connect(dialog, &QDialog::accepted, this, [this, dialog, worker] {
        if (worker)
            join(dialog->place());
        else
            watch(dialog->place());
    });
    dialog->open();
}

}  // namespace rondo::ui
