#include "ui/pages/lab/narration_bar.h"

#include <QGridLayout>
#include <algorithm>

#include "ui/kit/outcome_words.h"
#include "ui/kit/widgets.h"
#include "ui/pages/lab/panel_tabs.h"
#include "ui/views/timeline/scrubber.h"
#include "ui/views/topology/topology_view.h"

namespace rondo::ui {

NarrationBar::NarrationBar(const RunStore& store, Focus& focus, PanelTabs& panels)
    : store_(store),
      focus_(focus),
      panels_(panels),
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
    connect(&panels.get<TopologyView>(), &TopologyView::layoutChanged, this, &NarrationBar::refresh);
    connect(&focus, &Focus::instantChanged, this, &NarrationBar::refresh);
    connect(&store, &RunStore::changed, this, [this](const RunStore::Changes& changes) {
        if (changes.reset) stops_.clear();
        if (changes.reset) restorePicture();
        refresh();
    });
}

void NarrationBar::themeChanged() {
    layout()->setContentsMargins(theme().space(3), theme().space(1), theme().space(2), 0);
    sentence_->setFixedHeight(2 * QFontMetrics(fontOf(theme(), TextStyle::Heading)).lineSpacing() +
                              theme().space(1));
}

std::optional<double> NarrationBar::heldSeconds() const {
    const auto playhead = focus_.playhead();
    return playhead && playhead->mode == Playhead::Mode::Held ? std::optional(playhead->seconds)
                                                              : std::nullopt;
}

void NarrationBar::restorePicture() {
    if (const QString picture = std::exchange(picture_, {}); isVisible() && !picture.isEmpty())
        panels_.feature(picture);
}

void NarrationBar::step(bool forwards) {
    if (!panels_.get<TopologyView>().showsRun()) return;
    const std::optional<double> held = heldSeconds();
    double from = held.value_or(-1);
    if (stops_.empty() || from < stops_.front().seconds || from > stops_.back().seconds) {
        const StepPoint* step = stepToNarrate(store_);
        if (!step) return;
        if (held) step = &store_.steps()[stepIndexAt(store_.steps(), *held).value_or(0)];
        stops_ = narrationOf(store_, *step);
        stepName_ = stepTitle(store_.spec(), step->step);
        from = -1;
    }
    if (stops_.empty()) return sentence_->setText(tr("The events of this step are no longer in memory."));
    focus_.setCursor({});
    if (!forwards && from <= stops_.front().seconds) {
        restorePicture();
        return focus_.setPlayhead({});
    }
    if (panels_.featured().place != PanelPlace::Picture) {
        picture_ = QLatin1String(panels_.featured().name);
        panels_.feature({});
    }
    const auto next = forwards ? std::ranges::upper_bound(stops_, from, {}, &NarratedStop::seconds)
                               : std::ranges::lower_bound(stops_, from, {}, &NarratedStop::seconds) - 1;
    if (next != stops_.end()) focus_.setPlayhead(Playhead{next->seconds, Playhead::Mode::Held});
}

void NarrationBar::refresh() {
    if (!isVisible()) return;
    const auto stop = std::ranges::find(stops_, heldSeconds().value_or(-1), &NarratedStop::seconds);
    const bool showsRun = panels_.get<TopologyView>().showsRun(), isAtStop = showsRun && stop != stops_.end();
    restyle(*sentence_, "muted", !isAtStop);
    sentence_->setText(isAtStop                 ? stop->text
                       : !showsRun              ? tr("Press Space to start the run")
                       : serves(store_.spec())  ? tr("Drag the playhead to follow the requests")
                       : store_.steps().empty() ? tr("No step has been completed")
                                                : tr("Press Page Down to step through the algorithm"));
    place_->setText(isAtStop
                        ? tr("%1 · %2 / %3").arg(stepName_).arg(stop - stops_.begin() + 1).arg(stops_.size())
                        : tr("Esc returns to the Lab"));
}

}  // namespace rondo::ui
