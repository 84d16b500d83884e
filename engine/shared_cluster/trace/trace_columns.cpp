#include "engine/shared_cluster/trace/trace_columns.h"

#include <algorithm>
#include <cctype>
#include <tuple>
#include <utility>

#include "engine/base/typed_input.h"
#include "engine/data/cells/cell_number.h"
#include "engine/shared_cluster/trace/sacct.h"
#include "engine/shared_cluster/trace/time_cell.h"
#include "engine/shared_cluster/trace/trace_values.h"

namespace rondo {

namespace {

using NameWords = std::vector<std::string>;

/// A name matches if its words, without the fillers, spell one of the stems. The best stem comes first.
struct RoleNames {
    NameWords stems, fillers;
    bool hasUnit = false;
};

struct TraceVocabulary {
    NameWords ofTimes{"job", "time", "timestamp", "ts",    "date", "datetime",
                      "at",  "in",   "unix",      "epoch", "utc"};
    RoleNames arrival{{"submit", "submitted", "submission", "submittime", "arrival", "arrive", "arrived",
                       "arrivaltime", "creation", "created", "create", "enqueued", "eligible", "release"},
                      ofTimes,
                      true};
    RoleNames start{{"start", "started", "starttime", "scheduled", "begin", "launch"}, ofTimes, true};
    RoleNames end{
        {"end", "ended", "endtime", "finish", "finished", "deletion", "completed", "stop"}, ofTimes, true};
    RoleNames duration{{"duration", "elapsed", "runtime", "run", "running", "execution", "exec", "service",
                        "length", "walltime", "wall", "wallclock"},
                       {"job", "time", "in", "raw", "total"},
                       true};
    RoleNames anyTime{{""}, {"time", "timestamp", "date", "datetime"}, true};
    NameWords ofCounts{"num",       "number", "n",         "nb",      "no",       "of",   "count",
                       "cnt",       "total",  "requested", "request", "requests", "req",  "required",
                       "needed",    "demand", "allocated", "alloc",   "assigned", "used", "resource",
                       "resources", "list",   "nvidia",    "com",     "job"};
    RoleNames devices{
        {"gpu",     "gpus",      "ngpu",    "ngpus",       "numgpu",       "numgpus", "gpucount",
         "gpunum",  "device",    "devices", "accelerator", "accelerators", "tres",    "gres",
         "gresgpu", "alloctres", "reqtres", "allocgres",   "reqgres",      "plangpu", "gpulimit"},
        ofCounts};
    RoleNames devicesPerNode{{"gpuspernode", "gpupernode"}, ofCounts};
    RoleNames nodes{{"nodes", "node", "nnodes"}, ofCounts};
    RoleNames devicesPerWorker{{"gpusperworker", "gpuperworker", "gpusperinstance", "gpuperinstance",
                                "gpusperreplica", "gpuspertask"},
                               ofCounts};
    RoleNames workers{{"workers", "worker", "instances", "instance", "inst", "replicas", "tasks", "ntasks"},
                      ofCounts};
    RoleNames state{{"state", "status"}, {"job"}};
    RoleNames name{{"name", "jobname", "job", "jobid", "jobidraw", "id"}, {}};
    RoleNames id{{"jobidraw", "jobid"}, {}};
    /// In Alibaba's traces, the GPUs are those of one instance, although their column's name does not say so.
    RoleNames instances{{"instnum", "numinst", "instancenum", "numinstances", "workernum"}, {}};
};
const TraceVocabulary& traceVocabulary() {
    static const TraceVocabulary kVocabulary;
    return kVocabulary;
}

/// "submitTime (ms)" has the words submit, time and ms.
NameWords wordsOfColumnName(const std::string& name) {
    NameWords words;
    unsigned char previous = ' ';
    for (const unsigned char c : name) {
        const bool begins = !std::isalnum(previous) || (std::islower(previous) && std::isupper(c));
        previous = c;
        if (!std::isalnum(c)) continue;
        if (begins) words.emplace_back();
        words.back() += static_cast<char>(std::tolower(c));
    }
    return words;
}

/// The position of the name among the role's stems, or their number if it has none of them.
std::size_t rankOfName(const std::string& name, const RoleNames& role) {
    const NameWords words = wordsOfColumnName(name);
    if (words.empty()) return role.stems.size();
    std::string stem;
    for (const std::string& word : words)
        if (std::ranges::count(role.fillers, word) == 0 &&
            !(role.hasUnit && timeUnitNamed(word) != TimeUnit::Auto))
            stem += word;
    return static_cast<std::size_t>(std::ranges::find(role.stems, stem) - role.stems.begin());
}

bool hasRole(const std::string& name, const RoleNames& role) {
    return rankOfName(name, role) < role.stems.size();
}

bool hasNameWord(const std::string& name, const NameWords& words) {
    const NameWords own = wordsOfColumnName(name);
    return std::ranges::find_first_of(own, words) != own.end();
}

/// False for a column of GPU models, or of resource lists from a site that does not track GPUs.
bool holdsCounts(const TraceTable& trace, std::size_t column) {
    return std::ranges::any_of(readWords(trace, column, {}).words, [](const std::string& cell) {
        return cellNumber(cell).value > 0 || gpusInTres(cell) > 0;
    });
}

/// Finds the columns of `sacct --noheader` that tell jobs from other rows by their first cells.
void findSacctColumns(const TraceTable& trace, TraceColumns& columns) {
    constexpr std::size_t kSampledRows = 200;
    const auto rows = trace.file.table.beginning(kSampledRows);
    const auto find = [&](TraceColumns::Index& chosen, const auto& matches) {
        for (const std::vector<std::string>& row : rows)
            if (const auto cell = std::ranges::find_if(row, matches); !chosen && cell != row.end())
                chosen = static_cast<std::size_t>(cell - row.begin());
    };
    find(columns.id, [](std::string_view cell) {
        const std::size_t end = cell.find_first_not_of("0123456789_");
        if (end == 0 || end == std::string_view::npos) return false;
        return cell.substr(end) == "+" || (cell[end] == '.' && isSlurmStepName(cell.substr(end + 1)));
    });
    find(columns.name, [](std::string_view cell) { return cell == "batch" || cell == "extern"; });
    find(columns.state, [](std::string_view cell) { return cell == "COMPLETED" || cell == "RUNNING"; });
}

/// Gives each column at most one role.
class ColumnChooser {
  public:
    explicit ColumnChooser(const TraceTable& trace) : trace_(trace), taken_(trace.names.size()) {}

    TraceColumns::Index named(const std::string& wanted, const char* setting) {
        if (wanted.empty()) return std::nullopt;
        const auto own = std::ranges::find(trace_.names, wanted);
        const std::size_t column = own != trace_.names.end()
                                       ? static_cast<std::size_t>(own - trace_.names.begin())
                                       : trace_.file.columnCalled(wanted, setting);
        taken_[column] = true;
        return column;
    }
    /// Leaves a column that is already chosen as it is.
    void guess(TraceColumns::Index& chosen, const RoleNames& role) {
        if (chosen) return;
        std::size_t best = role.stems.size();
        for (std::size_t column = 0; column < taken_.size(); ++column) {
            const Table::Column& cells = trace_.file.table.columns()[column];
            const std::size_t rank = rankOfName(trace_.names[column], role);
            if (taken_[column] || rank >= best || cells.numbers + cells.words == 0) continue;
            best = rank;
            chosen = column;
        }
        if (chosen) taken_[*chosen] = true;
    }
    /// Like guess(), but among several candidates it prefers one that holds counts, then a count to a plain
    /// "gpu", which may be a flag, and then what was allocated to what was requested.
    void guessCount(TraceColumns::Index& chosen, const RoleNames& role) {
        constexpr std::size_t kMaxCandidates = 8;
        std::vector<std::size_t> candidates;
        while (!chosen && candidates.size() < kMaxCandidates) {
            TraceColumns::Index next;
            guess(next, role);
            if (!next) break;
            candidates.push_back(*next);
        }
        if (candidates.empty()) return;
        chosen = std::ranges::min(candidates, {}, [this](std::size_t column) {
            const std::string& name = trace_.names[column];
            return std::tuple(!holdsCounts(trace_, column), sameName(name, "device"), sameName(name, "gpu"),
                              !hasNameWord(name, {"alloc", "allocated"}));
        });
    }

  private:
    const TraceTable& trace_;
    std::vector<bool> taken_;
};

void chooseDevices(const TraceTable& trace, const TraceOptions& options, ColumnChooser& chooser,
                   TraceColumns& columns) {
    const TraceVocabulary& names = traceVocabulary();
    for (const RoleNames* role : {&names.devices, &names.devicesPerNode, &names.devicesPerWorker})
        chooser.guessCount(columns.devices, *role);
    if (!columns.devices) return;
    const std::string& name = trace.names[*columns.devices];
    columns.devicesInPercent = sameName(name, "plan_gpu");
    if (sameName(options.instances, "none")) return;
    columns.instances = chooser.named(options.instances, "trace.instances");
    if (hasNameWord(name, {"total", "tres"})) return;
    chooser.guessCount(columns.instances, hasRole(name, names.devicesPerNode)     ? names.nodes
                                          : hasRole(name, names.devicesPerWorker) ? names.workers
                                                                                  : names.instances);
}

}  // namespace

TraceColumns chooseTraceColumns(const TraceTable& trace, const TraceOptions& options) {
    const TraceVocabulary& names = traceVocabulary();
    ColumnChooser chooser(trace);
    TraceColumns columns{.arrival = chooser.named(options.arrival, "trace.arrival"),
                         .devices = chooser.named(options.devices, "trace.devices"),
                         .name = chooser.named(options.name, "trace.name"),
                         .duration = chooser.named(options.duration, "trace.duration"),
                         .start = chooser.named(options.start, "trace.start"),
                         .end = chooser.named(options.end, "trace.end")};
    if (columns.duration && (columns.start || columns.end))
        throw BadInput(Problem{"trace.duration", "choose either a duration, or a start and an end"});
    if (!columns.start && !columns.end) chooser.guess(columns.duration, names.duration);
    chooser.guess(columns.arrival, names.arrival);
    chooser.guess(columns.start, names.start);
    if (!columns.arrival) columns.arrival = columns.start;
    chooser.guess(columns.arrival, names.anyTime);
    if (!columns.duration) chooser.guess(columns.end, names.end);
    if (!columns.end) chooser.guess(columns.duration, names.anyTime);
    columns.recordedStart = columns.start;
    columns.recordedEnd = columns.end;
    chooser.guess(columns.recordedEnd, names.end);
    if (columns.duration)
        columns.start.reset();
    else if (!columns.start)
        columns.start = columns.arrival;

    chooseDevices(trace, options, chooser, columns);
    chooser.guess(columns.state, names.state);
    chooser.guess(columns.name, names.name);
    ColumnChooser(trace).guess(columns.id, names.id);  // it may also be the name
    if (!trace.file.table.hasHeader()) findSacctColumns(trace, columns);
    return columns;
}

bool isTraceColumnName(const std::string& name) {
    const TraceVocabulary& names = traceVocabulary();
    return std::ranges::any_of(
        std::array{&names.arrival, &names.start, &names.end, &names.duration, &names.devices, &names.name},
        [&](const RoleNames* role) { return hasRole(name, *role); });
}

TimeUnit timeUnitInName(const std::string& name) {
    const NameWords words = wordsOfColumnName(name);
    return words.empty() ? TimeUnit::Auto : timeUnitNamed(words.back());
}

}  // namespace rondo
