#include "ui/views/memory/memory_view.h"

#include <QHelpEvent>
#include <QKeyEvent>
#include <QMouseEvent>
#include <QToolTip>
#include <algorithm>
#include <utility>

#include "engine/settings/validate.h"
#include "ui/kit/controls.h"
#include "ui/kit/number_text.h"
#include "ui/kit/rank_words.h"
#include "ui/tr.h"
#include "ui/views/curves/kept_runs.h"
#include "ui/views/memory/memory_verdict.h"

namespace rondo::ui {

namespace {

/// What the rank is doing at a moment, and what it holds for that.
QString memoryMomentTip(const MemoryCurve& curve, double seconds, const ResolvedRun& run) {
    const MemoryPass& pass = curve.segmentAt(seconds).pass;
    const MemoryLevel level = curve.levelAt(seconds);
    QStringList lines{memoryPassText(pass, run)};
    const auto add = [&lines](const QString& name, std::int64_t bytes) {
        if (bytes > 0) lines << tr("%1: %2").arg(name, bytesText(static_cast<double>(bytes)));
    };
    if (pass.gatheredBytes > 0)
        add(tr("Gathered parameters of %1").arg(layersText(run.model(), pass.gatheredLayers)),
            pass.gatheredBytes);
    add(tr("Unsharded gradients of %1")
            .arg(layersText(run.model(), {pass.unshardedLayer, pass.unshardedLayer + 1})),
        pass.unshardedGradients);
    add(memoryName(MemoryKind::Activations), level[MemoryKind::Activations]);
    add(tr("Total"), level.total());
    return lines.join(u'\n');
}

}  // namespace

MemoryView::MemoryView(const RunStore& store, Focus& focus, QWidget* parent)
    : Themed(parent), store_(store), focus_(focus), shown_(store), verdict_(new MemoryVerdict(this)) {
    setAccessibleName(tr("Memory of each rank, and over one step"));
    setFocusPolicy(Qt::StrongFocus);
    verdict_->hide();
    connect(verdict_, &MemoryVerdict::remedyChosen, this, [this](const RunSpec& spec) {
        if (!predictor_.pending()) Q_EMIT remedyChosen(spec);  // otherwise it would undo the latest edit
    });
    connect(verdict_, &MemoryVerdict::remediesChanged, this, [this] { invalidate(Stale::Layout); });
    connect(&shown_, &ShownRun::changed, this, &MemoryView::onShownChanged);
    connect(&store_, &RunStore::changed, this, [this](const RunStore::Changes& changes) {
        if (changes.reset || changes.state)
            invalidate(Stale::Ledger);
        else if (changes.has<StepCompleted>())
            invalidate(Stale::Curve);
    });
    connect(&focus_, &Focus::selectionChanged, this, [this] { invalidate(Stale::Curve); });
    connect(&focus_, &Focus::cursorChanged, this, &MemoryView::onCursorMoved);
}

void MemoryView::setKept(const KeptRuns& kept) {
    kept_ = &kept;
    connect(&kept, &KeptRuns::changed, this, [this] { invalidate(Stale::Layout); });
}

bool MemoryView::asksForAttention(const ResolvedRun& run) {
    if (traitsOf(run.spec()).sharding) return true;
    return hasCapacity(run.spec()) && !std::ranges::all_of(MemoryLedger(run).ranks(), &RankMemory::fits);
}

void MemoryView::themeChanged() {
    invalidate(Stale::Layout);
}

void MemoryView::mirror(const MemoryView& shown) {
    exported_ = true;
    ownRank_ = shown.ownRank_;
    ownCursor_ = shown.ownCursor_;
    shown_.mirror(shown.shown_);
    invalidate(Stale::Ledger);
}

QSize MemoryView::pictureSize() const {
    return {40 * theme().fontPixels, 32 * theme().fontPixels};
}

Sheet MemoryView::sheet() {
    predictor_.finish();
    if (stale_ == Stale::Ledger) readLedger();
    Sheet sheet{{"rank", "parameters", "gradients", "optimizer", "activations", "buffers", "peak", "capacity",
                 "resident"},
                {}};
    sheet.rows.reserve(ranks_.size());
    for (const RankMemory& m : ranks_)
        sheet.rows.push_back({cellOf(sheet.rows.size()), cellOf(m.parameters), cellOf(m.gradients),
                              cellOf(m.optimizer), cellOf(m.activations), cellOf(m.buffers), cellOf(m.peak),
                              cellOf(m.capacity), cellOf(m.resident)});
    return sheet;
}

void MemoryView::onShownChanged() {
    if (shown_.showsPreview() && !exported_)
        predictor_.start(*shown_.preview(), [this](const auto&) { invalidate(Stale::Curve); });
    else
        predictor_.cancel();
    invalidate(Stale::Ledger);
}

void MemoryView::invalidate(Stale stale) {
    stale_ = std::max(stale_, stale);
    if (!isVisible() || predictor_.pending()) return;
    const Stale was = std::exchange(stale_, Stale::Nothing);
    if (was >= Stale::Ledger) readLedger();
    if (was >= Stale::Curve) readCurve();
    if (was >= Stale::Layout) layOut();
    update();
}

void MemoryView::readLedger() {
    const bool showsRun = store_.hasRun() && !shown_.showsPreview();
    ledger_.reset();
    curve_.reset();
    ranks_.clear();
    if (!showsRun && !shown_.preview()) return;
    const ResolvedRun& run = showsRun ? store_.resolved() : *shown_.preview();
    if (!validate(run).empty()) return;  // the data files of a recording may be gone
    ranks_ = ledger_.emplace(run).ranks();
    // A run knows more than its settings: the sizes of unequal shards, and resident memory.
    const auto& reported =
        store_.result() && store_.result()->memory ? store_.result()->memory : store_.prediction().memory;
    if (showsRun && reported && reported->perRank.size() == ranks_.size()) ranks_ = reported->perRank;
    kinds_.assign(kMemoryKinds.begin(), kMemoryKinds.end());
    std::erase_if(kinds_, [this](MemoryKind kind) {
        return std::ranges::all_of(ranks_, [kind](const RankMemory& rank) {
            return (kind == MemoryKind::Buffers ? rank.buffers : peakLevel(rank)[kind]) == 0;
        });
    });
}

void MemoryView::readCurve() {
    if (!ledger_) return;
    std::optional<StepCurve> recorded;
    // The ledger has the original shards, so it does not describe a step after ZeRO has resharded.
    const bool resharded =
        store_.hasRun() && traitsOf(store_.spec()).sharding &&
        store_.places().workersAt(focus_.cursor().value_or(store_.duration())) != store_.spec().workers;
    if (store_.hasRun() && !shown_.showsPreview() && !resharded)
        recorded = recordedCurve(*ledger_, store_, selectedRank(), focus_.cursor());
    curve_ = recorded ? *std::move(recorded) : predictedCurve(*ledger_, selectedRank());
}

void MemoryView::onCursorMoved() {
    const std::optional<double> cursor = focus_.cursor();
    const bool sameCurve =
        curve_ && cursor &&
        (curve_->curve.isSchematic() || (*cursor >= curve_->curve.begin() && *cursor < curve_->curve.end()));
    invalidate(sameCurve ? Stale::Nothing : Stale::Curve);
}

Rank MemoryView::selectedRank() const {
    const bool clients = traitsOf(ledger_->run().spec()).hasClients();
    const Rank chosen = clients ? ownRank_.value_or(Rank{0}) : Rank{focus_.rank().value_or(kNone)};
    return chosen.value >= 0 && chosen.index() < ranks_.size() ? chosen : fullestRank(ranks_);
}

std::optional<std::size_t> MemoryView::selectedRow() const {
    if (!ledger_) return std::nullopt;
    const int rank = selectedRank().value;
    for (std::size_t row = 0; row < bars_.rows().size(); ++row)
        if (std::ranges::binary_search(bars_.rows()[row].ranks, rank)) return row;
    return std::nullopt;
}

MemoryView::Reading MemoryView::readingNow() const {
    const MemoryCurve& curve = chart_->curve();
    const std::optional<double> cursor = curve.isSchematic() ? ownCursor_ : focus_.cursor();
    if (cursor && *cursor >= curve.begin() && *cursor <= curve.end())
        return {*cursor, curve.segmentAt(*cursor).pass, curve.levelAt(*cursor)};
    const MemoryCurve::Peak peak = curve.peak();
    return {peak.seconds, curve.segments()[peak.segment].pass, peak.level, true};
}

void MemoryView::select(std::size_t row) {
    const Rank rank = bars_.rows()[row].fullest;
    if (!traitsOf(ledger_->run().spec()).hasClients()) return focus_.selectRank(rank.value);
    ownRank_ = rank;
    invalidate(Stale::Curve);
}

void MemoryView::moveCursor(double seconds) {
    const MemoryCurve& curve = chart_->curve();
    seconds = std::clamp(seconds, curve.begin(), curve.end() - 1e-4 * (curve.end() - curve.begin()));
    if (!curve.isSchematic()) return focus_.setCursor(seconds);
    ownCursor_ = seconds;
    update();
}

/// Goes to the middle of the next pass that takes time.
void MemoryView::stepCursor(int direction) {
    const auto& segments = chart_->curve().segments();
    auto index = &chart_->curve().segmentAt(readingNow().seconds) - segments.data() + direction;
    for (; index >= 0 && index < std::ssize(segments); index += direction)
        if (const auto& segment = segments[static_cast<std::size_t>(index)]; segment.end > segment.begin)
            return moveCursor((segment.begin + segment.end) / 2);
}

bool MemoryView::event(QEvent* event) {
    if (event->type() == QEvent::Show || event->type() == QEvent::Resize) invalidate(Stale::Layout);
    if (event->type() != QEvent::ToolTip) return QWidget::event(event);
    const auto* help = static_cast<QHelpEvent*>(event);
    QString tip;
    if (const auto index = bars_.rowAt(help->pos())) {
        const MemoryRow& row = bars_.rows()[*index];
        tip = memoryRankName(ledger_->run().spec(), row.fullest) + u'\n' + memoryTip(row.memory);
    } else if (chart_ && chart_->area().contains(help->pos())) {
        tip = memoryMomentTip(chart_->curve(), chart_->frame().xAt(help->pos().x()), ledger_->run());
    }
    QToolTip::showText(help->globalPos(), plainTip(tip), this);
    return true;
}

void MemoryView::mousePressEvent(QMouseEvent* event) {
    if (event->button() != Qt::LeftButton) return event->ignore();
    if (const auto row = bars_.rowAt(event->position())) return select(*row);
    mouseMoveEvent(event);
}

void MemoryView::mouseMoveEvent(QMouseEvent* event) {
    if (chart_ && event->buttons() & Qt::LeftButton && chart_->area().contains(event->position()))
        moveCursor(chart_->frame().xAt(event->position().x()));
}

void MemoryView::keyPressEvent(QKeyEvent* event) {
    const int key = event->modifiers() == Qt::NoModifier ? event->key() : 0;
    const auto row = selectedRow();
    if (chart_ && (key == Qt::Key_Left || key == Qt::Key_Right))
        stepCursor(key == Qt::Key_Left ? -1 : 1);
    else if (row && key == Qt::Key_Up)
        select(*row - std::min<std::size_t>(*row, 1));
    else if (row && key == Qt::Key_Down)
        select(std::min(*row + 1, bars_.rows().size() - 1));
    else
        QWidget::keyPressEvent(event);
}

}  // namespace rondo::ui
