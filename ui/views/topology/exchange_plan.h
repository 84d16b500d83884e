#pragma once

#include <QString>
#include <vector>

#include "engine/model/resolved_run.h"
#include "ui/run/store/links.h"

namespace rondo::ui {

/// The rounds in which workers exchange their gradients, as the collectives in engine/comm define them.
struct ExchangePlan {
    struct Stage {
        QString name;  ///< "Reduce-scatter"
        int rounds = 0;
    };
    Collective collective = Collective::Ring;  ///< never Auto
    int ranks = 1;
    int rackSize = 0;        ///< 0 if all workers are in one rack
    bool mapReduce = false;  ///< the broadcast comes before the reduction
    bool compressed = false;
    bool allToAll = false;  ///< compressed chunks go straight to their owners before the ring gathers them
    QString name = {};      ///< "Ring all-reduce"
    /// The group of each worker in a hierarchical all-reduce over sites, which has no rackSize.
    std::vector<int> groups = {};
    std::vector<LinkId> linksOfGroups = {};

    /// Strategies without a collective get a ring without stages.
    static ExchangePlan of(const ResolvedRun& run, int workers);
    /// Empty if the exchange has no fixed rounds, as with compression.
    std::vector<Stage> stages() const;
    int rounds() const;
    /// The round of the message that follows `earlier` others of its bucket on `link`.
    int roundOf(LinkId link, int earlier) const;
    /// "Reduce-scatter, step 2 of 3" for round 1 of a ring of four.
    QString describe(int round) const;
    std::vector<LinkId> links() const;

  private:
    int groupSize() const;
    int groupOf(int rank) const;
};

}  // namespace rondo::ui
