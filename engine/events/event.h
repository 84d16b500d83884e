#pragma once

#include <cmath>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "engine/base/clock.h"
#include "engine/base/functions.h"
#include "engine/base/ids.h"
#include "engine/base/names.h"
#include "engine/base/result.h"
#include "engine/spec/run_spec.h"

namespace rondo {

// Everything that a run reports. Events are plain values, which don't change once they are published, and
// never contain tensors. Numbers may be NaN or infinite, so that a diverging loss is visible.
//
// Each event has `facts` and `fields`. From these follow what a full queue does with it, its bytes in
// recordings and between processes (RECORDING.md), and whether a host accepts it from other machines. If its
// fields can have impossible values that their types allow, `isPossible` refuses them.

/// What happens to an event if its reader is too slow.
enum class EventClass {
    Transition,  ///< changes what a run is: always kept
    Evaluation,  ///< a result on the test set: dropped, and counted, only when the reader has stopped reading
    Sample,      ///< one measurement among many: dropped, and counted, when the queue is full
    Gauge        ///< only the latest value matters: it replaces the one that waits
};
struct EventFacts {
    EventClass is = EventClass::Transition;
    /// Ranks on other machines may send it. All other events are published by the coordinator or the host.
    bool ranksSendIt = false;
};

enum class Phase : std::uint8_t {
    Preprocess,
    Partition,
    Load,
    Forward,
    BackwardInput,
    BackwardWeight,
    Synchronise,
    Update,
    Recompute,
    Evaluate,
    Wait,
    Other,    ///< computation of a script or trace that belongs to no other phase
    Compress  ///< the modelled time of encoding or decoding gradients
};
constexpr auto namesOf(Phase) {  // as in reports
    return nameList("preprocess", "partition", "load", "forward", "backward_input", "backward_weight",
                    "synchronise", "update", "recompute", "evaluate", "wait", "other", "compress");
}
inline constexpr int kPhases = static_cast<int>(namesOf(Phase{}).size());
/// The phases of Rondo's own runs. Checkpoints and the protocol store exactly this many durations.
inline constexpr int kBuiltInPhases = static_cast<int>(Phase::Other);
/// The phase under which a rank's seconds count a span.
constexpr Phase builtInPhaseOf(Phase phase) {
    return phase == Phase::Compress ? Phase::Update : phase;
}

/// A rank computes and communicates at the same time.
enum class Lane : std::uint8_t { Compute, Communication };
constexpr auto namesOf(Lane) {
    return nameList("compute", "communication");
}

enum class RunState : std::uint8_t { Preparing, Running, Paused, Stopping, Finished, Stopped, Failed };
constexpr auto namesOf(RunState) {
    return nameList("preparing", "running", "paused", "stopping", "finished", "stopped", "failed");
}
inline bool isFinal(RunState s) {
    return s == RunState::Finished || s == RunState::Stopped || s == RunState::Failed;
}

/// Part of every event. `sequence` numbers the events of one producer (a rank, or −1 for the run itself), so
/// that gaps can be seen. `at` is the time since the start of the run, in virtual time for virtual runs; for
/// a span or message, the time of its end.
struct Stamp {
    std::uint32_t run = 0;
    Rank rank{kNone};
    std::uint64_t sequence = 0;
    Nanoseconds at{0};
    bool operator==(const Stamp&) const = default;
};

/// First event of a run. `spec` and `prediction` are JSON texts: the settings, and the figures that theory
/// predicts.
struct RunStarted {
    static constexpr EventFacts facts{.is = EventClass::Transition};
    Stamp stamp;
    std::string spec;
    std::string prediction;
    std::int32_t workers = 0;
    bool virtualTime = false;
    std::int64_t parameters = 0;
    std::int64_t plannedSteps = 0;  ///< 0 when not known beforehand
    std::int64_t unixMilliseconds = 0;
    static void fields(auto& io, auto& e) {
        io(e.stamp, e.spec, e.prediction, e.workers, e.virtualTime, e.parameters, e.plannedSteps,
           e.unixMilliseconds);
    }
    bool operator==(const RunStarted&) const = default;
};
struct RunStateChanged {
    static constexpr EventFacts facts{.is = EventClass::Transition};
    Stamp stamp;
    RunState state = RunState::Preparing;
    std::string detail;  ///< what is being prepared, or why it failed
    static void fields(auto& io, auto& e) { io(e.stamp, e.state, e.detail); }
    bool operator==(const RunStateChanged&) const = default;
};
/// Last event of a run; `report` is the report's JSON text.
struct RunEnded {
    static constexpr EventFacts facts{.is = EventClass::Transition};
    Stamp stamp;
    RunState state = RunState::Finished;
    std::string report;
    static void fields(auto& io, auto& e) { io(e.stamp, e.state, e.report); }
    bool operator==(const RunEnded&) const = default;
};
/// Something the user should know: slow BLAS, overlap that can't help on this machine, divergence.
struct Notice {
    static constexpr EventFacts facts{.is = EventClass::Transition};
    Stamp stamp;
    enum class Kind : std::uint8_t { Information, Warning, Divergence } kind = Kind::Information;
    friend constexpr auto namesOf(Kind) { return nameList("information", "warning", "divergence"); }
    std::int32_t step = kNone;
    std::string text;
    static void fields(auto& io, auto& e) { io(e.stamp, e.kind, e.step, e.text); }
    bool operator==(const Notice&) const = default;
};

/// How well a regression model predicts some samples.
struct RegressionScores {
    double rmse = 0;  ///< in the target's units
    double r2 = 0;    ///< NaN if all targets are equal
    bool operator==(const RegressionScores&) const = default;
};

/// The result of an evaluation of the model on the test set.
struct Evaluated {
    static constexpr EventFacts facts{.is = EventClass::Evaluation};
    Stamp stamp;
    std::int32_t step = 0;
    double trainLoss = std::numeric_limits<double>::quiet_NaN();
    double testLoss = std::numeric_limits<double>::quiet_NaN();
    double testAccuracy = std::numeric_limits<double>::quiet_NaN();
    std::int64_t payloadBytes = 0;  ///< sent so far by all ranks
    /// Replaces the accuracy. Such an event is stored under a type of its own, which older readers skip.
    std::optional<RegressionScores> regression = {};
    std::optional<double> auc = {};  ///< set for two classes; likewise stored under a type of its own
    /// The value of the run's main score (results/metrics.h).
    double score() const { return regression ? regression->r2 : testAccuracy; }
    static void fields(auto& io, auto& e) {
        io(e.stamp, e.step, e.trainLoss, e.testLoss, e.testAccuracy, e.payloadBytes);
        if (e.regression)
            io(e.regression->rmse, e.regression->r2);
        else if (e.auc)
            io(*e.auc);
    }
    bool operator==(const Evaluated&) const = default;
};
/// Two-dimensional data only, at every evaluation: the most likely class over the square [−extent, extent]²,
/// row by row from the top left, `side`×`side` cells; the high 4 bits of a byte are the class, the low 4 how
/// sure the model is (0–15).
struct DecisionBoundary {
    static constexpr EventFacts facts{.is = EventClass::Evaluation};
    Stamp stamp;
    std::int32_t step = 0;
    std::int32_t side = 0;
    float extent = 1;
    std::vector<std::uint8_t> cells;
    static void fields(auto& io, auto& e) { io(e.stamp, e.step, e.side, e.extent, e.cells); }
    bool operator==(const DecisionBoundary&) const = default;
};
/// Some samples of the training data, once per run: (x, y) points of two-dimensional data, or pixels
/// 0–255 of small images, of coloured ones red, green and blue behind each other; `labels` has one entry a
/// sample.
struct DataPreview {
    static constexpr EventFacts facts{.is = EventClass::Transition};
    Stamp stamp;
    std::int32_t width = 0, height = 0;  ///< of an image; 0 for points
    std::vector<std::uint8_t> pixels;
    std::vector<float> points;
    std::vector<std::uint8_t> labels;
    static void fields(auto& io, auto& e) { io(e.stamp, e.width, e.height, e.pixels, e.points, e.labels); }
    bool operator==(const DataPreview&) const = default;
};

/// One thing a rank did, [begin, stamp.at).
struct Span {
    static constexpr EventFacts facts{.is = EventClass::Sample, .ranksSendIt = true};
    Stamp stamp;
    Phase phase = Phase::Forward;
    Lane lane = Lane::Compute;
    bool fused = false;  ///< of BackwardInput: gradients of inputs and weights in one
    std::int32_t step = kNone;
    std::int32_t bucket = kNone;
    Nanoseconds begin{0};
    std::int32_t microBatch = kNone;  ///< of a pipeline stage
    std::int32_t chunk = kNone;       ///< model chunk, of a stage that holds several
    Rank peer{kNone};                 ///< of a wait: whose message ended it
    /// Of Synchronise: data is on its way for the whole span, and waiting has Wait spans of its own.
    /// Otherwise the span has both. It is stored in the byte of `fused`.
    bool transferOnly = false;
    static void fields(auto& io, auto& e) {
        io(e.stamp, e.phase, e.lane);
        io(e.phase == Phase::Synchronise ? e.transferOnly : e.fused, e.step, e.bucket);
        io.before(e.begin, e.stamp.at);
        io.since(2, e.microBatch, e.chunk, e.peer);
    }
    bool operator==(const Span&) const = default;
};
/// One message over one link, from the first byte's departure (`begin`) to the last one's arrival
/// (`stamp.at`). Published by the receiver: `stamp.rank` is `to`.
struct Message {
    static constexpr EventFacts facts{.is = EventClass::Sample, .ranksSendIt = true};
    Stamp stamp;
    Rank from, to;
    std::int64_t payloadBytes = 0, wireBytes = 0;
    std::int32_t step = kNone;
    std::int32_t bucket = kNone;
    std::int32_t chunk = kNone;
    Nanoseconds begin{0};
    std::int32_t microBatch = kNone;  ///< of a pipeline
    Carries carries = Carries::Exchange;
    static void fields(auto& io, auto& e) {
        io(e.stamp, e.from, e.to, e.payloadBytes, e.wireBytes, e.step, e.bucket, e.chunk);
        io.before(e.begin, e.stamp.at);
        io.since(2, e.microBatch, e.carries);
    }
    bool isPossible() const { return from.value >= 0 && to == stamp.rank; }
    bool operator==(const Message&) const = default;
};
/// All ranks finished a step. `loss` is the mean over the global batch, before the step's update.
struct StepCompleted {
    static constexpr EventFacts facts{.is = EventClass::Sample};
    Stamp stamp;
    std::int32_t step = 0;
    std::int32_t epoch = 0;
    double loss = std::numeric_limits<double>::quiet_NaN();
    std::int64_t samples = 0;       ///< of the global batch
    std::int64_t payloadBytes = 0;  ///< sent so far by all ranks
    static void fields(auto& io, auto& e) { io(e.stamp, e.step, e.epoch, e.loss, e.samples, e.payloadBytes); }
    bool operator==(const StepCompleted&) const = default;
};
/// The server `stamp.rank` applied a gradient. `staleness`: how many updates it had made since the parameters
/// with which the gradient was computed.
struct GradientApplied {
    static constexpr EventFacts facts{.is = EventClass::Sample};
    Stamp stamp;
    Rank worker;
    std::int64_t staleness = 0;
    static void fields(auto& io, auto& e) { io(e.stamp, e.worker, e.staleness); }
    bool operator==(const GradientApplied&) const = default;
};
/// So many events were dropped by full queues since the last EventsDropped.
struct EventsDropped {
    static constexpr EventFacts facts{.is = EventClass::Sample, .ranksSendIt = true};
    Stamp stamp;
    std::uint64_t count = 0;
    static void fields(auto& io, auto& e) { io(e.stamp, e.count); }
    bool operator==(const EventsDropped&) const = default;
};

struct Throughput {
    static constexpr EventFacts facts{.is = EventClass::Gauge};
    Stamp stamp;
    double samplesPerSecond = 0;  ///< global samples per second of run time, over about the last half second
    static void fields(auto& io, auto& e) { io(e.stamp, e.samplesPerSecond); }
    bool operator==(const Throughput&) const = default;
};

/// An evaluation where workers have weights of their own: how far they were from their mean, as in the
/// report's consensus_distance.
struct ConsensusMeasured {
    static constexpr EventFacts facts{.is = EventClass::Evaluation};
    Stamp stamp;
    std::int32_t step = 0;
    double distance = 0;
    static void fields(auto& io, auto& e) { io(e.stamp, e.step, e.distance); }
    bool operator==(const ConsensusMeasured&) const = default;
};

/// What rank 0 has sent in compressed form by the end of a step; `error` is the relative length of what the
/// step's sending left out.
struct CompressionMeasured {
    static constexpr EventFacts facts{.is = EventClass::Sample, .ranksSendIt = true};
    Stamp stamp;
    std::int32_t step = 0;
    std::int64_t denseBytes = 0;  ///< that the gradients would have taken
    std::int64_t encodedBytes = 0;
    double error = 0;
    static void fields(auto& io, auto& e) { io(e.stamp, e.step, e.denseBytes, e.encodedBytes, e.error); }
    bool isPossible() const { return step >= 0; }
    bool operator==(const CompressionMeasured&) const = default;
};
/// A fault struck the worker `stamp.rank`, from `stamp.at` on for `seconds` (infinity: until the end); `peer`
/// is the other end of a link, or kNone. In a federated run, `stamp.rank` is a client.
struct FaultHappened {
    static constexpr EventFacts facts{.is = EventClass::Transition, .ranksSendIt = true};
    Stamp stamp;
    FaultKind kind = FaultKind::Slow;
    Rank peer{kNone};
    std::int32_t step = kNone;  ///< the worker's
    double seconds = std::numeric_limits<double>::infinity();
    double factor = 1;
    static void fields(auto& io, auto& e) { io(e.stamp, e.kind, e.peer, e.step, e.seconds, e.factor); }
    bool isPossible() const { return seconds >= 0 && factor >= 0 && std::isfinite(factor); }
    bool operator==(const FaultHappened&) const = default;
};

/// What is known of a machine of the class: when it joins, when its state changes, and when it has been
/// measured anew (once a second at most); also outside of any run (run 0). `member` numbers the machines of
/// one host from 1 on and is never used again; a machine that leaves and returns under its name keeps it.
struct MemberChanged {
    static constexpr EventFacts facts{.is = EventClass::Transition};
    Stamp stamp;
    enum class State : std::uint8_t { Joining, Ready, Training, Lost, Left, Removed } state = State::Joining;
    friend constexpr auto namesOf(State) {
        return nameList("joining", "ready", "training", "lost", "left", "removed");
    }
    std::uint32_t member = 0;
    std::string name;
    Rank rank{kNone};  ///< in the present run
    std::uint32_t cores = 0;
    double gflops = 0;                ///< measured on one core; 0 until it is known
    Nanoseconds roundTrip{0};         ///< to the host
    Nanoseconds clockOffset{0};       ///< its clock less the host's
    Nanoseconds clockUncertainty{0};  ///< the offset is right to within this, both ways
    std::string address;
    std::string detail;  ///< why it is in this state, in words; may be empty
    static void fields(auto& io, auto& e) {
        io(e.stamp, e.state, e.member, e.name, e.rank, e.cores, e.gflops, e.roundTrip, e.clockOffset,
           e.clockUncertainty, e.address, e.detail);
    }
    bool operator==(const MemberChanged&) const = default;
};

/// From step `firstStep` on the run goes on with `workers` ranks: at its start (generation 0), and whenever
/// machines were lost or joined; `why` names them and says what happened.
struct WorldChanged {
    static constexpr EventFacts facts{.is = EventClass::Transition};
    Stamp stamp;
    std::uint32_t generation = 0;
    std::int32_t firstStep = 0;
    std::int32_t workers = 0;
    std::string why;
    static void fields(auto& io, auto& e) { io(e.stamp, e.generation, e.firstStep, e.workers, e.why); }
    bool operator==(const WorldChanged&) const = default;
};

/// How the ranks `stamp.rank` and `peer` of different machines reach each other.
struct RouteChosen {
    static constexpr EventFacts facts{.is = EventClass::Transition, .ranksSendIt = true};
    Stamp stamp;
    Rank peer;
    bool relayed = false;  ///< through the host, since neither reaches the other
    static void fields(auto& io, auto& e) { io(e.stamp, e.peer, e.relayed); }
    bool isPossible() const { return peer.value >= 0; }
    bool operator==(const RouteChosen&) const = default;
};

/// Whether this computer hosts a class that machines can join, and how they join it; outside of any run (run
/// 0). For the teacher only: it holds the code, so it is never recorded and never shown to viewers.
struct RoomChanged {
    static constexpr EventFacts facts{.is = EventClass::Transition};
    Stamp stamp;
    bool open = false;
    std::string url;          ///< wss://192.168.1.20:7077
    std::string others;       ///< further URLs of this computer, one a line
    std::string code;         ///< of workers and viewers: K7M-Q2X-ABCDE-FGHJK
    std::string joinLine;     ///< what a student types
    std::string fingerprint;  ///< of a wss room: 64 hexadecimal digits
    std::string detail;       ///< why it isn't open; may be empty
    std::string pageCode;     ///< of browsers: K7M-Q2X
    bool securePage = false;  ///< the page is served over HTTPS
    static void fields(auto& io, auto& e) {
        io(e.stamp, e.open, e.url, e.others, e.code, e.joinLine, e.fingerprint, e.detail, e.pageCode,
           e.securePage);
    }
    bool operator==(const RoomChanged&) const = default;
};

/// Once in a run where clients train: their samples and devices, by client number.
struct ClientsDescribed {
    static constexpr EventFacts facts{.is = EventClass::Transition};
    Stamp stamp;
    std::int32_t classes = 0;
    /// Of each client and label, client by client; kNotShared: a machine trains the client with data of its
    /// own and doesn't tell the labels.
    std::vector<std::int32_t> samples;
    static constexpr std::int32_t kNotShared = -1;
    /// The DeviceKind of each client, or its Seat in a run with the class's phones. Empty: all are as the
    /// cluster is.
    std::vector<std::uint8_t> devices;
    enum class Seat : std::uint8_t { Empty = 128, Simulated, Phone };
    /// Mean distance of a client's shares of labels from those of all samples, 0 (the same) to 1; of those
    /// that are known, NaN where none is.
    double divergence = 0;
    static void fields(auto& io, auto& e) { io(e.stamp, e.classes, e.samples, e.devices, e.divergence); }
    bool operator==(const ClientsDescribed&) const = default;
};
/// What became of a client that was chosen in `round`; `stamp.at` is when its answer came, or the server
/// stopped waiting for it.
struct ClientReturned {
    static constexpr EventFacts facts{.is = EventClass::Sample, .ranksSendIt = true};
    Stamp stamp;
    enum class Outcome : std::uint8_t {
        Counted,
        Late,     ///< after the deadline, and so lost
        Dropped,  ///< it was gone before it had answered
        Refused,  ///< it sent NaN or infinity, or an impossible number of samples
        LeftOut,  ///< by the server's defence
        Masked    ///< too few others answered, so its masks couldn't be taken off
    } outcome = Outcome::Counted;
    friend constexpr auto namesOf(Outcome) {
        return nameList("counted", "too late", "dropped out", "refused", "left out", "stayed masked");
    }
    std::int32_t client = 0;
    std::int32_t round = 0;      ///< in which it was chosen
    std::int32_t staleness = 0;  ///< updates of the model between what it was given and what it counts in
    Nanoseconds begin{0};        ///< it was chosen
    Nanoseconds received{0};     ///< it had the model
    Nanoseconds trained{0};      ///< it had trained
    std::int64_t samples = 0;    ///< of its own
    std::int64_t bytesDown = 0, bytesUp = 0;
    double joules = 0;
    double loss = std::numeric_limits<double>::quiet_NaN();        ///< mean while it trained
    double updateNorm = std::numeric_limits<double>::quiet_NaN();  ///< length of what it sent
    double cosine = std::numeric_limits<double>::quiet_NaN();      ///< of the angle between that and the mean
    static void fields(auto& io, auto& e) {
        io(e.stamp, e.outcome, e.client, e.round, e.staleness);
        io.before(e.begin, e.stamp.at);
        io.before(e.received, e.stamp.at);
        io.before(e.trained, e.stamp.at);
        io(e.samples, e.bytesDown, e.bytesUp, e.joules, e.loss, e.updateNorm, e.cosine);
    }
    bool isPossible() const {
        return client >= 0 && round >= 0 && staleness >= 0 && joules >= 0 && std::isfinite(joules);
    }
    bool operator==(const ClientReturned&) const = default;
};

/// A model that serves, some times a second of run time. Counts are since the event before, unless said
/// otherwise.
struct ServingMeasured {
    static constexpr EventFacts facts{.is = EventClass::Sample};
    Stamp stamp;
    std::int64_t asked = 0, answered = 0;       ///< so far
    std::int64_t askedAgain = 0;                ///< so far: their machine had vanished
    std::int64_t waiting = 0;                   ///< now, in all queues
    std::int32_t replicas = 0, startingUp = 0;  ///< now
    double busy = 0;                            ///< share of the replicas' time, 0 to 1
    double machineSeconds = 0;                  ///< so far, start-up included
    /// Latencies of the answers in ms; NaN without any.
    double p50 = std::numeric_limits<double>::quiet_NaN(), p95 = p50, p99 = p50;
    /// Answers by latency: bin i holds those from 10^(i/20) µs to the next.
    std::vector<std::int32_t> latencies;
    std::vector<std::int32_t> batches;  ///< number of batches by size; [0] are those of one request
    static void fields(auto& io, auto& e) {
        io(e.stamp, e.asked, e.answered, e.askedAgain, e.waiting, e.replicas, e.startingUp, e.busy,
           e.machineSeconds, e.p50, e.p95, e.p99, e.latencies, e.batches);
    }
    bool operator==(const ServingMeasured&) const = default;
};

/// What a model says to the window's question (control command ask). `stamp.rank`: the worker whose own model
/// it is; kNone where all have the same. Never recorded.
struct ModelAnswered {
    static constexpr EventFacts facts{.is = EventClass::Evaluation};
    Stamp stamp;
    std::int64_t question = 0;  ///< the number that the command gave it
    std::int32_t step = 0;      ///< after which the model had these weights
    std::vector<float> shares;  ///< probability of each class; empty: it can't answer
    std::string text;           ///< of a model of texts: how it goes on; else why there is no answer
    static void fields(auto& io, auto& e) { io(e.stamp, e.question, e.step, e.shares, e.text); }
    bool operator==(const ModelAnswered&) const = default;
};
/// The model on its whole test set (control command examine). Never recorded.
struct ModelExamined {
    static constexpr EventFacts facts{.is = EventClass::Evaluation};
    Stamp stamp;
    std::int32_t step = 0;
    std::int32_t classes = 0;
    std::vector<std::int32_t> counts;  ///< of label l and answer a at [l · classes + a]
    std::string problem;               ///< why there is nothing else; empty: none
    // Some samples of each cell, those that the model was surest of first: their place in the test set,
    // label, answer, and the probability it gave this answer.
    std::vector<std::int32_t> samples, labels, answers;
    std::vector<float> shares;
    std::int32_t width = 0, height = 0;  ///< as in DataPreview
    std::vector<std::uint8_t> pixels;
    std::vector<float> points;
    static void fields(auto& io, auto& e) {
        io(e.stamp, e.step, e.classes, e.counts, e.problem, e.samples, e.labels, e.answers, e.shares, e.width,
           e.height, e.pixels, e.points);
    }
    bool operator==(const ModelExamined&) const = default;
};

/// Once in a run with an attack: who lies, by the number of the client, or of the worker where there are
/// none.
struct LiarsDescribed {
    static constexpr EventFacts facts{.is = EventClass::Transition};
    Stamp stamp;
    std::vector<std::int32_t> liars;  ///< ascending
    static void fields(auto& io, auto& e) { io(e.stamp, e.liars); }
    bool operator==(const LiarsDescribed&) const = default;
};
/// What a defence made of the workers' updates in a step; those of clients are in ClientReturned.
/// `stamp.rank`: the server or worker that judged.
struct UpdatesJudged {
    static constexpr EventFacts facts{.is = EventClass::Sample, .ranksSendIt = true};
    Stamp stamp;
    std::int32_t step = 0;
    std::vector<std::int32_t> workers;
    std::vector<float> lengths, cosines;  ///< as updateNorm and cosine in ClientReturned
    std::vector<std::uint8_t> leftOut;    ///< 1: left out
    static void fields(auto& io, auto& e) { io(e.stamp, e.step, e.workers, e.lengths, e.cosines, e.leftOut); }
    bool isPossible() const {
        return step >= 0 && lengths.size() == workers.size() && cosines.size() == workers.size() &&
               leftOut.size() == workers.size();
    }
    bool operator==(const UpdatesJudged&) const = default;
};
/// With an evaluation: how well the back door works, and what privacy has been spent. NaN where there is
/// none.
struct TrustMeasured {
    static constexpr EventFacts facts{.is = EventClass::Evaluation};
    Stamp stamp;
    std::int32_t step = 0;
    double backdoorAccuracy = std::numeric_limits<double>::quiet_NaN();
    double epsilon = std::numeric_limits<double>::quiet_NaN();
    static void fields(auto& io, auto& e) { io(e.stamp, e.step, e.backdoorAccuracy, e.epsilon); }
    bool operator==(const TrustMeasured&) const = default;
};
/// A picture that a curious server makes of a client's update (control command reconstruct), better from
/// event to event. Never recorded.
struct PictureGuessed {
    static constexpr EventFacts facts{.is = EventClass::Evaluation};
    Stamp stamp;
    std::int64_t question = 0;  ///< the number that the command gave it
    std::int32_t client = 0;
    std::int32_t attempts = 0, mostAttempts = 0;  ///< of the optimisation; equal: this is the last event
    std::int32_t width = 0, height = 0;           ///< as in DataPreview
    std::vector<std::uint8_t> guessed, original;  ///< the original that is most alike
    std::int32_t guessedLabel = kNone, label = kNone;
    double distance = std::numeric_limits<double>::quiet_NaN();  ///< mean squared, of pixels from 0 to 1
    std::string text;  ///< what was in the server's way, such as compression; else why there is no picture
    static void fields(auto& io, auto& e) {
        io(e.stamp, e.question, e.client, e.attempts, e.mostAttempts, e.width, e.height, e.guessed,
           e.original, e.guessedLabel, e.label, e.distance, e.text);
    }
    bool operator==(const PictureGuessed&) const = default;
};
/// How many machines of the room can answer a poll now. Only for the host's window; never recorded.
struct RespondentsChanged {
    static constexpr EventFacts facts{.is = EventClass::Transition};
    Stamp stamp;
    std::int32_t present = 0;
    static void fields(auto& io, auto& e) { io(e.stamp, e.present); }
    bool operator==(const RespondentsChanged&) const = default;
};
/// One of them has answered. Only for the host's window; never recorded.
struct VoteCast {
    static constexpr EventFacts facts{.is = EventClass::Transition};
    Stamp stamp;
    std::string vote;  ///< JSON text (lessons/poll.h)
    static void fields(auto& io, auto& e) { io(e.stamp, e.vote); }
    bool operator==(const VoteCast&) const = default;
};

/// Where workers have weights of their own: each worker's weights as one coordinate, so that a view can show
/// them converge. All events of a run use the same scale, and 0 is the mean of the workers.
struct WeightsProjected {
    static constexpr EventFacts facts{.is = EventClass::Evaluation};
    Stamp stamp;
    std::int32_t step = 0;
    std::vector<float> positions;  ///< by worker
    static void fields(auto& io, auto& e) { io(e.stamp, e.step, e.positions); }
    bool operator==(const WeightsProjected&) const = default;
};

/// From `step` on, each data-parallel replica takes this many samples of a full global batch. Only runs with
/// `batch_split: speed` publish it.
struct BatchDivided {
    static constexpr EventFacts facts{.is = EventClass::Evaluation};
    Stamp stamp;
    std::int32_t step = 0;
    std::vector<std::int32_t> samples;  ///< by replica
    static void fields(auto& io, auto& e) { io(e.stamp, e.step, e.samples); }
    bool operator==(const BatchDivided&) const = default;
};

/// This run shares its first `step` steps with another run, and continues with other settings at `stamp.at`.
struct RunBranched {
    static constexpr EventFacts facts{.is = EventClass::Transition};
    Stamp stamp;
    std::int32_t step = 0;
    std::string parent;  ///< describes the other run, as JSON text (training/branch/)
    static void fields(auto& io, auto& e) { io(e.stamp, e.step, e.parent); }
    bool operator==(const RunBranched&) const = default;
};

/// Names what a script or a traced job did. Its spans and messages have `id` as their `bucket`.
struct LabelDefined {
    static constexpr EventFacts facts{.is = EventClass::Transition};
    Stamp stamp;
    std::int32_t id = 0;  ///< labels are numbered from 0 in the order of their events
    std::string name;     ///< of a call, kernel or rondo.span(); may be empty
    std::string file;     ///< empty if the source is unknown
    std::int32_t line = 0;
    static void fields(auto& io, auto& e) { io(e.stamp, e.id, e.name, e.file, e.line); }
    bool operator==(const LabelDefined&) const = default;
};
/// A source file as it was when the script ran. It is only ever displayed. The script's own file is first.
struct SourceAttached {
    static constexpr EventFacts facts{.is = EventClass::Transition};
    Stamp stamp;
    std::string file, text;
    static void fields(auto& io, auto& e) { io(e.stamp, e.file, e.text); }
    bool operator==(const SourceAttached&) const = default;
};
/// Text that the rank `stamp.rank` of a script printed.
struct OutputWritten {
    static constexpr EventFacts facts{.is = EventClass::Evaluation};
    Stamp stamp;
    std::string text;
    static void fields(auto& io, auto& e) { io(e.stamp, e.text); }
    bool operator==(const OutputWritten&) const = default;
};
/// The report so far of a real job that is being followed, as JSON. RunEnded has the final one.
struct ReportUpdated {
    static constexpr EventFacts facts{.is = EventClass::Evaluation};
    Stamp stamp;
    std::string report;
    static void fields(auto& io, auto& e) { io(e.stamp, e.report); }
    bool operator==(const ReportUpdated&) const = default;
};
/// The browsers that are invited to train. Only for the host's window; never recorded.
struct PhonesChanged {
    static constexpr EventFacts facts{.is = EventClass::Transition};
    Stamp stamp;
    std::int32_t connected = 0, ready = 0;
    std::int32_t attacking = 0;
    /// The mean test accuracy that the phones report for models of their own drawings alone.
    double accuracyAlone = std::numeric_limits<double>::quiet_NaN();
    static void fields(auto& io, auto& e) { io(e.stamp, e.connected, e.ready, e.attacking, e.accuracyAlone); }
    bool operator==(const PhonesChanged&) const = default;
};

/// Images only, with an evaluation: the predicted classes of the first images of the DataPreview.
struct PreviewClassified {
    static constexpr EventFacts facts{.is = EventClass::Evaluation};
    Stamp stamp;
    std::int32_t step = 0;
    std::vector<std::uint8_t> classes;
    static void fields(auto& io, auto& e) { io(e.stamp, e.step, e.classes); }
    bool operator==(const PreviewClassified&) const = default;
};
/// Once in a run whose workers or clients keep their own samples: how much these differ
/// (data/batches/data_skew.h).
struct SkewMeasured {
    static constexpr EventFacts facts{.is = EventClass::Transition};
    Stamp stamp;
    double labels = 0, labelsIfIid = 0, features = 0;
    static void fields(auto& io, auto& e) { io(e.stamp, e.labels, e.labelsIfIid, e.features); }
    bool operator==(const SkewMeasured&) const = default;
};

/// The links and speeds of a class's machines, and what their simulation predicts. It replaces the one
/// before.
struct ClassMeasured {
    static constexpr EventFacts facts{.is = EventClass::Transition};
    Stamp stamp;
    std::string measured;  ///< JSON text (results/simulated_class.h)
    static void fields(auto& io, auto& e) { io(e.stamp, e.measured); }
    bool operator==(const ClassMeasured&) const = default;
};

/// Who holds each rank in the generation that the next WorldChanged begins. A worker keeps its number for the
/// whole run: it is its first rank, or the next unused number if the worker joins later.
struct WorkersPlaced {
    static constexpr EventFacts facts{.is = EventClass::Transition};
    Stamp stamp;
    std::vector<std::int32_t> numbers;
    std::vector<std::uint32_t> members;   ///< as in MemberChanged
    std::vector<std::int32_t> processes;  ///< process ids; 0 unless Rondo has started the worker on its host
    static void fields(auto& io, auto& e) { io(e.stamp, e.numbers, e.members, e.processes); }
    bool isPossible() const { return members.size() == numbers.size() && processes.size() == numbers.size(); }
    bool operator==(const WorkersPlaced&) const = default;
};
/// The fraction of the latest steps' time that real workers on one computer lost to its CPU (CoreWaitMeter).
struct CoreWaited {
    static constexpr EventFacts facts{.is = EventClass::Sample};
    Stamp stamp;
    double fraction = 0;
    static void fields(auto& io, auto& e) { io(e.stamp, e.fraction); }
    bool isPossible() const { return fraction >= 0 && fraction <= 1; }
    bool operator==(const CoreWaited&) const = default;
};
/// What a classifier predicted on the test set at an evaluation. With many classes or clients, only some
/// evaluations have this event, and the last one always does.
struct PredictionsCounted {
    static constexpr EventFacts facts{.is = EventClass::Evaluation};
    Stamp stamp;
    std::int32_t step = 0;
    std::int32_t classes = 0;
    /// The confusion matrix, with a row for each label. `counts` has its nonzero cells in order, and `gaps`
    /// the number of zero cells before each of them.
    std::vector<std::int32_t> gaps, counts;
    std::vector<float> clientAccuracies;  ///< by client; NaN where no test sample stands for a client
    static void fields(auto& io, auto& e) {
        io(e.stamp, e.step, e.classes, e.gaps, e.counts, e.clientAccuracies);
    }
    bool operator==(const PredictionsCounted&) const = default;
};

/// What a regression model predicted for some test samples, in the target's units. It is recorded as often as
/// PredictionsCounted.
struct ValuesPredicted {
    static constexpr EventFacts facts{.is = EventClass::Evaluation};
    Stamp stamp;
    std::int32_t step = 0;
    std::string target;  ///< the column's name; empty if it has none
    std::int64_t testSamples = 0;
    std::vector<float> actual, predicted;
    static void fields(auto& io, auto& e) {
        io(e.stamp, e.step, e.target, e.testSamples, e.actual, e.predicted);
    }
    bool operator==(const ValuesPredicted&) const = default;
};

/// The threads on which each worker computes from `step` on. Only real runs with `worker_threads` publish it.
struct ThreadsAssigned {
    static constexpr EventFacts facts{.is = EventClass::Transition};
    Stamp stamp;
    std::int32_t step = 0;
    std::vector<std::int32_t> threads;  ///< by rank
    static void fields(auto& io, auto& e) { io(e.stamp, e.step, e.threads); }
    bool operator==(const ThreadsAssigned&) const = default;
};

/// Once in a run with a large simulated ring: its Message events are only those that the first `ranks` ranks
/// receive. Spans and totals are complete for all ranks.
struct MessagesLimited {
    static constexpr EventFacts facts{.is = EventClass::Transition};
    Stamp stamp;
    std::int32_t ranks = 0;
    static void fields(auto& io, auto& e) { io(e.stamp, e.ranks); }
    bool isPossible() const { return ranks > 0; }
    bool operator==(const MessagesLimited&) const = default;
};

/// The GPU on which a machine of the class can train. It follows the MemberChanged that makes the machine
/// ready.
struct GpuOffered {
    static constexpr EventFacts facts{.is = EventClass::Transition};
    Stamp stamp;
    std::uint32_t member = 0;
    std::string name;  ///< empty if the machine has none
    static void fields(auto& io, auto& e) { io(e.stamp, e.member, e.name); }
    bool operator==(const GpuOffered&) const = default;
};

using AnyEvent =
    std::variant<RunStarted, RunStateChanged, RunEnded, Notice, Evaluated, DecisionBoundary, DataPreview,
                 Span, Message, StepCompleted, EventsDropped, Throughput, ConsensusMeasured, GradientApplied,
                 CompressionMeasured, FaultHappened, MemberChanged, WorldChanged, RouteChosen, RoomChanged,
                 ClientsDescribed, ClientReturned, ServingMeasured, ModelAnswered, ModelExamined,
                 LiarsDescribed, UpdatesJudged, TrustMeasured, PictureGuessed, RespondentsChanged, VoteCast,
                 WeightsProjected, BatchDivided, RunBranched, LabelDefined, SourceAttached, OutputWritten,
                 ReportUpdated, PhonesChanged, PreviewClassified, SkewMeasured, ClassMeasured, WorkersPlaced,
                 CoreWaited, PredictionsCounted, ValuesPredicted, ThreadsAssigned, MessagesLimited,
                 GpuOffered>;
inline constexpr std::size_t kEventTypes = std::variant_size_v<AnyEvent>;

/// One event of any type. Copies, moves and comparisons are compiled once, in event.cpp, not in every source
/// that handles events.
class Event : public AnyEvent {
  public:
    using AnyEvent::AnyEvent;
    Event() noexcept;
    Event(const Event&);
    Event(Event&&) noexcept;
    Event& operator=(const Event&);
    Event& operator=(Event&&) noexcept;
    ~Event();
    bool operator==(const Event&) const;
    friend bool operator<(const Event&, const Event&) = delete;  ///< Qt's signals ask whether there is one
};

const EventFacts& factsOf(const Event& event);
inline EventClass classOf(const Event& event) {
    return factsOf(event).is;
}
const Stamp& stampOf(const Event& event);
Stamp& stampOf(Event& event);

/// Of the format that is written. Version 1, without the fields of pipelines, is read too.
inline constexpr int kRecordingVersion = 2;

/// Appends one event as RECORDING.md says: a type byte, then its fields.
void encode(const Event& event, std::vector<std::byte>& out);

/// Reads one event and advances `bytes` past it. Lengths are checked against what is there before anything is
/// allocated; a problem leaves `bytes` where it was. Instead of an event that only a later program knows
/// there is an EventsDropped of none. `version`: of the format they were written in.
Result<Event> decode(std::span<const std::byte>& bytes, int version = kRecordingVersion);

}  // namespace rondo
