#pragma once

#include <QStringList>

#include "engine/training/branch/branch.h"

// Runs that branch from each other, and their labels.

namespace rondo::ui {

class RunStore;

/// The store must have a run.
Lineage lineageOf(const RunStore& store);

/// What a branch with the settings `spec` changed at its fork: "without worker 2", "learning rate 0.01".
QStringList branchWords(const Fork& fork, const RunSpec& spec);

/// "Branch: without worker 2", with the latest changes first.
QString branchName(const Lineage& run, bool hideAttack);

}  // namespace rondo::ui
