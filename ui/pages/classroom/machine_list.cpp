#include "ui/pages/classroom/machine_list.h"

#include <QBoxLayout>
#include <QLineEdit>
#include <QPlainTextEdit>

#include "ui/kit/widgets.h"

namespace rondo::ui {

MachineList::MachineList(WorkerStarter& starter, Session& session, QWidget* parent)
    : QWidget(parent),
      starter_(starter),
      session_(session),
      list_(new QPlainTextEdit(session.text("room/machines"))),
      ssh_(new QLineEdit(session.text("room/ssh"))),
      problem_(styledLabel({}, TextStyle::Body)),
      listening_(styledLabel({}, TextStyle::Caption)) {
    list_->setObjectName(QStringLiteral("machineList"));
    list_->setAccessibleName(tr("Machines"));
    list_->setPlaceholderText(QStringLiteral("pc[01-20]\nuser@server slots=4"));
    list_->setToolTip(tr("Names, ranges or a hostfile of MPI. Ranks follow the order of this list."));
    list_->setTabChangesFocus(true);
    setFocusProxy(list_);
    ssh_->setObjectName(QStringLiteral("sshCommand"));
    ssh_->setPlaceholderText(QStringLiteral("ssh"));
    auto* sshName = new QLabel(tr("SSH c&ommand"));
    sshName->setBuddy(ssh_);
    QLabel* gatewayHint = styledLabel(tr("With a gateway:\nssh -J user@gateway"), TextStyle::Caption);
    QPushButton* start = styledButton(tr("Start workers"), ButtonStyle::Primary);
    problem_->setProperty("problem", true);
    problem_->hide();
    listening_->setObjectName(QStringLiteral("listening"));
    for (QLabel* label : {problem_, gatewayHint, listening_}) label->setWordWrap(true);

    auto* column = new QVBoxLayout(this);
    column->setContentsMargins(0, 0, 0, 0);
    QFrame* well = surfaceFrame(Surface::Well);
    auto* inside = new QVBoxLayout(well);
    inside->setContentsMargins(2, 2, 2, 2);
    inside->addWidget(list_);
    column->addWidget(well, 1);
    for (QWidget* part :
         std::initializer_list<QWidget*>{problem_, sshName, ssh_, gatewayHint, start, listening_})
        column->addWidget(part);

    const auto takeCommand = [this] { starter_.setSshCommand(ssh_->text().trimmed()); };
    takeCommand();
    connect(ssh_, &QLineEdit::textChanged, this, takeCommand);
    connect(ssh_, &QLineEdit::returnPressed, this, &MachineList::startListed);
    connect(start, &QPushButton::clicked, this, &MachineList::startListed);
}

void MachineList::setListening(const QString& sentence) {
    listening_->setText(sentence);
}

void MachineList::startListed() {
    session_.keep("room/machines", list_->toPlainText());
    session_.keep("room/ssh", ssh_->text().trimmed());
    const auto hosts = parseHostList(list_->toPlainText().toStdString(), tr("Machines").toStdString());
    problem_->setText(hosts ? QString() : QString::fromStdString(hosts.error()));
    problem_->setVisible(!hosts);
    if (hosts) starter_.start(*hosts);
}

}  // namespace rondo::ui
