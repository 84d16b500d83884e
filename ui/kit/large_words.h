#pragma once

#include <QString>

#include "engine/algorithms/large_transfer.h"
#include "engine/model/large/parallel_plan.h"

namespace rondo::ui {

/// "tensor transfer", "ZeRO wait"; empty if the span's `bucket` names no LargeTransfer.
QString largeTransferName(int bucket);
/// "1,024 × A100 80 GB"
QString gpusText(const LargeRun& run);

}  // namespace rondo::ui
