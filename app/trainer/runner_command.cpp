// rondo-cli runner
#include <unistd.h>

#include <boost/json/serialize.hpp>
#include <cstdio>
#include <iostream>

#include "app/command_line/program.h"
#include "app/trainer/commands.h"
#include "app/trainer/run_pool.h"
#include "engine/studies/runs_at_once.h"
#include "engine/training/messages/runner_messages.h"

namespace rondo::cli {

int runnerCommand() {
    std::mutex output;
    const auto reply = [&](RunnerReply::Kind kind, std::int64_t id, const boost::json::value& result) {
        const std::string line = RunnerReply{kind, id, boost::json::serialize(result)}.line();
        const std::lock_guard lock(output);
        printData(line);
    };
    const auto onEnd = [&](std::int64_t id, const std::optional<OrderResult>& result) {
        if (!result || result->isRefused)
            reply(RunnerReply::Kind::Refused, id,
                  result ? result->report.error.c_str() : "The run was cancelled.");
        else
            reply(RunnerReply::Kind::Ended, id, result->json());
    };
    RunPool pool({[&](std::int64_t id) { reply(RunnerReply::Kind::Began, id, nullptr); }, onEnd}, true);
    for (std::string line; std::getline(std::cin, line);) {
        RunnerRequest request;
        if (const Problems problems = request.read(line); !problems.empty()) {
            reply(RunnerReply::Kind::Refused, request.id, textOf(problems).c_str());
        } else if (request.kind == RunnerRequest::Kind::Start) {
            // The rest of its set is unknown, and real times from a GPU and from the CPU cannot be compared.
            const bool mayTakeGpu = !takesTurns(request.order.spec);
            pool.add(request.id, std::move(request.order), mayTakeGpu);
        } else if (request.kind == RunnerRequest::Kind::Cancel) {
            pool.cancel(request.id);
        } else {
            pool.waitForAll();
            break;
        }
    }
    return kDone;
}

}  // namespace rondo::cli
