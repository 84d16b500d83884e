#pragma once

#include <QPainter>
#include <array>
#include <optional>
#include <vector>

#include "engine/estimate/memory/memory_level.h"
#include "engine/spec/optimizer_spec.h"
#include "ui/kit/theme.h"
#include "ui/views/topology/diagram_key.h"
#include "ui/views/topology/shard_activity.h"

namespace rondo::ui {

/// The training state that ZeRO can shard, from the top of a card to its bottom.
inline constexpr std::array kShardedKinds{MemoryKind::Parameters, MemoryKind::Gradients,
                                          MemoryKind::Optimizer};

/// The part of `box` for one of kShardedKinds, if the optimiser keeps `optimizerFloats` values per parameter.
QRectF stateBandOf(const QRectF& box, MemoryKind kind, int optimizerFloats);

/// What a worker holds, as in figure 1 of the ZeRO paper: a band for each kind of state, which stands for the
/// whole model. Layers are stripes from top to bottom, and the workers' shards are columns. Areas are in
/// proportion to bytes.
class ShardBands {
  public:
    ShardBands(const ShardLayout& layout, const OptimizerSpec& optimizer);

    QRectF bandOf(const QRectF& box, MemoryKind kind) const;
    /// `place` is the worker's position in its shard group.
    void paint(QPainter& painter, const Theme& theme, const QRectF& box, int place,
               const ShardActivity::Moment& now) const;
    std::optional<int> layerAt(const QRectF& band, QPointF point) const;
    bool isSharded(MemoryKind kind) const;
    /// Frozen layers have neither gradients nor optimiser state.
    bool exists(MemoryKind kind, int layer) const;
    /// Explains the marks that this stage can show.
    std::vector<KeyEntry> key(const Theme& theme) const;

  private:
    QRectF stripeOf(const QRectF& band, int layer) const;
    void paintBand(QPainter& painter, const Theme& theme, const QRectF& band, MemoryKind kind, int place,
                   const ShardActivity::Moment& now) const;
    void paintLayerEdges(QPainter& painter, const Theme& theme, const QRectF& band) const;
    void paintOutlines(QPainter& painter, const Theme& theme, const QRectF& box,
                       const ShardActivity::Moment& now) const;

    StateSharding sharding_;
    int frozenLayers_;
    int optimizerFloats_;        ///< per parameter
    std::vector<double> edges_;  ///< of the layers' stripes, from 0 to 1
};

}  // namespace rondo::ui
