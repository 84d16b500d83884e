#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "engine/algorithms/updates/aggregation.h"

namespace rondo {

/// The sites' models between two global averages of hierarchical FedAvg (Liu et al. 2020).
struct SiteModelsState {
    struct Group {
        std::int64_t samples = 0;   ///< of all updates since the last global average
        std::vector<float> change;  ///< its model minus `global`
    };
    /// The model of the last global average. Empty while no site's model differs from the server's.
    std::vector<float> global;
    /// By site, and kNone for the clients on the switch. A group without samples has no item.
    std::map<std::int64_t, Group> groups;
};

/// Averages each site's clients after every round, and the sites for the server.
///
/// Memory: 12 bytes a parameter for each site. Thread: the server's lane.
class SiteModels {
  public:
    /// `state` must outlive it.
    SiteModels(const RunSpec& spec, SiteModelsState& state);

    /// `weights` are the server's.
    void beginRound(std::span<const float> weights);
    /// The model that this client starts from. It is valid until the next call.
    std::span<const float> modelOf(std::int64_t client);
    void add(std::int64_t client, std::span<const float> update, std::int64_t samples);
    /// Moves each site's model by the mean update of its clients. Returns the mean of the sites' changes
    /// since the last global average, weighted by their samples; empty if no site has any.
    std::vector<float> endRound();
    std::span<const float> globalModel() const { return state_.global; }
    /// After a global average, all sites start from the server's model.
    void reset() { state_ = {}; }

  private:
    int siteOf(std::int64_t client) const;

    const std::vector<int> sitesOfWorkers_;
    SiteModelsState& state_;
    std::map<int, WeightedMean> updates_;  ///< of this round, by site
    std::vector<float> model_;
};

}  // namespace rondo
