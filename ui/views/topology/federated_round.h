#pragma once

#include <QString>
#include <optional>
#include <span>

#include "ui/run/store/run_store.h"

namespace rondo::ui {

/// What became of a selected client's update, as far as a picture tells the cases apart.
enum class UpdateFate { Aggregated, Rejected, Late, DroppedOut };
UpdateFate fateOf(const ClientReturned& result);

/// The clients that one round of a federated run selected. It is valid until the store changes.
struct FederatedRound {
    int number = kNone;  ///< from 0; kNone before the first round has ended
    std::span<const ClientReturned> results = {};

    /// The round at `seconds` of run time, or else the latest complete one. O(log events).
    static FederatedRound at(const RunStore& store, std::optional<double> seconds);
    int count(UpdateFate fate) const;
};

// The methods of a federated run, by the names that the literature uses.
QString federatedMethodName(const RunSpec& spec);  ///< "FedAvg", "FedProx", "FedSGD"
QString aggregationName(const RunSpec& spec);      ///< "Averaging", "Krum"
QString attackName(const RunSpec& spec);           ///< "Sign flipping"; empty without an attack

}  // namespace rondo::ui
