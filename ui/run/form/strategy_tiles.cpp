#include "ui/run/form/strategy_tiles.h"

#include <QGridLayout>
#include <QMenu>
#include <QToolButton>
#include <algorithm>
#include <span>
#include <utility>

#include "ui/kit/controls.h"

namespace rondo::ui {

namespace {

struct StrategyTile {
    Strategy strategy;
    const char *shortName, *name, *icon;
};

constexpr std::size_t kOwnTiles = 5;
constexpr StrategyTile kStrategyTiles[]{
    {Strategy::AllReduce, "All-reduce", "All-reduce (data parallelism)", "ring"},
    {Strategy::ParameterServer, "Param. server", "Parameter server", "server"},
    {Strategy::Federated, "Federated", "Federated learning (FedAvg)", "federated"},
    {Strategy::Pipeline, "Pipeline", "Pipeline parallelism", "pipeline"},
    {Strategy::Zero, "ZeRO / FSDP", "ZeRO and FSDP (sharded data parallelism)", "zero"},
    {Strategy::Gossip, "Gossip", "Gossip (decentralised SGD)", "gossip"},
    {Strategy::LocalSgd, "Local SGD", "Local SGD and DiLoCo", "ring"},
    {Strategy::Tensor, "Tensor", "Tensor parallelism", "mesh"},
    {Strategy::Hybrid, "Hybrid", "Hybrid (3D) parallelism", "mesh"},
    {Strategy::LargeModel, "Large model", "Large model (GPT or Llama on GPUs)", "mesh"},
    {Strategy::MapReduce, "MapReduce", "MapReduce", "mesh"},
    {Strategy::FedSgd, "FedSGD", "Large-batch training (FedSGD)", "mesh"},
    {Strategy::Single, "Single", "Single worker", "mesh"},
    {Strategy::Serving, "Serving", "Inference serving", "mesh"}};

}  // namespace

StrategyTiles::StrategyTiles(QWidget* parent) : Themed(parent), more_(new QMenu(this)) {
    auto* grid = new QGridLayout(this);
    grid->setContentsMargins(0, 0, 0, 0);
    for (const int column : {0, 1, 2})
        grid->setColumnStretch(column, column == 1 ? 7 : 6);  // "Param. server"
    for (const StrategyTile& entry : std::span(kStrategyTiles).first(kOwnTiles)) {
        QToolButton* tile = addTile();
        tile->setText(tr(entry.shortName));
        tile->setToolTip(tr(entry.name));
        tile->setAccessibleName(tr(entry.name));
        connect(tile, &QToolButton::clicked, this, [this, strategy = entry.strategy] {
            Q_EMIT chosen(strategy);
            refresh();  // a click on the chosen tile must not uncheck it
        });
    }
    for (const StrategyTile& entry : std::span(kStrategyTiles).subspan(kOwnTiles))
        more_->addAction(tr(entry.name), this, [this, strategy = entry.strategy] { Q_EMIT chosen(strategy); })
            ->setCheckable(true);
    QToolButton* more = addTile();
    more->setToolTip(tr("More strategies"));
    more->setAccessibleName(more->toolTip());
    connect(more, &QToolButton::clicked, this, [this, more] {
        refresh();
        more_->popup(more->mapToGlobal(more->rect().bottomLeft()));
    });
}

QToolButton* StrategyTiles::addTile() {
    constexpr int kColumns = 3;
    auto* tile = new QToolButton(this);
    tile->setProperty("kind", "tile");
    tile->setCheckable(true);
    tile->setFocusPolicy(Qt::TabFocus);
    tile->setToolButtonStyle(Qt::ToolButtonTextUnderIcon);
    tile->setSizePolicy(QSizePolicy::Ignored, QSizePolicy::Fixed);
    const int index = static_cast<int>(tiles_.size());
    static_cast<QGridLayout*>(layout())->addWidget(tile, index / kColumns, index % kColumns);
    return tiles_.emplace_back(tile);
}

void StrategyTiles::themeChanged() {
    layout()->setSpacing(theme().space(1));
    for (QToolButton* tile : tiles_) {
        tile->setIconSize({theme().space(8), theme().space(8)});
        tile->setFixedHeight(theme().space(15));
    }
    refresh();
}

void StrategyTiles::present(Strategy current) {
    if (std::exchange(current_, current) != current) refresh();
}

void StrategyTiles::refresh() {
    const auto* entry = std::ranges::find(kStrategyTiles, current_, &StrategyTile::strategy);
    const auto index = static_cast<std::size_t>(entry - std::begin(kStrategyTiles));
    for (std::size_t i = 0; i < tiles_.size(); ++i) {
        const bool on = i == std::min(index, kOwnTiles);
        tiles_[i]->setChecked(on);
        const char* name = on ? entry->icon : i < kOwnTiles ? kStrategyTiles[i].icon : "mesh";
        tiles_[i]->setIcon(
            icon(QStringLiteral("strategy-") + QLatin1String(name), on ? theme().accent : theme().mutedText));
    }
    tiles_.back()->setText(index < kOwnTiles ? tr("More…") : tr(entry->shortName));
    tiles_.back()->setAccessibleDescription(index < kOwnTiles ? QString() : tr(entry->name));
    std::size_t listed = kOwnTiles;
    for (QAction* action : more_->actions()) action->setChecked(listed++ == index);
}

std::vector<QWidget*> StrategyTiles::tabOrder() const {
    return {tiles_.begin(), tiles_.end()};
}

}  // namespace rondo::ui
