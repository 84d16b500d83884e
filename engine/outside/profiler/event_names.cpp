#include "engine/outside/profiler/event_names.h"

#include <algorithm>
#include <cctype>

#include "engine/base/plain_words.h"
#include "engine/base/text_columns.h"

namespace rondo::profiler {

namespace {

/// In lower case, and without underscores and blanks.
std::string squeezed(std::string_view name) {
    std::string letters;
    for (const char c : name)
        if (c != '_' && c != ' ') letters += static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
    return letters;
}

/// The value of the first entry whose word is in the name.
template <class Value>
Value firstMentioned(std::string_view name, std::initializer_list<std::pair<std::string_view, Value>> words,
                     Value otherwise) {
    const std::string letters = squeezed(name);
    for (const auto& [word, value] : words)
        if (letters.find(word) != std::string::npos) return value;
    return otherwise;
}

Phase phaseMentionedIn(std::string_view name) {
    using enum Phase;
    return firstMentioned(name,
                          {{"dataload", Load},
                           {"loadbatch", Load},
                           {"forwardbackward", Other},
                           {"backward", BackwardInput},
                           {"forward", Forward},
                           {"optimi", Update}},
                          Other);
}

Phase phaseOfPyTorchName(std::string_view name) {
    if (name.starts_with("autograd::engine::evaluate_function") || name.ends_with("::AccumulateGrad"))
        return Phase::BackwardInput;
    // Before PyTorch 1.10, backward nodes such as AddmmBackward had no enclosing event.
    if (name.substr(0, name.find_last_not_of("0123456789") + 1).ends_with("Backward"))
        return Phase::BackwardInput;
    for (const std::string_view prefix : {"DistributedDataParallel.", "FullyShardedDataParallel.",
                                          "FSDP::", "Optimizer.", "enumerate(DataLoader)"})
        if (name.starts_with(prefix)) return phaseMentionedIn(name);
    return Phase::Other;
}

EventName::Role roleOfName(std::string_view name) {
    using Role = EventName::Role;
    if (name.starts_with("aten::")) return Role::Operator;
    if (name.starts_with("ProfilerStep#")) return Role::Step;
    if (name.starts_with("gloo:")) return Role::GlooCall;
    if (name.find("ccl:") == 1 || name == "record_param_comms") return Role::Enqueue;  // NCCL, RCCL or XCCL
    return name == "c10d::send" || name == "c10d::recv_" ? Role::MessageCall : Role::Scope;
}

/// The kernels that communicate, by the first of these words in their name. Template arguments do not count.
std::optional<CommKind> commKernelKind(std::string_view name) {
    using enum CommKind;
    constexpr std::string_view kUnnamed = "(anonymous namespace)";
    std::string plain(name);
    for (std::size_t at = 0; (at = plain.find(kUnnamed)) != std::string::npos;)
        plain.erase(at, kUnnamed.size());
    plain.erase(std::min(plain.find_first_of("<("), plain.size()));
    const std::optional<CommKind> computes, asNamed = commKindIn(plain);
    for (const std::string_view library : {"nccl", "rccl", "msccl", "oneccl"})
        if (plain.find(library) != std::string::npos) return asNamed;
    return firstMentioned(plain,
                          {// These compute, also if they are named after a collective beside them.
                           {"triton", computes},
                           {"smallreduce", computes},
                           {"gemm", computes},
                           {"getdispatchlayout", computes},
                           {"epilogueimpl", computes},
                           // DeepEP, whose dispatch and combine exchange tokens between the experts
                           {"deepep::", asNamed == Barrier ? Barrier : AllToAll},
                           // vLLM, SGLang and AITER
                           {"crossdevicereduce", AllReduce},
                           // PyTorch's symmetric memory, FlashInfer, TensorRT-LLM, QuickReduce and NVSHMEM
                           {"symmetricmemory::barrier", Barrier},
                           {"allreduce", AllReduce},
                           {"allgather", AllGather},
                           {"reducescatter", ReduceScatter},
                           {"alltoall", AllToAll},
                           {"multimem", asNamed},
                           {"nvshmem", asNamed}},
                          computes);
}

EventName::Runtime runtimeKindOf(std::string_view name) {
    using enum EventName::Runtime;
    return firstMentioned(name,
                          {{"synchronize", Sync},
                           {"queuefinish", Sync},
                           {"eventwait", Sync},
                           {"hostfunc", Other},
                           {"launch", Launch},
                           {"memcpy", Copy},
                           {"get", Query},
                           {"event", Query},
                           {"capturing", Query}},
                          Other);
}

}  // namespace

Category categoryNamed(std::string_view name) {
    if (name == "cpu_op" || name == "user_annotation" || name == "Operator" || name.empty())
        return Category::Host;
    if (name == "kernel" || name == "Kernel" || name == "mtia_ccp_events") return Category::Kernel;
    if (name.ends_with("_runtime") || name.ends_with("_driver") || name == "Runtime" || name == "hpu_op")
        return Category::Runtime;
    return name.starts_with("gpu_mem") || name == "Memcpy" || name == "Memset" ? Category::Copy
                                                                               : Category::Ignored;
}

CommKind commKindIn(std::string_view name) {
    using enum CommKind;
    return firstMentioned(name.substr(0, name.find('(')),
                          {{"barrier", Barrier},
                           {"allreduce", AllReduce},
                           {"allgather", AllGather},
                           {"reducescatter", ReduceScatter},
                           {"alltoall", AllToAll},
                           {"broadcast", Broadcast},
                           {"reduce", Reduce},
                           {"gather", Gather},
                           {"scatter", Scatter},
                           {"sendrecv", SendReceive},
                           {"send", Send},
                           {"recv", Receive}},
                          Unknown);
}

int elementBytesOf(std::string_view dtype) {
    return firstMentioned(dtype,
                          {{"complex", 0},
                           {"float8", 1},
                           {"16", 2},
                           {"half", 2},
                           {"short", 2},
                           {"64", 8},
                           {"long", 8},
                           {"double", 8},
                           {"int8", 1},
                           {"char", 1},
                           {"byte", 1},
                           {"bool", 1},
                           {"float", 4},
                           {"int", 4}},
                          0);
}

NameId EventNames::idOf(std::string_view text) {
    if (const auto known = ids_.find(text); known != ids_.end()) return known->second;
    const std::string_view start =
        text.substr(0, 100);  // the names of kernels can have thousands of characters
    names_.push_back({std::string(text), roleOfName(text), phaseOfPyTorchName(text), phaseMentionedIn(start),
                      commKindIn(start), commKernelKind(start), runtimeKindOf(start)});
    return ids_[names_.back().text] = static_cast<NameId>(names_.size() - 1);
}

bool EventNames::anyStartsWith(std::string_view prefix) const {
    return std::ranges::any_of(names_,
                               [prefix](const EventName& name) { return name.text.starts_with(prefix); });
}

std::string EventNames::shown(NameId id) const {
    constexpr std::size_t kMaxCharacters = 160;
    std::string text = plainWords((*this)[id].text, 8 * kMaxCharacters);
    for (const std::string_view noise :
         {"void ", "at::native::", "(anonymous namespace)::", "autograd::engine::evaluate_function: "})
        for (std::size_t at = 0; (at = text.find(noise, at)) != std::string::npos;)
            text.erase(at, noise.size());
    return shortened(text, kMaxCharacters);
}

}  // namespace rondo::profiler
