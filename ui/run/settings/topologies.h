#pragma once

#include <QString>
#include <vector>

#include "engine/model/resolved_run.h"

namespace rondo::ui {

/// An algorithm with the choice that sets its topology: an entry of the menu Topology.
struct Topology {
    QString family, name;
    AlgorithmSpec algorithm;
};

/// All entries, by family. One of the same kind as the algorithm of `now` keeps its other settings and
/// changes only what the entry is named after.
std::vector<Topology> topologiesFor(const RunSpec& now);

/// Whether both have the same topology; other settings may differ.
bool sameTopology(const AlgorithmSpec& a, const AlgorithmSpec& b);

/// The setting and its value that stand for the topology, "algorithm.graph=ring": so the glossary knows it.
QString glossaryName(const AlgorithmSpec& algorithm);

}  // namespace rondo::ui
