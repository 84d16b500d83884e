#include "app/trainer/gpu_runner.h"

#include <stdexcept>
#include <utility>

#include "engine/data/load_watch.h"
#include "engine/training/messages/runner_messages.h"

namespace rondo::cli {

Report GpuRunner::make(const RunOrder& order, const std::stop_token& stop) {
    if (!child_) child_.emplace("runner");
    const std::int64_t id = ++lastId_;
    child_->send(RunnerRequest{RunnerRequest::Kind::Start, id, order}.line());
    bool isCancelled = false;
    std::string line;
    while (const std::optional<std::string> output = child_->read()) {
        if (stop.stop_requested() && !std::exchange(isCancelled, true))
            child_->send(RunnerRequest{RunnerRequest::Kind::Cancel, id}.line());
        for (const char next : *output) {
            line += next;
            const auto reply = next == '\n' ? RunnerReply::read(std::exchange(line, {})) : std::nullopt;
            if (!reply || reply->kind == RunnerReply::Kind::Began) continue;
            if (reply->kind == RunnerReply::Kind::Ended) return readReport(reply->result).value();
            if (isCancelled) throw DataCancelled();
            throw std::runtime_error(reply->reason());
        }
    }
    child_.reset();
    throw std::runtime_error(kGpuChildEnded);
}

}  // namespace rondo::cli
