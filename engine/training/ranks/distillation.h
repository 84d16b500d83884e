#pragma once

#include <memory>
#include <string>

#include "engine/data/dataset.h"

namespace rondo {

struct TrainingGpu;

/// Returns `data` with the logits of the teacher in `file` for every training sample (Samples::answers). They
/// are computed once before the run, so the ranks never need the teacher, and the run's metrics exclude this
/// forward pass. The samples are in memory twice until the caller releases `data`. Throws DataCancelled, or
/// BadInput if the file holds no suitable model or memory is short.
std::shared_ptr<const Dataset> askTeacher(const std::string& file, const Dataset& data,
                                          const LoadWatch& watch = {}, const TrainingGpu* gpu = nullptr);

}  // namespace rondo
