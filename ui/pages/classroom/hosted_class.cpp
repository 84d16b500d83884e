#include "ui/pages/classroom/hosted_class.h"

#include <QMenu>

#include "ui/kit/controls.h"
#include "ui/kit/toast.h"
#include "ui/kit/widgets.h"
#include "ui/pages/classroom/machine_list.h"
#include "ui/views/classroom/class_panel.h"
#include "ui/views/classroom/page_address.h"
#include "ui/views/classroom/room_words.h"

namespace rondo::ui {

HostedClass::HostedClass(QWidget& window, RoomKeeper& keeper, ClassPanel& panel,
                         const SettingsDocument& document, Session& session)
    : QObject(&window),
      room_(keeper.store()),
      document_(document),
      host_(windowAction(window, tr("&Host a class"), {}, tr("Open a class that other computers can join"))),
      startWorkers_(
          windowAction(window, tr("S&tart workers…"), {}, tr("Start workers on other machines over SSH"))),
      phones_(windowAction(window, tr("Train on &phones"), {},
                           tr("Invite the class's phones to draw digits and train one model"))),
      showCode_(windowAction(window, tr("&Show the code to the class"))),
      copyLine_(windowAction(window, tr("&Copy the join command"))),
      close_(windowAction(window, tr("C&lose the class"))),
      roster_(styledButton({}, ButtonStyle::Link, &window)),
      starter_(keeper.store(), window),
      machineList_(new MachineList(starter_, session, &window)) {
    roster_->setObjectName(QStringLiteral("roomText"));
    connect(roster_, &QPushButton::clicked, this, &HostedClass::panelWanted);
    connect(&room_, &RoomStore::changed, this, &HostedClass::refresh);
    // A class is never unencrypted merely because the last one was.
    const bool usesHttps = session.text("room/secure") == QStringLiteral("true");
    panel.setListen(session.text("room/listen"),
                    usesHttps ? Encryption::MachinesAndPage : Encryption::Machines);
    panel.setKeepsCode(session.text("room/keep_code") == QStringLiteral("true"));
    connect(&panel, &ClassPanel::hosted, this, [&session, &panel](const QString& listen) {
        session.keep("room/keep_code", panel.keepsCode());
        session.keep("room/listen", listen);
        session.keep("room/secure", panel.encryption() == Encryption::MachinesAndPage);
    });
    keeper.allowBrowsers(session.text("room/browsers") != QStringLiteral("false"));
    connect(&keeper, &RoomKeeper::browsersAllowedChanged, this,
            [&session](bool allowed) { session.keep("room/browsers", allowed); });
    connect(host_, &QAction::triggered, this, [this, &panel] {
        Q_EMIT panelWanted();
        if (room_.state() == RoomStore::State::Closed) panel.host();
    });
    connect(startWorkers_, &QAction::triggered, this, [this] {
        Q_EMIT panelWanted();
        machineList_->setFocus();
    });
    connect(&starter_, &WorkerStarter::classWanted, host_, &QAction::trigger);
    connect(&panel.table(), &MachineTable::retryWanted, &starter_, &WorkerStarter::retry);
    connect(&panel, &ClassPanel::listedMachineRemoved, &starter_, &WorkerStarter::stop);
    const auto showListening = [this, &keeper, &panel] {
        machineList_->setListening(
            listenWords(room_.open() ? keeper.listen() : panel.listen(), room_.open()));
    };
    showListening();
    connect(&panel, &ClassPanel::listenEdited, this, showListening);
    connect(&room_, &RoomStore::roomChanged, this, showListening);
    connect(phones_, &QAction::triggered, this, [this, &keeper] {
        Q_EMIT phonesWanted();
        keeper.allowBrowsers(true);
        keeper.invitePhones({.invited = true});
        Q_EMIT host_->triggered();
    });
    connect(&keeper, &RoomKeeper::phonesChanged, this,
            [this, &keeper] { phones_->setEnabled(!keeper.phoneSettings().invited); });
    connect(showCode_, &QAction::triggered, &panel, &ClassPanel::showToClass);
    connect(copyLine_, &QAction::triggered, this, [this, &panel] {
        panel.copyLine();
        showToast(*this, tr("Copied the join command."));
    });
    connect(close_, &QAction::triggered, &panel, &ClassPanel::closeRoom);
    refresh();
}

QWidget* HostedClass::machineList() const {
    return machineList_;
}

void HostedClass::fillMenu(QMenu& menu) {
    menu.addActions({host_, startWorkers_, phones_, showCode_, copyLine_, close_});
}

void HostedClass::refresh() {
    const bool closed = room_.state() == RoomStore::State::Closed;
    host_->setEnabled(closed);
    for (QAction* one : {showCode_, copyLine_, close_})
        one->setEnabled(!closed && !room_.place().code.empty());
    roster_->setVisible(room_.open() || room_.state() == RoomStore::State::Lost);
    roster_->setText(room_.open() ? tr("Class %1 · %2").arg(codeToShow(room_), rosterWords(room_))
                                  : tr("Reopening the class"));
}

QString HostedClass::note() const {
    const RunSpec& next = document_.validSpec();
    if (next.runOn == RunOn::Lab) return labWords(room_, static_cast<int>(next.workers));
    return room_.open() && room_.ready() > 0 ? elsewhereWords(next, room_.ready()) : QString();
}

}  // namespace rondo::ui
