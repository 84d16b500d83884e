#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "engine/algorithms/updates/update_pipeline.h"
#include "engine/spec/run_spec.h"

namespace rondo {

class MaskingCohort;

/// A decoded update with its weight in the round.
struct ReceivedUpdate {
    std::int64_t sender = 0;
    std::span<const float> values = {};
    std::span<const std::uint32_t> masked = {};  ///< replaces `values` under secure aggregation
    std::int64_t samples = 1;                    ///< the sender's dataset size
    double scale = 1;                            ///< multiplies the values, but not their weight
    bool validUntilTaken = false;                ///< otherwise the spans are valid only during add()
};

/// Combines the updates of one round into one. The aggregators are the weighted mean, robust aggregation,
/// secure aggregation (secure_aggregator.h) and the Gaussian mechanism (updates/private_round.h). The
/// client side is UpdatePipeline.
///
/// Each round has a new aggregator. Thread: the server's lane.
class Aggregator {
  public:
    virtual ~Aggregator() = default;
    /// The order of the calls determines the result to the last bit.
    virtual void add(const ReceivedUpdate& update) = 0;

    struct Result {
        std::vector<float> mean = {};             ///< empty if the model stays as it is
        std::vector<std::uint8_t> rejected = {};  ///< 1 for each rejected update; empty if the rule has none
        std::string failure = {};                 ///< why none of the updates could be used
    };
    /// Ends the round.
    virtual Result take() = 0;
};

/// The model's loss on the server's held-out samples after this update.
using LossAfter = std::function<double(std::span<const float> update)>;

/// Applies a rule of algorithms/robustness/robust_aggregation.h, with equal weights. It needs the memory of
/// all updates.
std::unique_ptr<Aggregator> makeRobustAggregator(const DefenceSpec& defence,
                                                 const AssumedAttackersSpec& assumedAttackers,
                                                 LossAfter lossAfter);

/// The aggregator that the settings select for a federated round with updates of `elements` values. Secure
/// aggregation needs `cohort`, which must outlive the aggregator; otherwise it is null.
std::unique_ptr<Aggregator> makeAggregator(const RunSpec& spec, std::size_t elements, const RoundTerms& round,
                                           LossAfter lossAfter, MaskingCohort* cohort);

}  // namespace rondo
