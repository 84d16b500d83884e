#include "ui/pages/classroom/class_page.h"

#include <QAction>
#include <QBoxLayout>

#include "ui/kit/card_page.h"
#include "ui/kit/widgets.h"
#include "ui/pages/classroom/hosted_class.h"
#include "ui/pages/classroom/joined_class.h"
#include "ui/pages/classroom/student_stage.h"
#include "ui/tr.h"
#include "ui/views/classroom/join_card.h"

namespace rondo::ui {

namespace {

class HostOrJoin final : public CardPage {
  public:
    HostOrJoin(QWidget& hostPanel, const HostedClass& hosted, const JoinedClass& joined)
        : CardPage(
              {ui::tr("Host a class"),
               ui::tr("Students vote from their phones, and computers with Rondo become your workers.")},
              {ui::tr("Join a class"), ui::tr("You need the address and the code on the host's screen.")},
              nullptr) {
        layout()->setContentsMargins(0, 0, 0, 0);
        wideCard().addWidget(&hostPanel, 1);
        addLeadingCard(
            {ui::tr("Start workers"),
             ui::tr("List Linux machines that you can log in to with SSH. Rondo copies itself there.")})
            .addWidget(hosted.machineList(), 1);
        const RoomStore& room = hosted.room();
        addPhones(*hosted.phonesAction(), room);
        addChoice(
            ui::tr("Train as a worker"),
            ui::tr("This computer trains in the class's runs under your name. You also watch and vote."),
            *joined.joinAction());
        addChoice(ui::tr("Watch and vote"), ui::tr("Follow the class's runs without training."),
                  *joined.watchAction());
        narrowCard().addStretch();
        // The table of machines needs the room.
        connect(&room, &RoomStore::changed, this, [this, &room] {
            narrowCard().parentWidget()->setVisible(room.state() == RoomStore::State::Closed ||
                                                    room.state() == RoomStore::State::Opening);
        });
    }

  private:
    /// It gives way to the PhonesBar while the phones are invited, and to the table of machines.
    void addPhones(QAction& action, const RoomStore& room) {
        QFrame* well = surfaceFrame(Surface::Well);
        QLabel* sentence = styledLabel(
            ui::tr(
                "Students draw a few digits, and their phones train one model together. No drawing is sent."),
            TextStyle::Caption);
        sentence->setWordWrap(true);
        QPushButton* button = styledButton(action.text().remove('&'), ButtonStyle::Secondary);
        button->setObjectName(QStringLiteral("trainOnPhones"));
        auto* row = new QHBoxLayout(well);
        row->addWidget(sentence, 1);
        row->addWidget(button);
        wideCard().addWidget(well);
        connect(button, &QPushButton::clicked, &action, &QAction::trigger);
        const auto refresh = [well, &action, &room] {
            well->setVisible(action.isEnabled() && room.listed().empty() && room.members().empty());
        };
        connect(&action, &QAction::changed, well, refresh);
        connect(&room, &RoomStore::changed, well, refresh);
        refresh();
    }

    void addChoice(const QString& title, const QString& sentence, QAction& action) {
        QFrame* well = surfaceFrame(Surface::Well);
        auto* column = new QVBoxLayout(well);
        for (QLabel* label :
             {styledLabel(title, TextStyle::Title), styledLabel(sentence, TextStyle::Caption)}) {
            label->setWordWrap(true);
            column->addWidget(label);
        }
        QPushButton* button = styledButton(action.text().remove('&'), ButtonStyle::Secondary);
        connect(button, &QPushButton::clicked, &action, &QAction::trigger);
        column->addWidget(button);
        narrowCard().addWidget(well);
    }
};

}  // namespace

ClassPage::ClassPage(QWidget& hostPanel, const HostedClass& hosted, const JoinedClass& joined,
                     QWidget* parent)
    : QWidget(parent) {
    setObjectName(QStringLiteral("classPage"));
    auto* choices = new HostOrJoin(hostPanel, hosted, joined);
    auto* column = new QVBoxLayout(this);
    column->setContentsMargins(8, 8, 8, 8);
    column->setSpacing(8);
    column->addWidget(joined.joinCard());
    column->addWidget(joined.watchCard());
    column->addWidget(choices, 1);
    column->addWidget(joined.stage(), 1);
    connect(&joined, &JoinedClass::changed, this, [choices, &joined] {
        choices->setVisible(!joined.isStudent());
        joined.stage()->setVisible(joined.isStudent());
    });
}

}  // namespace rondo::ui
