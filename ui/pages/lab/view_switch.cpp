#include "ui/pages/lab/view_switch.h"

#include <QHBoxLayout>
#include <QMenu>
#include <QToolButton>

#include "ui/kit/controls.h"
#include "ui/kit/segmented_control.h"
#include "ui/pages/lab/panel_tabs.h"
#include "ui/views/topology/topology_view.h"

namespace rondo::ui {

namespace {

constexpr int kNetworkOption = 0, kMapOption = 1, kOtherOption = 2, kAnswerOption = 3;

}  // namespace

ViewSwitch::ViewSwitch(PanelTabs& panels, QWidget* parent)
    : Themed(parent),
      panels_(panels),
      choice_(new SegmentedControl(
          tr("Main view"), {panelTitle(panels.table().front()), tr("Map"), QString(), QString()}, this)),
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
        const QStringList names{QStringLiteral("network"), QStringLiteral("map"),
                                QLatin1String(panels_.alternative().name), QStringLiteral("answer")};
        panels_.feature(names[index]);
    });
    connect(others_->menu(), &QMenu::aboutToShow, this, &ViewSwitch::fillMenu);
    connect(&panels_, &PanelTabs::featureChanged, this, &ViewSwitch::refresh);
    connect(&panels_.get<TopologyView>(), &TopologyView::sectionChanged, this, &ViewSwitch::refresh);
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
    const TopologyView& picture = panels_.get<TopologyView>();
    // An example shows the picture that it is about, and leaves the other to the menu.
    const bool hasAnswer =
        place == PanelPlace::Answer || panels_.explains() || (compact_ && panels_.offersAnswer());
    const bool isAboutOtherView =
        place != PanelPlace::Picture && panels_.alternative().place != PanelPlace::Curves;
    const bool offersPicture = !compact_ || !hasAnswer || !isAboutOtherView;
    choice_->option(kNetworkOption).setVisible(offersPicture && (!compact_ || !picture.map()));
    choice_->option(kMapOption)
        .setVisible(offersPicture && (compact_ ? picture.map() != nullptr : picture.offersMap()));
    const bool menuOnly = compact_ && !hasAnswer && panels_.featured().place == PanelPlace::Picture &&
                          panels_.alternative().place == PanelPlace::Curves;
    restyle(*others_, "named", menuOnly);
    others_->setText(menuOnly ? tr("View") : QString());
    others_->setToolButtonStyle(menuOnly ? Qt::ToolButtonTextBesideIcon : Qt::ToolButtonIconOnly);
    choice_->setVisible(!menuOnly);
    const QString title = panelTitle(panels_.alternative());
    choice_->option(kOtherOption).setText(title);
    choice_->option(kOtherOption).setAccessibleName(tr("Main view: %1").arg(title));
    // The curves have a card of their own, so they are left to the menu.
    choice_->option(kOtherOption)
        .setVisible(place == PanelPlace::Curves || panels_.alternative().place != PanelPlace::Curves);
    choice_->option(kAnswerOption).setVisible(hasAnswer);
    choice_->option(kAnswerOption).setText(compact_ || panels_.explains() ? tr("Answer") : tr("Chart"));
    choice_->option(kAnswerOption)
        .setAccessibleName(tr("Main view: %1").arg(choice_->option(kAnswerOption).text()));
    if (place == PanelPlace::Answer) return choice_->setCurrent(kAnswerOption);
    if (place != PanelPlace::Picture) return choice_->setCurrent(kOtherOption);
    choice_->setCurrent(picture.map() ? kMapOption : kNetworkOption);
}

void ViewSwitch::fillMenu() {
    QMenu& menu = *others_->menu();
    menu.clear();
    const auto add = [&](const QString& title, const QString& name, bool isShown) {
        QAction* entry = menu.addAction(title, this, [this, name] { panels_.feature(name); });
        entry->setCheckable(true);
        entry->setChecked(isShown);
    };
    const TopologyView& picture = panels_.get<TopologyView>();
    for (const Panel* panel : panels_.featurable()) {
        const bool isFeatured = panel == &panels_.featured();
        if (panel->place != PanelPlace::Picture) {
            add(panelTitle(*panel), QLatin1String(panel->name), isFeatured);
            continue;
        }
        add(panelTitle(*panel), QStringLiteral("network"), isFeatured && !picture.map());
        if (picture.offersMap()) add(tr("Map"), QStringLiteral("map"), isFeatured && picture.map());
    }
}

}  // namespace rondo::ui
