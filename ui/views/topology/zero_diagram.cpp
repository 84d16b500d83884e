#include "ui/views/topology/zero_diagram.h"

#include <algorithm>
#include <utility>

#include "engine/algorithms/shard_names.h"
#include "engine/estimate/memory/memory_ledger.h"
#include "ui/kit/memory_bar.h"
#include "ui/kit/number_text.h"
#include "ui/tr.h"
#include "ui/views/topology/diagram_tips.h"
#include "ui/views/topology/rank_groups.h"
#include "ui/views/topology/shard_bands.h"
#include "ui/views/topology/shard_replay.h"

namespace rondo::ui {

namespace {

class ZeroDiagram final : public Diagram {
  public:
    explicit ZeroDiagram(const DiagramScene& scene)
        : Diagram(scene), names_(*ShardNames::of(scene.resolved())) {
        followWorld();
    }

    void paintStatic(QPainter& painter, LabelPlacer& labels) const override {
        for (const Row& row : rows_) paintRowNames(painter, labels, row);
        if (state_) paintKey(painter, labels, scene_, keyRow_, state_->bands.key(scene_.theme));
    }

    void paintLive(QPainter& painter, LabelPlacer& labels) const override {
        paintLinks(painter, labels, scene_, layout());
        if (state_) state_->replay.update();
        for (const Row& row : rows_)
            for (const DiagramNode& node : row.cards) paintCard(painter, node, row.groups.count > 1);
        paintAlerts(painter, labels, scene_, layout());
        paintMachineCaptions(painter, labels, scene_, layout());
        paintLinkCaptions(painter, labels, scene_, layout());
    }

    QStringList title() const override {
        const int stage = traitsOf(scene_.spec()).sharding->stage;
        const QString brief = tr("ZeRO-%1").arg(stage);
        const QString name = isHybrid()   ? tr("%1, hybrid sharding").arg(brief)
                             : stage == 3 ? tr("%1 (FSDP)").arg(brief)
                                          : brief;
        const QString size =
            isHybrid() ? tr("%1 groups of %2").arg(countText(workers_ / groupSize())).arg(groupSize())
                       : countedText(workers_, tr("1 worker"), tr("%1 workers"));
        return {tr("%1 · %2").arg(name, size), tr("%1 · %2").arg(brief, size), brief};
    }

    QStringList status() const override {
        if (!state_ || layout().nodes.empty()) return {};
        state_->replay.update();
        const ShardActivity::Moment now = state_->replay.momentOf(layout().nodes.front().rank);
        QStringList parts{computationText(now), transferText(now)};
        parts.removeAll(QString());
        if (parts.isEmpty()) return {};
        QString text = parts.join(QStringLiteral(" + "));
        text[0] = text[0].toUpper();
        if (scene_.showsMoment()) return {text, parts.back()};
        const QString note = !scene_.hasRun() ? tr("predicted")

                                              : tr("snapshot");
        return {tr("%1 (%2)").arg(text, note), text, parts.back()};
    }

    QStringList legend() const override {
        if (isHybrid())
            return {tr("Each row holds one copy of the sharded state; each column all-reduces its shard's "
                       "gradients"),
                    tr("Rows share one copy; columns all-reduce their gradients"), tr("One copy per row")};
        if (groupSize() == 1)
            return {tr("Nothing is sharded: every worker holds all the state. Each stripe is a layer"),
                    tr("Nothing is sharded")};
        if (std::ssize(layout().nodes) < workers_)
            return {tr("Each stripe is a layer. A stack of workers shows the shard of its first worker"),
                    tr("Each stripe is a layer")};
        return {tr("Each stripe is a layer, and the filled column is the worker's own shard"),
                tr("Each stripe is a layer")};
    }

    QString tipAt(QPointF point) const override {
        const DiagramNode* node = layout().nodeAt(point);
        const RankMemory* memory = node ? memoryOf(node->rank) : nullptr;
        if (!memory) return {};
        for (const MemoryKind kind : kShardedKinds)
            if (const auto layer =
                    state_->bands.layerAt(state_->bands.bandOf(bandsIn(node->box), kind), point))
                return layerTip(node->rank, kind, *layer);
        return describeNode(scene_, *node) + QLatin1Char('\n') + memoryTip(*memory);
    }

    std::optional<std::vector<TravellingMessage>> messages() const override {
        if (!state_) return std::nullopt;
        state_->replay.update();
        return state_->replay.messages();
    }

  protected:
    DiagramLayout arrange(const QRectF& whole) override {
        followWorld();
        const double unit = scene_.unit();
        QRectF area = whole;
        const bool crowded = isHybrid() && scene_.theme.sparse;
        keyRow_ = crowded ? QRectF() : takeKeyRow(area, scene_);
        if (!scene_.onStage && !crowded)
            area.setTop(area.top() + (isHybrid() ? 1.1 : 1.5) * unit);  // for captions and alerts
        namesLeft_ = area.left();
        area.adjust((isHybrid() ? 6.4 : 5.4) * unit, 0, -0.4 * unit, 0);
        groupRows(area.size() / unit);

        const auto columns = static_cast<double>(rows_.front().cards.size()),
                   rows = static_cast<double>(rows_.size());
        const double pitch = std::min(area.width() / columns, 14 * unit);
        const std::vector<DiagramNode>& cards = rows_.front().cards;
        const bool closesBelow = columns > 2 || cards.front().count + cards.back().count > 2;
        const double gap = std::clamp(0.2 * pitch, unit, 2.4 * unit), below = closesBelow ? 1.2 * unit : 0;
        const double between = 1.6 * unit;
        const QSizeF card(std::max(1.0, std::min((area.width() + gap) / columns, pitch + gap) - gap),
                          std::clamp((area.height() - below + between) / rows - between, 1.0, 17 * unit));
        const QRectF grid = boxAround(area.center(), columns * (card.width() + gap) - gap,
                                      rows * (card.height() + between) - between + below);
        namesLeft_ += grid.left() - area.left();
        DiagramLayout layout;
        QPointF corner = grid.topLeft();
        for (Row& row : rows_) {
            for (DiagramNode& node : row.cards) {
                node.box = QRectF(corner, card).toRect();
                node.round = false;
                corner.rx() += card.width() + gap;
            }
            corner = {grid.left(), corner.y() + card.height() + between};
            layout.nodes.insert(layout.nodes.end(), row.cards.begin(), row.cards.end());
            connectRing(row, layout);
        }
        connectColumns(layout);
        return layout;
    }

  private:
    /// The workers of one shard group, or of the first of several that are drawn as one.
    struct Row {
        DiagramNode groups;
        std::vector<DiagramNode> cards;
    };
    /// What depends on the model and on the number of workers.
    struct State {
        std::vector<RankMemory> memory;
        ShardBands bands;
        ShardReplay replay;
    };

    int groupSize() const { return state_ ? state_->replay.layout().groupSize() : 1; }
    bool isHybrid() const { return groupSize() > 1 && groupSize() < workers_ && workers_ % groupSize() == 0; }
    /// False while a lesson asks the student to predict them.
    bool showsBytes() const { return scene_.hasRun() || scene_.showsPredictions; }
    const RankMemory* memoryOf(int rank) const {
        const auto index = static_cast<std::size_t>(scene_.rankAt(rank));
        return state_ && index < state_->memory.size() ? &state_->memory[index] : nullptr;
    }

    void followWorld() {
        const int workers = scene_.presentWorkers();
        if (workers_ == std::max(1, workers)) return;
        workers_ = std::max(1, workers);
        RunSpec spec = scene_.spec();
        spec.workers = workers_;
        for (WorkerOverride& own : spec.cluster.overrides)
            own.worker = scene_.rankAt(static_cast<int>(own.worker));
        std::erase_if(spec.cluster.overrides,
                      [this](const WorkerOverride& own) { return own.worker < 0 || own.worker >= workers_; });
        try {
            const ResolvedRun run = scene_.resolved().with(spec);
            const ShardLayout shards(run.model(), *traitsOf(spec).sharding, workers_);
            state_.emplace(State{MemoryLedger(run).ranks(), {shards, spec.optimizer}, {scene_, shards}});
        } catch (const BadInput&) {  // the form reports invalid settings, and the cards stay empty
            state_.reset();
        }
    }

    /// `room` is in units.
    void groupRows(QSizeF room) {
        const std::vector<int> ranks = scene_.workerRanks(), outliers = scene_.outliers();
        const auto columnsFor = [&](int count) {
            const int fitting = std::max(2, static_cast<int>(room.width() / 3.6));
            return count <= fitting ? count : std::clamp(static_cast<int>(room.width() / 6.5), 2, 8);
        };
        rows_.clear();
        if (!isHybrid() || std::ssize(ranks) != workers_) {
            rows_.push_back({{}, groupWorkers(scene_, ranks, columnsFor(static_cast<int>(ranks.size())))});
            return;
        }
        std::vector<int> groups, places;
        for (const int rank : outliers) {
            groups.push_back(rank / groupSize());
            places.push_back(rank % groupSize());
        }
        const int maxRows = std::max(2, static_cast<int>(room.height() / 6));
        for (const DiagramNode& range : groupIndices(workers_ / groupSize(), maxRows, groups)) {
            rows_.push_back({range, groupIndices(groupSize(), columnsFor(groupSize()), places)});
            for (DiagramNode& card : rows_.back().cards) card.rank += range.rank * groupSize();
        }
    }

    void connectRing(const Row& row, DiagramLayout& layout) const {
        std::vector<DiagramNode> present = row.cards;
        std::erase_if(present, [&](const DiagramNode& node) { return !scene_.isPresent(node.rank); });
        const auto lastOf = [](const DiagramNode& node) { return node.rank + node.count - 1; };
        const bool isPair = present.size() == 2 && present[0].count + present[1].count == 2;
        for (std::size_t i = 1; i < present.size(); ++i) {
            const QRectF &from = present[i - 1].box, &to = present[i].box;
            layout.links.push_back({{lastOf(present[i - 1]), present[i].rank},
                                    {from.right() + 2, from.center().y()},
                                    {to.left() - 1, to.center().y()},
                                    {},
                                    isPair});
        }
        if (present.size() < 2 || isPair) return;
        const QRectF &first = present.front().box, &last = present.back().box;
        layout.links.push_back({{lastOf(present.back()), present.front().rank},
                                {last.left() + 0.3 * last.width(), last.bottom() + 5},
                                {first.right() - 0.3 * first.width(), first.bottom() + 6},
                                {0, 0.65 * scene_.unit()}});
    }

    void connectColumns(DiagramLayout& layout) const {
        for (std::size_t row = 1; row < rows_.size(); ++row)
            for (std::size_t column = 0; column < rows_[row].cards.size(); ++column) {
                const DiagramNode &upper = rows_[row - 1].cards[column], &lower = rows_[row].cards[column];
                const double x = lower.box.center().x();
                layout.links.push_back({{lower.rank - groupSize(), lower.rank},
                                        {x, upper.box.bottom() + 1},
                                        {x, lower.box.top() - 1},
                                        {},
                                        workers_ == 2 * groupSize()});
            }
    }

    /// A tall card has a line for its memory below the bands; a low one shares the line of its name.
    bool hasFooter(const QRectF& card) const { return card.height() >= 8 * scene_.unit(); }
    QRectF bandsIn(const QRectF& card) const {
        const double unit = scene_.unit(), side = std::min(0.45 * unit, 0.1 * card.width());
        return card.adjusted(side, (hasFooter(card) ? 1.55 : 1.3) * unit, -side,
                             hasFooter(card) ? -1.5 * unit : -side);
    }

    void paintCard(QPainter& painter, const DiagramNode& node, bool standsForGroups) const {
        const Theme& theme = scene_.theme;
        const RankMemory* memory = memoryOf(node.rank);
        const bool overflows = memory && showsBytes() && !memory->fits();
        paintNodeCard(painter, scene_, node.box, node.count > 1 || standsForGroups, overflows);
        const QRectF bands = bandsIn(node.box);
        const QRectF header(QPointF(bands.left() - 2, node.box.top() + 1), bands.topRight() + QPointF(2, -1));
        const QString range = rangeLabel(node);
        const bool sharesLine =
            memory && showsBytes() && !hasFooter(node.box) && header.width() >= 6.5 * scene_.unit();
        QStringList name{node.count > 1 ? tr("Workers %1").arg(range) : scene_.nameOf(node.rank), range};
        // Where the names only just fit, all cards get their number, whatever its width.
        if (sharesLine && header.width() < 8.5 * scene_.unit()) name.removeFirst();
        const QRectF nameBox = sharesLine ? header.adjusted(2, 0, -3.1 * scene_.unit(), 0) : header;
        paintNodeText(painter, scene_, nameBox, name, TextStyle::Title, theme.text,
                      sharesLine ? Qt::AlignLeft | Qt::AlignVCenter : Qt::AlignCenter);
        if (memory) {
            state_->bands.paint(painter, theme, bands, scene_.rankAt(node.rank) % groupSize(),
                                state_->replay.momentOf(node.rank));
            const QString peak = bytesText(static_cast<double>(memory->peak));
            const QColor ink = overflows ? theme.faultText : theme.mutedText;
            if (hasFooter(node.box) && showsBytes())
                paintNodeText(
                    painter, scene_,
                    {bands.bottomLeft() - QPointF(3, 0),
                     node.box.bottomRight() - QPointF(bands.left() - node.box.left() - 3, 1)},
                    {tr("Peak %1").arg(peakText(*memory)), peakText(*memory), tr("Peak %1").arg(peak), peak},
                    TextStyle::Caption, ink);
            else if (sharesLine)
                paintNodeText(painter, scene_, header.adjusted(nameBox.width() + 2, 0, -2, 0), {peak},
                              TextStyle::Caption, ink, Qt::AlignRight | Qt::AlignVCenter);
        }
        paintNodeMarks(painter, scene_, node);
    }

    /// Left of a row: the names of the bands, with what a worker owns of each.
    void paintRowNames(QPainter& painter, LabelPlacer& labels, const Row& row) const {
        const QRectF& card = row.cards.front().box;
        const QRectF column(QPointF(namesLeft_, card.top()),
                            card.bottomLeft() - QPointF(0.4 * scene_.unit(), 0));
        const QRectF bands = bandsIn(card);
        const Qt::Alignment right = Qt::AlignRight | Qt::AlignVCenter;
        labels.reserve(column);
        if (rows_.size() > 1) {
            const QString range = rangeLabel(row.groups);
            paintNodeText(painter, scene_, {column.topLeft(), QPointF(column.right(), bands.top())},
                          {(row.groups.count > 1 ? tr("Groups %1") : tr("Group %1")).arg(range), range},
                          TextStyle::Title, scene_.theme.text, right);
        }
        if (!state_) return;
        const MemoryLevel owned = peakLevel(state_->memory.front());
        for (const MemoryKind kind : kShardedKinds) {
            const QRectF band = state_->bands.bandOf(bands, kind);
            const QString name = memoryName(kind, true);
            const QString bytes =
                owned[kind] > 0 ? bytesText(static_cast<double>(owned[kind])) : tr("no state");
            paintNodeText(painter, scene_, {column.left(), band.top() - 1, column.width(), band.height() + 2},
                          {showsBytes() ? tr("%1\n%2").arg(name, bytes) : name, name}, TextStyle::Caption,
                          scene_.theme.text, right);
        }
    }

    QString computationText(const ShardActivity::Moment& now) const {
        if (!now.computing) return {};
        const LaneSpan& span = *now.computing;
        if (span.phase == Phase::Update) return tr("optimiser step");
        return (span.phase == Phase::Forward ? tr("forward %1") : tr("backward %1"))
            .arg(QString::fromStdString(names_.layer(span.bucket)));
    }

    QString transferText(const ShardActivity::Moment& now) const {
        return now.transferring ? QString::fromStdString(names_.name(now.transferring->bucket().value))
                                : QString();
    }

    QString layerTip(int rank, MemoryKind kind, int layer) const {
        const ShardLayout& shards = state_->replay.layout();
        const std::int64_t all = shards.layer(layer).size();
        const std::int64_t own = shards.chunk(layer, Rank{scene_.rankAt(rank)}).size();
        const QString heading =
            tr("%1 of %2")
                .arg(memoryName(kind),
                     QString::fromStdString(names_.layer(ShardLabel{.layer = layer}.bucket().value)));
        if (!state_->bands.exists(kind, layer)) return tr("%1: none").arg(heading);
        return (state_->bands.isSharded(kind)
                    ? tr("%1\n%2 owns them for %3 of the %4 parameters.")
                          .arg(heading, scene_.nameOf(rank), countText(own), countText(all))
                    : tr("%1\nEvery worker holds them for all %2 parameters.").arg(heading, countText(all)));
    }

    const ShardNames names_;
    int workers_ = 0;                     ///< at the time cursor
    mutable std::optional<State> state_;  ///< empty without a valid model; the replay in it is a cache
    std::vector<Row> rows_;
    QRectF keyRow_;
    double namesLeft_ = 0;
};

}  // namespace

std::unique_ptr<Diagram> makeZeroDiagram(const DiagramScene& scene) {
    return std::make_unique<ZeroDiagram>(scene);
}

}  // namespace rondo::ui
