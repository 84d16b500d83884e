#include "ui/pages/top_bar.h"

#include <QAction>
#include <QHBoxLayout>
#include <QLineEdit>
#include <QTabBar>
#include <QToolButton>
#include <algorithm>
#include <array>

#include "ui/kit/controls.h"
#include "ui/kit/widgets.h"
#include "ui/pages/run_name.h"
#include "ui/pages/speed_button.h"
#include "ui/views/panels/fitting_label.h"

namespace rondo::ui {

namespace {

constexpr std::array kTabOrder{Place::Home, Place::Lab,     Place::Course, Place::Class,
                               Place::Runs, Place::Planner, Place::Cluster};

}  // namespace

QString TopBar::nameOf(Place place) {
    const QStringList names{tr("Home"), tr("Course"),   tr("Lab"), tr("Planner"),
                            tr("Jobs"), tr("Machines"), tr("Runs")};
    return names.at(static_cast<int>(place));
}

int TopBar::tabOf(Place place) {
    return static_cast<int>(std::ranges::find(kTabOrder, place) - kTabOrder.begin());
}

QToolButton* transportButton(QAction* action) {
    auto* button = new QToolButton;
    button->setDefaultAction(action);
    button->setFocusPolicy(Qt::StrongFocus);
    button->setAccessibleName(action->text());
    return button;
}

QPushButton* primaryButtonFor(QAction* action) {
    QPushButton* button = styledButton({}, ButtonStyle::Primary);
    QObject::connect(button, &QPushButton::clicked, action, &QAction::trigger);
    const auto follow = [button, action] {
        button->setText(action->text());
        button->setEnabled(action->isEnabled());
        button->setToolTip(action->toolTip());
        button->setAccessibleName(action->text());
    };
    QObject::connect(action, &QAction::changed, button, follow);
    follow();
    return button;
}

void layOutTransport(QWidget& parent, RunName* name, FittingLabel* status, QPushButton* mainButton,
                     std::initializer_list<QToolButton*> otherButtons) {
    status->setProperty("textStyle", "caption");
    status->setAlignment(Qt::AlignRight | Qt::AlignVCenter);
    status->setIndent(4);  // the last letter can overhang, and the style sheet resets margins
    auto* row = new QHBoxLayout(&parent);
    row->setContentsMargins(0, 0, 0, 0);
    row->setSpacing(6);
    row->addWidget(name, 3, Qt::AlignVCenter);
    row->addWidget(status, 2);
    row->addWidget(mainButton);
    for (QToolButton* button : otherButtons) {
        button->setProperty("framed", true);
        row->addWidget(button);
    }
}

TopBar::TopBar(const Actions& actions, QWidget* parent)
    : Themed(parent),
      actions_(actions),
      logo_(new QLabel(this)),
      wordmark_(styledLabel(QStringLiteral("Rondo"), TextStyle::Heading, this)),
      places_(new QTabBar(this)),
      search_(new QLineEdit(this)),
      searchIcon_(search_->addAction(QIcon(), QLineEdit::LeadingPosition)) {
    setObjectName(QStringLiteral("topBar"));
    places_->setObjectName(QStringLiteral("placeTabs"));
    places_->setAccessibleName(tr("Places"));
    places_->setExpanding(false);
    places_->setUsesScrollButtons(false);
    for (const Place place : kTabOrder) places_->addTab(nameOf(place));
    connect(places_, &QTabBar::currentChanged, this,
            [this](int index) { Q_EMIT placeChosen(kTabOrder.at(static_cast<std::size_t>(index))); });
    search_->setObjectName(QStringLiteral("search"));
    search_->setPlaceholderText(tr("Search: FedAvg, 1F1B, straggler"));
    search_->setAccessibleName(tr("Search examples, lessons and the glossary"));
    searchIcon_->setText(tr("Search"));
    controls_ = makeRunControls();

    auto* row = new QHBoxLayout(this);
    row->setContentsMargins(14, 0, 8, 0);
    row->setSpacing(8);
    row->addWidget(logo_);
    row->addWidget(wordmark_);
    row->addWidget(places_, 0, Qt::AlignBottom);
    row->addStretch();
    row->addWidget(controls_, 1);
    row->addWidget(search_);
    setPlace(Place::Lab);
}

QWidget* TopBar::makeRunControls() {
    name_ = new RunName;
    status_ = new FittingLabel;
    status_->setObjectName(QStringLiteral("runStatus"));
    run_ = primaryButtonFor(actions_.run);
    run_->setObjectName(QStringLiteral("runButton"));
    step_ = transportButton(actions_.step);
    stop_ = transportButton(actions_.stop);
    speed_ = new SpeedButton;

    auto* controls = new QWidget(this);
    layOutTransport(*controls, name_, status_, run_, {step_, stop_, speed_});
    // They appear left of Run, which therefore stays under the mouse.
    auto* row = static_cast<QHBoxLayout*>(controls->layout());
    for (QToolButton* button : {step_, stop_}) row->insertWidget(row->indexOf(run_), button);
    const auto followRun = [this] {
        for (QToolButton* button : {step_, stop_}) button->setVisible(actions_.stop->isEnabled());
    };
    connect(actions_.stop, &QAction::enabledChanged, this, followRun);
    followRun();
    return controls;
}

void TopBar::themeChanged() {
    setFixedHeight(theme().space(theme().sparse ? 9 : 11));
    logo_->setPixmap(QIcon(QStringLiteral(":/icons/rondo.svg")).pixmap(theme().space(6)));
    searchIcon_->setIcon(icon(QStringLiteral("search"), theme().mutedText));
    search_->setFixedSize(theme().space(80), theme().space(theme().sparse ? 7 : 8));
    actions_.step->setIcon(icon(QStringLiteral("step"), theme().text));
    actions_.stop->setIcon(icon(QStringLiteral("stop"), theme().text));
    actions_.reset->setIcon(icon(QStringLiteral("reset"), theme().text));
    actions_.replay->setIcon(icon(QStringLiteral("replay"), theme().text));
    for (QAbstractButton* button : std::initializer_list<QAbstractButton*>{run_, step_, stop_, speed_}) {
        button->setFixedHeight(search_->maximumHeight());
        button->setIconSize(QSize(theme().space(4), theme().space(4)));
    }
    run_->setFixedWidth(theme().space(24));  // the same for Run, Pause and Resume
    fitToWidth();
}

/// In a narrow bar, the run's name and status keep their room.
void TopBar::fitToWidth() {
    const bool wide = width() >= theme().space(320);
    wordmark_->setVisible(wide);
    restyle(*places_, "narrow", !wide);
    places_->setIconSize(places_->iconSize());  // makes QTabBar lay out its tabs again
    static_cast<QHBoxLayout*>(controls_->layout())->setStretchFactor(name_, wide ? 3 : 4);
    for (QToolButton* button : {step_, stop_}) {
        button->setToolButtonStyle(wide ? Qt::ToolButtonTextOnly : Qt::ToolButtonIconOnly);
        button->setFixedWidth(theme().space(wide ? 14 : 8));
    }
}

void TopBar::resizeEvent(QResizeEvent*) {
    fitToWidth();
}

void TopBar::setLessonHeader(QWidget* header) {
    static_cast<QHBoxLayout*>(layout())->addWidget(lesson_ = header, 1);
    header->hide();
}

void TopBar::setControls(Place place, QWidget* controls) {
    static_cast<QHBoxLayout*>(layout())->addWidget(ownControls_[place] = controls, 1);
    controls->hide();
}

void TopBar::setPlace(Place place, bool lesson) {
    const QSignalBlocker quiet(places_);
    // These two have a tab only while they are open.
    for (const Place other : {Place::Planner, Place::Cluster})
        places_->setTabVisible(tabOf(other), other == place);
    places_->updateGeometry();  // QTabBar does not ask for the room of a tab that appears
    places_->setCurrentIndex(tabOf(place));
    search_->setVisible(place == Place::Home || (place == Place::Course && !lesson));
    if (lesson_) lesson_->setVisible(lesson);
    for (const auto& [owner, controls] : ownControls_) controls->setVisible(place == owner);
    controls_->setVisible(showsRun(place));
}

void TopBar::setStatus(const QStringList& wordings) {
    status_->setWordings(wordings);
}

QString TopBar::status() const {
    return status_->fullText();
}

}  // namespace rondo::ui
