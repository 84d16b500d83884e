#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "engine/comm/communicator.h"
#include "engine/model/running_statistics.h"
#include "engine/spec/run_spec.h"

namespace rondo {

class Compressor;
class GradientCodec;
class MaskingClient;

/// What the server tells every client about a round. Runs without clients set only `number`, to the step.
struct RoundTerms {
    std::int64_t number = 0;
    std::int64_t cohort = 0;   ///< clients that were sampled; they share the noise of differential privacy
    std::int64_t samples = 0;  ///< of those clients together, under secure aggregation
    bool secure = false;       ///< privacy.secure_mode is in effect
};

/// An update on its way from a client or worker to the server: a weight delta, a gradient or, in gossip, the
/// weights.
struct OutgoingUpdate {
    std::int64_t sender = 0;
    RoundTerms round;
    Values values;  ///< transformed in place
    Tag tag = 0;
    Compressor* compressor = nullptr;     ///< the sender's own, if the run compresses
    const MaskingClient* keys = nullptr;  ///< the sender's own, under secure aggregation
    std::int64_t samples = 0, steps = 0;  ///< a client's dataset size and local steps
    double learningRate = 0;              ///< of those steps

    // The pipeline fills in the rest.
    /// One message for each server. They point into `values`, `compressor` or the vectors below.
    std::vector<Parcel> messages = {};
    std::vector<std::uint32_t> masked = {};
    std::vector<std::vector<std::byte>> withStatistics = {};
    bool maskedNonFinite = false;  ///< the masks hide NaN or infinity, so the client has to report it
};

/// An update as the server decodes it. One of the two vectors is empty.
struct DecodedUpdate {
    std::vector<float> values;
    std::vector<std::uint32_t> masked;
};

/// Everything that happens to an update between training and the server's Aggregator. The settings select
/// the transforms, which always run in this order:
///
///   attack       A Byzantine sender flips, scales or replaces its update.
///   clipping     Under differential privacy, unless the server sees single updates and clips them itself.
///   noise        The client adds its share of the Gaussian noise (privacy.added_by clients).
///   compression  Each server's shard is encoded.
///   masking      For secure aggregation, the update is rounded to integers and masked.
///
/// Running statistics are neither attacked nor compressed: a compressed message ends with them as floats.
/// Differential privacy and masks must cover all that the server sees, so they include the statistics.
///
/// Training and gradient inversion both use it, so inversion attacks the bytes that a server receives.
/// All-reduce has no server and no transforms; its compression is part of the collective.
///
/// Stateless: one object serves all ranks at the same time.
class UpdatePipeline {
  public:
    UpdatePipeline(const RunSpec& spec, const ModelPlan& model);

    /// The names of the transforms, in order.
    std::vector<std::string_view> names() const;
    void apply(OutgoingUpdate& update) const;
    /// Decodes a message to that server with `elements` values. Throws CommError if it is malformed.
    DecodedUpdate decode(ReceivedBytes bytes, std::size_t elements, int server = 0) const;

    const RunningStatistics& statistics() const { return statistics_; }
    const RunningStatistics& statisticsAt(int server) const {
        return shards_[static_cast<std::size_t>(server)];
    }

    bool isAttacker(std::int64_t sender) const;
    /// True if the attackers of a round send one common update (AlieAttack).
    bool attackersCollude() const { return std::holds_alternative<AlieAttack>(attack_); }
    /// Replaces the decoded updates of colluding attackers by their common update. It runs on the server,
    /// because Rondo has no channel between attackers. `total` is the number of updates in the round.
    void collude(std::span<std::vector<float>* const> attackers, std::int64_t total) const;

  private:
    struct Transform {
        std::string_view name;
        std::function<void(OutgoingUpdate&)> apply;
    };
    const AttackSpec attack_;
    const std::vector<std::int32_t> attackers_;
    const int servers_;
    const RunningStatistics statistics_;
    std::vector<RunningStatistics> shards_;  ///< by server
    const bool masks_;
    const std::shared_ptr<const GradientCodec> codec_;  ///< null without compression
    std::vector<Transform> transforms_;
};

/// The part of a flat vector that server `index` of `servers` holds.
Values shardOf(Values whole, int servers, int index);

/// The seed of one client's task in one round.
std::uint64_t taskSeed(std::uint64_t runSeed, std::int64_t client, std::int64_t round);

}  // namespace rondo
