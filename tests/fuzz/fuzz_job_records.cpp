#include <cmath>

#include "engine/base/plain_words.h"
#include "engine/outside/live/watched_job.h"
#include "tests/fuzz/targets.h"

namespace fuzz_job_records {

using namespace rondo;
using namespace rondo::fuzz;

/// The lines arrive a few at a time.
class Lines final : public live::RecordSource {
  public:
    explicit Lines(std::string_view text) : rest_(text) {}
    bool readInto(live::JobRecords& records) override {
        for (int count = 0; count < 6 && !rest_.empty(); ++count) {
            const std::string_view line = rest_.substr(0, rest_.find('\n'));
            rest_.remove_prefix(std::min(rest_.size(), line.size() + 1));
            records.take(line);
        }
        records.endPass(9 * live::kSecond);
        return true;
    }
    bool hasMore() const { return !rest_.empty(); }

  private:
    std::string_view rest_;
};

/// Whatever is accepted gives a possible report, at any time.
static void check(Input input) {
    auto source = std::make_unique<Lines>(textOf(input));
    const Lines& lines = *source;
    NullSink sink;
    live::WatchedJob job(std::move(source), "job", {.viewer = &sink});
    try {
        job.update();
        do {
            const auto [run, report] = job.outcome(profiler::WhatIf{.noStraggler = true, .bandwidth = 2});
            require(report.seconds >= 0 && report.steps >= 0 && std::isfinite(report.outside->stepSeconds));
            require(arePlainWords(report.error) && arePlainWords(report.bottleneck.text()));
            run.publish(report, sink);
        } while (lines.hasMore());
    } catch (const BadInput&) {
        return;
    }
}

static std::vector<std::string> seeds() {
    const std::string start = R"(["rondo_watch",1]
["launcher",1,8000000,null]
["hello",0,10,2,0,"a","t.py"]
["hello",1,12,2,0,"b","t.py"]
["group",0,10,"0",[0,1]]
["group",1,12,"0",[0,1]]
["source",0,10,"t.py","x = 1\n"]
["step",0,10,1,10,900,0.5,[[[5,1],[9,0],[400,2],[600,4],[800,3]],[["0",1,"all_reduce",-1,4,"float32",16,"t.py",3,600,800]]]]
["step",1,12,1,12,905,"diverged",[[[500,2],[700,4]],[["0",1,"all_reduce",-1,4,"float32",16,"t.py",3,700,790]]]]
["step",0,10,2,900,2000,null,[[[50,4],[700,0]],[["0 0>1 7",1,"send",1,4,"float32",16,"t.py",4,50,700]]]]
["step",1,12,2,905,2010,1,[[[600,4],[720,0]],[["0 0>1 7",1,"recv",0,4,"float32",16,"t.py",5,600,720]]]]
["beat",0,10,8000000,9,7000000,4,"t.py",6,0,false,[{"0":2},[["0",2,"barrier",-1,0,"",0,"t.py",6,3000,null]],[0],true]]
)";
    return {
        start +
            R"(["beat",1,12,8000000,9,7000000,4,"t.py",7,0,false,[{"0":1,"0 0>1 0":1},[["0 0>1 0",1,"recv",0,1,"int8",1,"t.py",7,9,null]],[0],true]])",
        start +
            R"(["beat",1,12,8000000,9,7000000,1,"t.py",7,3,true,[{"0":2},[["0",2,"broadcast",0,1,"int8",1,"t.py",7,9,null]],[],false]])",
        start + R"(["exit",1,12,8000000,"ValueError: x","t.py",8]
["blind",0,10,"why"]
["profile",0,10,3]
["hello",0,8500000,1,1,"a","t.py"]
["launcher",1,8900000,1])"};
}

RONDO_FUZZ_TARGET

}  // namespace fuzz_job_records
