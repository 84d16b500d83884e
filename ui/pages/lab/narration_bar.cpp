#include "ui/pages/lab/narration_bar.h"

#include <QApplication>
#include <QGridLayout>
#include <QKeyEvent>
#include <QLineEdit>
#include <algorithm>

#include "ui/kit/chart_text.h"
#include "ui/kit/outcome_words.h"
#include "ui/kit/widgets.h"
#include "ui/pages/lab/lab_page.h"
#include "ui/pages/lab/panel_tabs.h"
#include "ui/views/timeline/scrubber.h"
#include "ui/views/timeline/timeline_view.h"
#include "ui/views/topology/topology_view.h"

namespace rondo::ui {

NarrationBar::NarrationBar(const RunStore& store, Focus& focus, PanelTabs& panels, LabPage& lab)
    : store_(store),
      focus_(focus),
      panels_(panels),
      lab_(lab),
      sentence_(styledLabel({}, TextStyle::Heading, this)),
      place_(styledLabel({}, TextStyle::Caption, this)) {
    sentence_->setObjectName(QStringLiteral("narration"));
    sentence_->setWordWrap(true);
    sentence_->setAlignment(Qt::AlignCenter);
    auto* scrubber = new Scrubber(store, focus, this);
    scrubber->setCompact(true);
    scrubber->setStepper([this](bool forwards) { step(forwards); });
    auto* grid = new QGridLayout(this);
    grid->setSpacing(0);
    grid->addWidget(sentence_, 0, 0, 1, 2);
    grid->addWidget(place_, 1, 0);
    grid->addWidget(scrubber, 1, 1);
    for (const int column : {0, 1}) grid->setColumnStretch(column, 1);

    for (const Qt::Key key : {Qt::Key_PageDown, Qt::Key_PageUp})
        connect(windowAction(*this, {}, {key}), &QAction::triggered, this,
                [this, key] { step(key == Qt::Key_PageDown); });
    connect(&lab, &LabPage::presentingChanged, this, &NarrationBar::onPresenting);
    connect(&panels.get<TopologyView>(), &TopologyView::layoutChanged, this, &NarrationBar::refresh);
    connect(&focus, &Focus::instantChanged, this, &NarrationBar::refresh);
    connect(&store, &RunStore::changed, this, [this](const RunStore::Changes& changes) {
        if (changes.reset) show({});
        refresh();
    });
}

void NarrationBar::themeChanged() {
    layout()->setContentsMargins(theme().space(3), theme().space(1), theme().space(2), 0);
    sentence_->setFixedHeight(2 * QFontMetrics(fontOf(theme(), TextStyle::Heading)).lineSpacing() +
                              theme().space(1));
}

void NarrationBar::hideEvent(QHideEvent* event) {
    if (!event->spontaneous() && !lab_.isPresenting()) show({});
}

void NarrationBar::onPresenting(bool on) {
    on ? qApp->installEventFilter(this) : qApp->removeEventFilter(this);
    isTabbing_ = false;
    show({});
}

std::optional<bool> NarrationBar::stepsForwards(const QKeyEvent& key, const QWidget& receiver) const {
    const bool keepsKeys = isTabbing_ || qobject_cast<const QLineEdit*>(&receiver);
    if (keepsKeys || (key.modifiers() & ~Qt::KeypadModifier) != Qt::NoModifier) return std::nullopt;
    if (key.key() == Qt::Key_Right || key.key() == Qt::Key_Down || key.key() == Qt::Key_Space) return true;
    if (key.key() == Qt::Key_Left || key.key() == Qt::Key_Up) return false;
    return std::nullopt;
}

/// In a presentation, a control that was clicked does not keep these keys for itself.
bool NarrationBar::eventFilter(QObject* watched, QEvent* event) {
    if (event->type() == QEvent::MouseButtonPress) isTabbing_ = false;
    const bool asks = event->type() == QEvent::ShortcutOverride;
    const auto* receiver = qobject_cast<const QWidget*>(watched);
    if ((!asks && event->type() != QEvent::KeyPress) || !receiver || receiver->window() != window())
        return false;
    const auto& key = *static_cast<QKeyEvent*>(event);
    isTabbing_ |= key.key() == Qt::Key_Tab || key.key() == Qt::Key_Backtab;
    const auto forwards = stepsForwards(key, *receiver);
    if (!forwards) return false;
    // Until there is a finished run to step through, Space starts and pauses one.
    const bool hasEnded = panels_.get<TopologyView>().showsRun() && store_.over();
    const bool runs = key.key() == Qt::Key_Space && !hasEnded;
    event->setAccepted(!runs);
    if (!asks && !runs) step(*forwards);
    return true;
}

std::optional<double> NarrationBar::heldSeconds() const {
    const auto playhead = focus_.playhead();
    return playhead && playhead->mode == Playhead::Mode::Held ? std::optional(playhead->seconds)
                                                              : std::nullopt;
}

/// The step at a held playhead, or else the one that shows the algorithm best.
void NarrationBar::findStops() {
    stops_.clear();
    const StepPoint* step = panels_.get<TopologyView>().showsRun() ? stepToNarrate(store_) : nullptr;
    if (const auto held = heldSeconds(); step && held && !shown_)
        step = &store_.steps()[stepIndexAt(store_.steps(), *held).value_or(0)];
    shown_.reset();
    if (step) {
        stops_ = narrationOf(store_, *step);
        stepName_ = stepTitle(store_.spec(), step->step);
        window_ = narratedWindow(store_, *step, stops_);
    }
}

void NarrationBar::step(bool forwards) {
    std::ptrdiff_t next = static_cast<std::ptrdiff_t>(shown_.value_or(0)) + (forwards ? 1 : -1);
    if (!shown_) {
        findStops();
        const double from = heldSeconds().value_or(-1);
        next = std::ranges::count_if(stops_, [&](const NarratedStop& stop) { return stop.seconds <= from; });
        if (!forwards) --next;
    }
    if (stops_.empty() && !store_.steps().empty() && !serves(store_.spec()))
        return sentence_->setText(tr("The events of this step are no longer in memory."));
    if (next >= 0 && !stops_.empty())
        return show(static_cast<std::size_t>(std::min(next, std::ssize(stops_) - 1)));
    show({});
    focus_.setPlayhead({});
}

QString NarrationBar::pictureOfStops() const {
    // A network that the user has enlarged stays, also for a pipeline.
    const bool staysOnNetwork = !lab_.isPresenting() && picture_ == u"topology";
    const bool isOnTimeline =
        !staysOnNetwork && isNarratedOnTimeline(store_.spec(), picture_.value_or(QString()));
    return isOnTimeline ? QStringLiteral("timeline") : QString();
}

void NarrationBar::show(std::optional<std::size_t> stop) {
    shown_.reset();  // so that moving the playhead does not end the narration
    const NarratedStop* next = stop ? &stops_[*stop] : nullptr;
    if (next && !picture_) picture_ = QLatin1String(panels_.featured().name);
    lab_.setNarrating(next != nullptr);
    if (next) {
        panels_.feature(pictureOfStops());
        focus_.setCursor({});
        focus_.setPlayhead(Playhead{next->seconds, Playhead::Mode::Held});
    } else if (picture_) {
        panels_.feature(*std::exchange(picture_, std::nullopt));
    }
    panels_.get<TimelineView>().narrate(next ? std::optional(window_) : std::nullopt,
                                        next && next->marksBubble);
    shown_ = stop;
    refresh();
}

void NarrationBar::refresh() {
    if (!isVisible()) return;
    const bool showsRun = panels_.get<TopologyView>().showsRun();
    if (shown_ && (!showsRun || heldSeconds() != stops_[*shown_].seconds))
        shown_.reset();  // the user has moved on
    QString text = tr("Press Page Down to step through the algorithm");
    if (store_.steps().empty()) text = tr("No step has been completed");
    if (serves(store_.spec())) text = tr("Drag the playhead to follow the requests");
    if (!showsRun) text = tr("Press Space to start the run");
    if (!showsRun && QLatin1String(panels_.featured().name) == u"curious") text.clear();  // it needs no run
    const bool narrates = shown_.has_value();
    if (narrates) text = stops_[*shown_].text;
    restyle(*sentence_, "muted", !narrates);
    const bool fits =
        wrappedHeight(text, fontOf(theme(), TextStyle::Heading), sentence_->width()) <= sentence_->height();
    restyle(*sentence_, "textStyle", fits ? "heading" : "title");
    sentence_->setText(text);
    place_->setText(narrates ? tr("%1 · %2 / %3").arg(stepName_).arg(*shown_ + 1).arg(stops_.size())
                             : tr("Esc returns to the Lab"));
}

}  // namespace rondo::ui
