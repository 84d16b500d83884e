#include "ui/views/charts/why_view.h"

#include <QHelpEvent>
#include <QMouseEvent>
#include <QToolTip>
#include <algorithm>

#include "engine/results/bottleneck.h"
#include "ui/kit/controls.h"
#include "ui/kit/number_text.h"
#include "ui/kit/phases.h"
#include "ui/kit/rank_words.h"
#include "ui/run/store/run_forks.h"
#include "ui/run/store/store_path.h"
#include "ui/views/charts/time_split_bar.h"
#include "ui/views/timeline/shown_ranks.h"
#include "ui/views/timeline/time_window.h"

namespace rondo::ui {

WhyView::WhyView(const RunStore& store, Focus& focus, QWidget* parent)
    : Themed(parent),
      store_(store),
      focus_(focus),
      verdicts_(VerdictFeed::shared(store, focus)),
      sums_(store) {
    setAttribute(Qt::WA_OpaquePaintEvent);
    setAccessibleName(tr("Time split by rank and critical path"));
    connect(&store_, &RunStore::changed, this, [this](const RunStore::Changes& changes) {
        if (changes.reset) {
            step_ = -1;
            sums_.reset();
        }
        if (changes.reset || changes.state || changes.has<StepCompleted, ServingMeasured>()) update();
    });
    connect(verdicts_.get(), &VerdictFeed::changed, this, [this] { update(); });
    connect(&focus_, &Focus::selectionChanged, this, [this] { update(); });
}

const StepPoint* WhyView::shownStep() const {
    const std::span<const StepPoint> steps = ownSteps(store_);
    if (steps.empty() || serves(store_.spec())) return nullptr;
    return focus_.cursor() ? &steps[*stepIndexAt(steps, *focus_.cursor())] : &steps.back();
}

void WhyView::trace() {
    const StepPoint* step = shownStep();
    if (!step) {
        step_ = -1;
        path_.clear();
        blame_.clear();
    } else if (step->step != step_) {
        traceStep(*step);
    }
    words_ = QString::fromStdString(verdicts_->verdict().bottleneck.text());
    setAccessibleDescription(words_);
}

void WhyView::measureSplits() {
    const StepPoint* step = focus_.cursor() ? shownStep() : nullptr;
    const TimeWindow interval =
        step ? TimeWindow{step->begin, step->seconds} : TimeWindow{forkSeconds(store_), store_.duration()};
    const std::vector<int> ranks = step ? ranksActiveIn(store_, interval) : ranksWithSpans(store_);
    ranks_ = step ? ranks.size() : std::max(ranks.size(), static_cast<std::size_t>(store_.clients().count()));
    const auto rows =
        static_cast<std::size_t>(std::max(1.0, splitsArea().height() / (theme().fontPixels + 2)));
    // The report also covers events that were dropped or forgotten. But it counts the rounds in which a
    // client was not sampled as waiting, which would hide how the clients differ.
    const bool reported = !step && store_.result() && !RankNames::of(store_).clients && !isBranch(store_);
    splits_.clear();
    for (const int rank : sampleOfRanks(
             ranks, notableRanks(store_, focus_.rank(), verdicts_->verdict().bottleneck.rank), rows)) {
        const auto index = static_cast<std::size_t>(rank);
        splits_.push_back({rank, reported && index < store_.result()->timeSplit.size()
                                     ? store_.result()->timeSplit[index]
                                     : sums_.splitOf(rank, nsOf(interval.begin), nsOf(interval.end))});
    }
}

void WhyView::traceStep(const StepPoint& step) {
    step_ = step.step;
    path_ = criticalPathIn(store_, nsOf(step.begin), nsOf(step.seconds));
    blame_ = blameIn(path_);
}

QString WhyView::nameOf(Rank rank, Rank peer) const {
    const RankNames names = RankNames::of(store_);
    const QString one = rankName(rank.value, names);
    return peer.value == kNone ? one : tr("%1 → %2").arg(one, rankWord(peer.value, names));
}

void WhyView::mousePressEvent(QMouseEvent* event) {
    if (const RankSplit* split = splitAt(event->position())) return focus_.selectRank(split->rank);
    const PathPart* part = partAt(event->position());
    if (!part) return;
    if (part->peer.value == kNone)
        focus_.selectRank(part->rank.value);
    else
        focus_.selectLink(LinkId{part->rank.value, part->peer.value});
}

bool WhyView::event(QEvent* event) {
    if (event->type() != QEvent::ToolTip) return QWidget::event(event);
    const auto* help = static_cast<QHelpEvent*>(event);
    const PathPart* part = partAt(help->pos());
    QString words;
    if (const RankSplit* row = splitAt(help->pos())) {
        words = tr("%1: %2").arg(rankName(row->rank, RankNames::of(store_)), timeSplitText(row->split));
    } else if (part) {
        words = nameOf(part->rank, part->peer) + tr(": ") + durationText(secondsOf(part->lasts()));
        if (part->kind == PathPart::Kind::Computes)
            words += QStringLiteral(", ") + phaseName(part->phase, false);
    }
    QToolTip::showText(help->globalPos(), plainTip(words), this);
    return true;
}

Sheet WhyView::sheet() const {
    Sheet sheet{{QStringLiteral("begin"), QStringLiteral("seconds"), QStringLiteral("rank"),
                 QStringLiteral("peer"), QStringLiteral("phase")},
                {}};
    for (const PathPart& part : path_)
        sheet.rows.push_back(
            {cellOf(secondsOf(part.begin)), cellOf(secondsOf(part.lasts())), cellOf(part.rank.value),
             part.peer.value == kNone ? QString() : cellOf(part.peer.value),
             part.kind == PathPart::Kind::Computes ? phaseName(part.phase, false) : QString()});
    return sheet;
}

}  // namespace rondo::ui
