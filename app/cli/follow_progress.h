#pragma once

#include <functional>
#include <optional>
#include <string>

#include "engine/results/outside_report.h"
#include "engine/results/report.h"

namespace rondo::cli {

/// Turns the reports of a running job into a status, and into lines for what changes.
class FollowProgress {
  public:
    using Show = std::function<void(const std::string&)>;
    FollowProgress(Show status, Show announce) : status_(std::move(status)), announce_(std::move(announce)) {}
    void take(const Report& report);

  private:
    using Finding = std::pair<BottleneckKind, std::optional<std::int32_t>>;
    void announceProblem(const Report& report);
    void announceVerdict(const Report& report);

    const Show status_, announce_;
    std::string lastStatus_;
    std::optional<MistakeKind> problem_;
    std::optional<Finding> announced_, latest_;
    int repeats_ = 0;
};

}  // namespace rondo::cli
