#include "ui/views/classroom/host_card.h"

#include <QBoxLayout>
#include <QCheckBox>
#include <QClipboard>
#include <QGuiApplication>
#include <QMenu>
#include <QToolButton>

#include "ui/kit/widgets.h"
#include "ui/views/classroom/class_board.h"
#include "ui/views/classroom/page_address.h"

namespace rondo::ui {

QToolButton* framedButton(const QString& text, const QString& tip) {
    auto* made = new QToolButton;
    made->setText(text);
    made->setToolTip(tip);
    made->setFocusPolicy(Qt::StrongFocus);
    made->setProperty("framed", true);
    return made;
}

QCheckBox* browserSwitch(RoomKeeper& keeper, const QString& objectName) {
    auto* box = new QCheckBox(HostCard::tr("Allow voting from &browsers"));
    box->setObjectName(objectName);
    box->setToolTip(HostCard::tr("Serves a web page on which students who have the code can watch and vote"));
    box->setChecked(keeper.store().browsersAllowed());
    QObject::connect(box, &QCheckBox::clicked, &keeper, &RoomKeeper::allowBrowsers);
    QObject::connect(&keeper, &RoomKeeper::browsersAllowedChanged, box, &QCheckBox::setChecked);
    return box;
}

HostCard::HostCard(RoomKeeper& keeper, QWidget* parent) : QWidget(parent), keeper_(keeper) {
    auto* column = new QVBoxLayout(this);
    column->setContentsMargins(0, 0, 0, 0);
    column->setSpacing(8);
    column->addLayout(makeInvitation());
    column->addLayout(makeCommand());
    column->addStretch(1);
    connect(&keeper_.store(), &RoomStore::roomChanged, this, &HostCard::refresh);
    refresh();
}

QLayout* HostCard::makeInvitation() {
    qr_ = new QrPicture;
    noPage_ = surfaceFrame(Surface::Well);
    QLabel* off = styledLabel(tr("Voting from browsers is off"), TextStyle::Caption);
    off->setWordWrap(true);
    off->setAlignment(Qt::AlignCenter);
    (new QVBoxLayout(noPage_))->addWidget(off);
    lead_ = styledLabel({}, TextStyle::Caption);
    lead_->setWordWrap(true);
    code_ = new ClassCode;
    code_->setObjectName(QStringLiteral("joinCode"));

    QToolButton* board = framedButton(
        tr("Show to the class"), tr("Shows the code, address and QR code in full screen. Esc closes it."));
    board->setObjectName(QStringLiteral("showToClass"));
    connect(board, &QToolButton::clicked, this, &HostCard::boardWanted);
    QToolButton* close =
        framedButton(tr("Close the class"), tr("Stops the class's run and disconnects all machines"));
    close->setObjectName(QStringLiteral("closeRoom"));
    connect(close, &QToolButton::clicked, this, &HostCard::closeWanted);
    auto* buttons = new QHBoxLayout;
    buttons->setSpacing(6);
    buttons->addWidget(board);
    buttons->addWidget(close);
    buttons->addStretch(1);

    auto* text = new QVBoxLayout;
    text->setSpacing(4);
    text->addWidget(lead_);
    text->addLayout(makeAddress());
    text->addWidget(code_, 1);
    text->addWidget(browserSwitch(keeper_, QStringLiteral("allowBrowsers")));
    text->addLayout(buttons);
    auto* row = new QHBoxLayout;
    row->setSpacing(16);
    row->addWidget(qr_);
    row->addWidget(noPage_);
    row->addLayout(text, 1);
    return row;
}

QLayout* HostCard::makeAddress() {
    address_ = styledLabel({}, TextStyle::Metric);
    address_->setObjectName(QStringLiteral("joinAddress"));
    address_->setTextInteractionFlags(Qt::TextSelectableByMouse);
    otherAddress_ = framedButton(tr("Change"), tr("Shows another address of this computer to the class"));
    otherAddress_->setObjectName(QStringLiteral("chooseAddress"));
    otherAddress_->setAccessibleName(tr("Change the address"));
    otherAddress_->setPopupMode(QToolButton::InstantPopup);
    otherAddress_->setMenu(new QMenu(otherAddress_));
    connect(otherAddress_->menu(), &QMenu::aboutToShow, this, &HostCard::listAddresses);
    auto* row = new QHBoxLayout;
    row->setSpacing(8);
    row->addWidget(address_);
    row->addWidget(otherAddress_);
    row->addStretch(1);
    return row;
}

void HostCard::listAddresses() {
    QMenu* menu = otherAddress_->menu();
    menu->clear();
    RoomStore& room = keeper_.store();
    for (const QString& url : room.addresses()) {
        QAction* action = menu->addAction(url.section(QLatin1String("://"), 1), this,
                                          [&room, url] { room.chooseAddress(url); });
        action->setCheckable(true);
        action->setChecked(url.toStdString() == room.place().url);
    }
}

QLayout* HostCard::makeCommand() {
    command_ = styledLabel({}, TextStyle::Body);
    command_->setObjectName(QStringLiteral("joinLine"));
    command_->setWordWrap(true);
    command_->setTextInteractionFlags(Qt::TextSelectableByMouse);
    command_->setAccessibleDescription(tr("The command that joins a machine as a worker"));
    QToolButton* copy = framedButton(tr("Copy"), tr("Copies the join command"));
    copy->setObjectName(QStringLiteral("copyLine"));
    connect(copy, &QToolButton::clicked, this, &HostCard::copyCommand);
    QFrame* well = surfaceFrame(Surface::Well);
    auto* inside = new QHBoxLayout(well);
    inside->setContentsMargins(12, 6, 6, 6);
    inside->setSpacing(12);
    inside->addWidget(styledLabel(tr("Workers"), TextStyle::Section));
    inside->addWidget(command_, 1);
    inside->addWidget(copy);
    auto* row = new QHBoxLayout;
    row->addWidget(well);
    return row;
}

void HostCard::setQrSide(int pixels) {
    qrSide_ = pixels;
    refresh();
}

void HostCard::copyCommand() const {
    QGuiApplication::clipboard()->setText(command_->text());
    command_->setSelection(0, static_cast<int>(command_->text().size()));
}

void HostCard::refresh() {
    const RoomStore& room = keeper_.store();
    const RoomChanged& place = room.place();
    const PageAddress page = pageAddressOf(room);
    const bool hasPage = !page.link.isEmpty();
    qr_->setText(page.link);
    qr_->setFixedSize(qrSide_, qrSide_);
    noPage_->setFixedSize(qrSide_, qrSide_);
    constexpr int kMinQrSide = 90;  // two pixels for each module of the longest link
    qr_->setVisible(hasPage && qrSide_ >= kMinQrSide);
    noPage_->setVisible(!hasPage && qrSide_ >= kMinQrSide);
    lead_->setText(hasPage ? tr("Scan to join, or open this address and enter the code")
                           : tr("Join in Rondo with this address and code"));
    address_->setText(hasPage ? page.typed : QString::fromStdString(place.url));
    otherAddress_->setVisible(!place.others.empty());
    code_->setCode(codeToShow(room));
    command_->setText(QString::fromStdString(place.joinLine));
}

}  // namespace rondo::ui
