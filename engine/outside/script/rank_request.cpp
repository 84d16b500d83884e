#include "engine/outside/script/rank_request.h"

#include <stdexcept>

#include "engine/base/json/json_fields.h"

namespace rondo {

namespace {

void readPostedCall(JsonFieldReader& io, RankRequest& request) {
    constexpr std::int64_t kMaxElements = std::int64_t{1} << 40, kMaxElementBytes = 16;
    io("kind", request.kind);
    io("peer", request.peer);
    io.optional("tag", request.tag);
    io.optional("bufferable", request.bufferable);
    io.optional("probes", request.probes);
    io.optional("round", request.round, 0, kMaxElements);
    io.optional("sequence", request.sequence);
    io.optional("dtype", request.dtype);
    io.optional("op", request.op);
    io.optional("elements", request.elements, 0, kMaxElements);
    io.optional("element_bytes", request.elementBytes, 0, kMaxElementBytes);
    io.optional("sends", request.sends);
    io.optional("receives", request.receives);
    io.require(
        "sends",
        std::ranges::all_of(request.sends, [](auto count) { return count >= 0 && count <= kMaxElements; }),
        "sizes");
}

RankRequest readRankRequest(const boost::json::value& json) {
    requireProtocol(json.is_object(), "a request is not an object");
    RankRequest request;
    Problems problems;
    JsonFieldReader io(json.get_object(), {}, problems);
    io("do", request.action);
    io.optional("file", request.file);
    io.optional("line", request.line);
    io.optional("name", request.name);
    io.optional("span", request.span);
    io.optional("text", request.text);
    io.optional("amount", request.amount);
    io.optional("measured", request.measured);
    io.optional("minimum", request.minimum);
    io.optional("phase", request.phase);
    io.optional("step", request.step, 0);
    io.optional("problem", request.problem);
    io.optional("call", request.call, 0);
    io.optional("api", request.api);
    io.optional("group", request.group);
    io.optional("members", request.members);
    if (request.action == RankRequest::Action::Post) readPostedCall(io, request);
    requireProtocol(problems.empty(), textOf(problems));
    return request;
}

}  // namespace

void requireProtocol(bool holds, const std::string& what) {
    if (!holds) throw std::runtime_error("the script's Python process sent invalid data: " + what);
}

std::vector<RankRequest> parseRankRequests(std::string_view line) {
    const JsonText read = readJson(line);
    const auto* list = read.value.if_array();
    requireProtocol(list && !list->empty(), "expected a list of requests");
    std::vector<RankRequest> requests;
    requests.reserve(list->size());
    for (const auto& item : *list) {
        requests.push_back(readRankRequest(item));
        const bool endsBatch = requests.back().action >= RankRequest::Action::Wait;
        requireProtocol(endsBatch == (requests.size() == list->size()),
                        "only the last request needs an answer");
    }
    return requests;
}

}  // namespace rondo
