#include "ui/window/class_page.h"

#include <QAction>
#include <QBoxLayout>

#include "ui/draw/widgets.h"
#include "ui/room/join_card.h"
#include "ui/window/joined_class.h"

namespace rondo::ui {

ClassPage::ClassPage(QWidget& hostPanel, const JoinedClass& joined, QWidget* parent)
    : CardPage(
          {tr("Host a class"), tr("Students join with a code, and their computers become your workers.")},
          {tr("Join a class"), tr("Train for another computer's class, or watch its runs. You need the "
                                  "host's address and code.")},
          parent) {
    setObjectName(QStringLiteral("classPage"));
    wideCard().addWidget(&hostPanel, 1);
    for (QAction* action : {joined.joinAction(), joined.watchAction()}) {
        QPushButton* button = styledButton(action->text().remove('&'), ButtonStyle::Secondary);
        button->setToolTip(action->toolTip());
        connect(button, &QPushButton::clicked, action, &QAction::trigger);
        narrowCard().addWidget(button);
    }
    narrowCard().addWidget(joined.joinCard());
    narrowCard().addWidget(joined.watchCard());
    narrowCard().addStretch();
}

}  // namespace rondo::ui
