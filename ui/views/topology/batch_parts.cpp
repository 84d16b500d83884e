#include "ui/views/topology/batch_parts.h"

#include <algorithm>
#include <iterator>

#include "engine/data/batches/batch_shares.h"
#include "ui/kit/number_text.h"
#include "ui/run/store/run_store.h"
#include "ui/tr.h"

namespace rondo::ui {

BatchParts::BatchParts(const DiagramScene& scene) : scene_(scene) {
    const RunSpec& spec = scene.spec();
    if (spec.batchSplit == BatchSplit::Equal || !traitsOf(spec).unequalBatches) return;
    const auto& divisions = scene.run().all<BatchDivided>();
    if (divisions.empty()) {
        if (hasModelledCompute(spec))
            samples_ = divideInProportion(replicaSpeeds(spec), meshOf(spec).data * spec.batch);
        return;
    }
    // A division is published when its first step ends.
    const auto span = scene.showsMoment() ? scene.spanOf(0) : std::nullopt;
    const auto later =
        std::partition_point(divisions.begin() + 1, divisions.end(), [&](const BatchDivided& one) {
            return secondsOf(one.stamp.at) <= scene.moment() || (span && one.step <= span->step);
        });
    samples_.assign(std::prev(later)->samples.begin(), std::prev(later)->samples.end());
}

QString BatchParts::textOf(int rank) const {
    if (samples_.empty()) return {};
    rank = scene_.rankAt(rank);
    const MeshShape mesh = meshOf(scene_.spec());
    const int replica = rank / std::max(1, mesh.pipeline * mesh.tensor);
    if (rank < 0 || replica >= std::ssize(samples_)) return {};
    return countedText(samples_[static_cast<std::size_t>(replica)], tr("1 sample"), tr("%1 samples"));
}

}  // namespace rondo::ui
