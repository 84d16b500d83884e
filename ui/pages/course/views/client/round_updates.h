#pragma once

#include <optional>
#include <vector>

#include "ui/run/store/run_store.h"
#include "ui/views/charts/trust_marks.h"

namespace rondo::ui {

/// The client updates of one round as vectors around the axis of their aggregate. The events give each
/// update's L2 norm and its cosine similarity to the aggregate, which place it on a circle around that axis.
struct RoundUpdates {
    struct Update {
        double norm = 0;
        double along = 0;   ///< its component on the axis
        double across = 0;  ///< the norm of the rest: the radius of its circle
        double turn = 0;    ///< radians from the top of the circle; arbitrary, to spread the updates evenly
        bool byzantine = false, rejected = false;

        TrustMark mark() const { return trustMark(byzantine, rejected); }
    };
    std::vector<Update> updates;
    /// 1 or −1: the aggregate's direction on the axis, on which the honest updates sum to a positive value.
    double direction = 1;
    /// Known only if the aggregate is a mean of the accepted updates; the median, for example, is not.
    std::optional<double> aggregateNorm;
    /// The expected norm of differential privacy's noise. The aggregate is then an estimate of the mean
    /// without it.
    double noiseNorm = 0;
};

/// Rounds count from 0. Updates without a finite norm and cosine are left out.
RoundUpdates roundUpdatesOf(const RunStore& store, int round);

}  // namespace rondo::ui
