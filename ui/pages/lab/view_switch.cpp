#include "ui/pages/lab/view_switch.h"

#include <QHBoxLayout>
#include <QMenu>
#include <QToolButton>

#include "ui/kit/controls.h"
#include "ui/kit/segmented_control.h"
#include "ui/pages/lab/panel_tabs.h"

namespace rondo::ui {

ViewSwitch::ViewSwitch(PanelTabs& panels, QWidget* parent)
    : Themed(parent),
      panels_(panels),
      choice_(new SegmentedControl(tr("Main view"),
                                   {panelTitle(panels.table().front()), QString(), QString()}, this)),
      others_(new QToolButton(this)) {
    setObjectName(QStringLiteral("viewSwitch"));
    others_->setObjectName(QStringLiteral("otherViews"));
    others_->setToolTip(tr("Choose another main view"));
    others_->setAccessibleName(others_->toolTip());
    others_->setFocusPolicy(Qt::StrongFocus);
    others_->setPopupMode(QToolButton::InstantPopup);
    others_->setMenu(new QMenu(others_));
    auto* row = new QHBoxLayout(this);
    row->setContentsMargins(0, 0, 0, 0);
    row->setSpacing(2);
    row->addWidget(choice_);
    row->addWidget(others_);
    connect(choice_, &SegmentedControl::chosen, this, [this](int index) {
        const QStringList names{QString(), QLatin1String(panels_.alternative().name),
                                QStringLiteral("answer")};
        panels_.feature(names[index]);
    });
    connect(others_->menu(), &QMenu::aboutToShow, this, &ViewSwitch::fillMenu);
    connect(&panels_, &PanelTabs::featureChanged, this, &ViewSwitch::refresh);
    refresh();
}

void ViewSwitch::setCompact(bool on) {
    compact_ = on;
    refresh();
}

void ViewSwitch::themeChanged() {
    others_->setIcon(icon(QStringLiteral("down"), theme().mutedText));
    others_->setIconSize(QSize(theme().space(4), theme().space(4)));
}

void ViewSwitch::refresh() {
    const PanelPlace place = panels_.featured().place;
    const bool hasAnswer =
        place == PanelPlace::Answer || panels_.explains() || (compact_ && panels_.offersAnswer());
    const bool menuOnly = compact_ && !hasAnswer && panels_.featured().place == PanelPlace::Picture &&
                          panels_.alternative().place == PanelPlace::Curves;
    restyle(*others_, "named", menuOnly);
    others_->setText(menuOnly ? tr("View") : QString());
    others_->setToolButtonStyle(menuOnly ? Qt::ToolButtonTextBesideIcon : Qt::ToolButtonIconOnly);
    choice_->setVisible(!menuOnly);
    const QString title = panelTitle(panels_.alternative());
    choice_->option(1).setText(title);
    choice_->option(1).setAccessibleName(tr("Main view: %1").arg(title));
    // Beside a demo's answer, the curves are left to the menu.
    choice_->option(1).setVisible(!compact_ || !hasAnswer || place == PanelPlace::Curves ||
                                  panels_.alternative().place != PanelPlace::Curves);
    choice_->option(2).setVisible(hasAnswer);
    choice_->option(2).setText(compact_ || panels_.explains() ? tr("Answer") : tr("Chart"));
    choice_->option(2).setAccessibleName(tr("Main view: %1").arg(choice_->option(2).text()));
    if (place == PanelPlace::Answer) return choice_->setCurrent(2);
    choice_->setCurrent(place == PanelPlace::Picture ? 0 : 1);
}

void ViewSwitch::fillMenu() {
    QMenu& menu = *others_->menu();
    menu.clear();
    for (const Panel* panel : panels_.featurable()) {
        QAction* entry = menu.addAction(panelTitle(*panel), this,
                                        [this, panel] { panels_.feature(QLatin1String(panel->name)); });
        entry->setCheckable(true);
        entry->setChecked(panel == &panels_.featured());
    }
}

}  // namespace rondo::ui
