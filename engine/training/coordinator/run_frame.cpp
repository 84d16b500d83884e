#include "engine/training/coordinator/run_frame.h"

#include <c10/util/Exception.h>

#include <boost/json/serialize.hpp>
#include <chrono>
#include <iterator>
#include <mutex>
#include <numeric>
#include <ranges>
#include <set>

#include "engine/account/account_words.h"
#include "engine/algorithms/doubts.h"
#include "engine/algorithms/federated/phone_run.h"
#include "engine/algorithms/federated/privacy_guarantee.h"
#include "engine/algorithms/federated/privacy_summary.h"
#include "engine/algorithms/planned_steps.h"
#include "engine/algorithms/representative.h"
#include "engine/algorithms/robustness/attacks.h"
#include "engine/algorithms/updates/client_choice.h"
#include "engine/algorithms/updates/private_round.h"
#include "engine/base/plain_number.h"
#include "engine/base/platform/memory.h"
#include "engine/base/quantity.h"
#include "engine/comm/cluster_links.h"
#include "engine/data/batches/batch_plan.h"
#include "engine/data/dataset.h"
#include "engine/data/images/image_transforms.h"
#include "engine/data/same_data.h"
#include "engine/data/schema_text.h"
#include "engine/diagnosis/diagnosis.h"
#include "engine/estimate/predict_delay.h"
#include "engine/estimate/predict_rounds.h"
#include "engine/model/language_model_plan.h"
#include "engine/model/worker_threads.h"
#include "engine/quantization/float_model.h"
#include "engine/results/measured.h"
#include "engine/results/memory_need.h"
#include "engine/results/memory_remedies.h"
#include "engine/results/run_end.h"
#include "engine/results/run_names.h"
#include "engine/results/simulated_class.h"
#include "engine/settings/run_spec_json.h"
#include "engine/settings/validate.h"
#include "engine/stored/earlier_readings.h"
#include "engine/training/branch/branch.h"
#include "engine/training/branch/branch_state.h"
#include "engine/training/branch/resume_notices.h"
#include "engine/training/checkpoint/checkpoint_guard.h"
#include "engine/training/checkpoint/federated_resume.h"
#include "engine/training/checkpoint/model_data.h"
#include "engine/training/checkpoint/resume.h"
#include "engine/training/checkpoint/start_weights.h"
#include "engine/training/checkpoint/tensor_file.h"
#include "engine/training/checkpoint/weights_file.h"
#include "engine/training/coordinator/entered_scores.h"
#include "engine/training/coordinator/run_periods.h"
#include "engine/training/gpu/gpu_check.h"
#include "engine/training/live/live_model.h"
#include "engine/training/ranks/client_registry.h"
#include "engine/training/ranks/distillation.h"
#include "engine/training/ranks/shared_run.h"
#include "engine/training/tensors/evaluator.h"
#include "engine/training/tensors/machine.h"

namespace rondo {

namespace {

/// Under differential privacy, no statistic of the training data may reach the report.
bool reportsSkew(const RunSpec& spec) {
    return !std::holds_alternative<IidSplit>(spec.split) &&
           !std::holds_alternative<DifferentialPrivacySpec>(spec.privacy);
}

/// Limits the size of the RunEnded event: a run in which each rank sends to each may have a million links.
/// All evaluations and messages were published as events before.
constexpr ReportLimits kMostInEvent{.history = 2000, .links = 50'000};

Samples firstOf(const Samples& all, std::int64_t most) {
    Samples first;
    first.shape = all.shape;
    if (all.size() == 0) return first;
    const std::int64_t count = std::min(most, all.size());
    const auto take = [&](const auto& from, auto& to) {
        to.assign(from.begin(), from.begin() + std::ssize(from) / all.size() * count);
    };
    take(all.pixels, first.pixels);
    take(all.values, first.values);
    take(all.labels, first.labels);
    return first;
}

/// A GPT or Llama reads no data. Blank samples stand in for its global batch, so that batches can be planned.
std::shared_ptr<const Dataset> blankBatch(const DataFacts& facts) {
    const auto samples = static_cast<std::size_t>(*facts.trainSamples);
    const SampleShape shape{{1}, 2};
    return std::make_shared<const Dataset>(Dataset{
        {.shape = shape, .values = std::vector<float>(samples), .labels = std::vector<std::uint8_t>(samples)},
        {.shape = shape}});
}

/// Those of the whole model; empty where they don't fit, which the ranks will say.
std::vector<float> weightsIn(const Checkpoint& checkpoint, const ModelPlan& model) {
    if (checkpoint.spec.weights.modelled) return {};
    try {
        return modelOf(checkpoint, model.input).weights;
    } catch (const BadInput&) {
        return {};
    }
}

std::optional<TestScore> scoreOfCheckpoint(const Checkpoint& checkpoint, const ModelPlan& model,
                                           const Dataset& data) {
    const std::vector<float> weights = weightsIn(checkpoint, model);
    if (std::ssize(weights) != model.parameters()) return std::nullopt;
    HistoryEntry evaluation;
    enterScores(evaluate(Replica(model, weights), data.test), data, evaluation);
    return testScoreOf(evaluation, data.schema);
}

/// `options` with a checkpoint whose compression state, if any, these settings can use.
TrainingOptions withUsableState(TrainingOptions options, const RunSpec& spec) {
    if (!options.resume || keepsCompressionState(options.resume->spec, spec)) return options;
    auto adapted = std::make_shared<Checkpoint>(*options.resume);
    dropCompressionState(adapted->states);
    options.resume = std::move(adapted);
    return options;
}

/// A run that resumes with other settings is a branch of the run that wrote the checkpoint.
std::optional<Fork> forkOfResumed(const Checkpoint& checkpoint, const RunSpec& spec) {
    if (changedTrainingSettings(checkpoint, spec).empty()) return {};
    return Fork{checkpoint.stepsDone, secondsOf(stepTimes(checkpoint.progress).ended), checkpoint.spec};
}

/// For a checkpoint without the fingerprint of its data.
std::string uncheckedDataWarning(const Checkpoint& checkpoint, const RunSpec& spec) {
    std::string text;
    for (const SettingChange& moved : movedData(checkpoint, spec))
        text += "The data has moved from " + moved.before + " to " + moved.now + ". ";
    return text + "The checkpoint has no data fingerprint, so Rondo cannot check that the data is unchanged.";
}

}  // namespace

void requireCheckpoints(const RunSpec& spec, const TrainingOptions& options) {
    Problems problems;
    if (!options.checkpoints.file.empty()) problems = savingProblems(spec);
    if (problems.empty() && options.resume) problems = resumeProblems(*options.resume, spec);
    if (problems.empty() && options.resume) problems = federatedResumeProblems(*options.resume, spec);
    if (problems.empty() && !options.resume && !spec.weights.startFrom.empty())
        if (const auto file = TensorFile::open(spec.weights.startFrom); !file)
            problems.push_back({"model.start_from", file.error()});
    if (problems.empty() && !spec.distill.from.empty())
        if (const auto file = TensorFile::open(spec.distill.from); !file)
            problems.push_back({"distill.teacher", file.error()});
    if (!problems.empty()) throw BadInput(std::move(problems));
}

RunFrame::RunFrame(const RunSpec& spec, RunControl& control, EventSink& sink, const TrainingOptions& options)
    : spec_(spec),
      traits_(traitsOf(spec)),
      control_(control),
      sink_(sink),
      options_(withUsableState(options, spec)),
      run_(options.run),
      resumed_(options_.resume.get()),
      ranks_(static_cast<int>(spec.workers)),
      servers_(traits_.servers),
      numbers_(resumed_ ? numbersToResume(*resumed_, ranks_) : WorkerNumbers()),
      first_{static_cast<std::int32_t>(resumed_ ? resumed_->stepsDone : 0)},
      sequence_{options.run, Rank{kNone}},
      droppedBefore_(sink.dropped()),
      asSaved_(options.resume) {}

double RunFrame::wallSeconds() const {
    const auto now = std::chrono::steady_clock::now();
    return std::chrono::duration<double>(now - began_.value_or(now)).count() +
           (resumed_ ? resumed_->progress.wallSeconds : 0);
}

TrainingResult RunFrame::execute(const DataSource& source) {
    useOneTorchThread();
    platform::keepFreedMemory();
    result_.report.spec = spec_;
    result_.report.libTorch = libTorchVersion();
    try {
        prepare(source);
    } catch (const DataCancelled&) {
        result_.report.status = RunState::Stopped;
        return end();
    } catch (const c10::Error& error) {
        failed(failureText(error));
        throw std::runtime_error(end().report.error);
    } catch (const std::exception& error) {
        failed(error.what());
        end();
        throw;
    }
    began_ = std::chrono::steady_clock::now();
    std::exception_ptr badInput;
    try {
        runToEnd(plannedSteps_);
    } catch (const DataCancelled&) {
        result_.report.status = RunState::Stopped;
    } catch (const c10::Error& error) {
        failed(failureText(error));
    } catch (const BadInput& error) {  // a checkpoint that no rank can restore
        failed(error.what());
        if (resumed_) badInput = std::current_exception();
    } catch (const CommError& error) {
        result_.report.deadlocked = error.kind() == CommError::Kind::Deadlock;
        const bool waits = error.kind() == CommError::Kind::PeerGone || result_.report.deadlocked;
        failed(waits ? withKilledWorkers(error.what()) : error.what());
    } catch (const std::exception& error) {
        failed(error.what());
    }
    result_.report.wallSeconds = wallSeconds();
    TrainingResult result = end();
    if (badInput) std::rethrow_exception(badInput);
    return result;
}

void RunFrame::notice(Notice::Kind kind, std::string text) {
    sink_.publish(Notice{.stamp = stamp(), .kind = kind, .text = std::move(text)});
}

void RunFrame::noticeAboutData(Notice::Kind kind, const std::string& text, std::string forOthers) {
    if (forOthers.empty()) forOthers = result_.report.data.withoutCells(text);
    if (sharesSamples(spec_) || forOthers == text) return notice(kind, text);
    const Stamp now = stamp();
    const Event standIn = Notice{.stamp = now, .kind = kind, .text = std::move(forOthers)};
    sink_.publishPrivately(Notice{.stamp = now, .kind = kind, .text = text}, &standIn);
}

void RunFrame::prepare(const DataSource& source) {
    const auto tell = [&](std::string what) {
        RunStateChanged preparing;
        preparing.stamp = stamp();
        preparing.detail = std::move(what);
        sink_.publish(preparing);
    };
    tell("making the data");
    auto told = std::chrono::steady_clock::now();
    const auto watch = [&](const char* what) {
        return LoadWatch(control_.stopToken(), [&, what](double share) {
            const auto now = std::chrono::steady_clock::now();
            if (now - told < std::chrono::milliseconds(250)) return;
            told = now;
            tell(what + std::to_string(static_cast<int>(100 * share)) + "%");
        });
    };
    const std::vector<std::string> otherData = readData(source, watch("loading the data, "));
    result_.report.data.fromTestRows = std::holds_alternative<DifferentialPrivacySpec>(spec_.privacy);
    if (const std::string& teacher = spec_.distill.from; !teacher.empty())
        data_ = askTeacher(teacher, *data_, watch("computing teacher logits, "), trainingGpuOf(spec_));
    if (options_.phones && std::holds_alternative<DigitsData>(spec_.data))
        data_ = std::make_shared<const Dataset>(withTheLookOfDrawings(*data_));
    if (traits_.hasClients()) split_ = splitAmongClients(spec_, data_->train);
    if (options_.phones) split_ = withPhoneSizedClients(split_);
    own_ = splitAmongWorkers(spec_, data_->train);
    orders_.emplace(data_->train.size(), static_cast<std::uint64_t>(spec_.seed), own_);
    result_.model = planModel(spec_, data_->train.shape);
    followSchema(result_.model, result_.report.data);
    if (options_.phones)
        options_.phones->begin(phoneTaskOf(spec_, result_.model, data_->test), split_.clients());
    requireMemory(memoryForUpdates(spec_, result_.model));
    const auto amounts = traits_.hasClients() ? split_.amounts() : own_.amounts();
    prediction_ = predict(spec_, data_->train.size(), data_->train.shape, amounts);
    prediction_.machines = rankTitles(spec_, data_->schema.clients());
    prediction_.delay =
        predictDelay(spec_, result_.model, data_->train.size(), amounts, prediction_.steps,
                     {.names = clientTitles(spec_, data_->schema.clients()), .numbers = numbers_.first()});
    DataFacts facts{data_->train.shape, data_->train.size()};
    facts.clientNames = data_->schema.clients();
    if (numbers_.areIndices()) {
        addAccount(prediction_, {spec_, facts}, amounts);
    } else {
        prediction_.machines.resize(std::max(prediction_.machines.size(), static_cast<std::size_t>(ranks_)));
        for (int rank = 0; rank < ranks_; ++rank)
            if (std::string& name = prediction_.machines[static_cast<std::size_t>(rank)]; name.empty())
                name = numbers_.nameOf(rank);
    }
    prediction_.cores = sharedCores(spec_);
    addRemedies(*prediction_.memory, {spec_, {data_->train.shape, data_->train.size()}});
    result_.report.memory = prediction_.memory;
    result_.report.parameters = result_.model.parameters();
    result_.report.predicted = toJson(prediction_);
    plannedSteps_ = prediction_.steps.value_or(0);
    requireCheckpoints(spec_, options_);
    if (resumed_) checkResume();
    checkPrivacyGuarantee();
    const std::string drawn = takeInitialWeights();
    if (usesGpu(spec_)) {
        tell("checking the GPU");
        prepareDevice();
    }
    prepareMore();
    publishStart();
    publishDeviceNotices();
    if (!drawn.empty()) notice(Notice::Kind::Information, drawn);
    for (const std::string& warning : otherData) noticeAboutData(Notice::Kind::Warning, warning);
    publishPrivacyNotices();
    if (!resumed_) return;
    options_.branch ? publishPast() : publishHistory();
    publishResumeNotices();
}

void RunFrame::prepareDevice() {
    Report& report = result_.report;
    report.device = ComputeDevice::Cuda;
    std::set<std::string> names(std::from_range, options_.gpusOfMachines);
    // Workers in other processes check their own GPUs, and this process only evaluates on the first.
    for (const TrainingGpu& gpu : availableGpus() | std::views::take(ranksAreProcesses(spec_) ? 1 : ranks_)) {
        checkGpu(gpu, spec_, result_.model);
        names.insert(gpu.name);
    }
    if (names.empty()) throw BadInput(Problem{"device", "cuda is not possible here; use auto or cpu"});
    report.gpu = names | std::views::join_with(std::string_view(", ")) | std::ranges::to<std::string>();
}

void RunFrame::publishDeviceNotices() {
    if (!options_.deviceNote.empty()) notice(Notice::Kind::Warning, options_.deviceNote);
    if (!usesGpu(spec_)) return;
    const std::string& gpu = result_.report.gpu;
    if (spec_.runOn == RunOn::Lab)
        notice(Notice::Kind::Information, "The machines that have a GPU train on it: " + gpu + ".");
    else
        notice(Notice::Kind::Information,
               "The workers train on " + gpu + ", with LibTorch " + libTorchVersion() + ".");
}

void RunFrame::checkPrivacyGuarantee() {
    if (resumed_) epsilonVoidBecause_ = whyEpsilonIsVoid(*resumed_, spec_);
    if (epsilonVoidBecause_.empty()) epsilonVoidBecause_ = whyEpsilonIsVoid(spec_, data_->schema, {});
    if (options_.phones)
        epsilonVoidBecause_ = "the host receives each phone's update before it clips it and adds noise";
    if (epsilonVoidBecause_.empty() || !prediction_.epsilon) return;
    prediction_.epsilon = kUnboundedEpsilon;
    result_.report.predicted = toJson(prediction_);
}

void RunFrame::publishPrivacyNotices() {
    if (!std::holds_alternative<DifferentialPrivacySpec>(spec_.privacy)) return;
    if (!epsilonVoidBecause_.empty()) {
        const bool inherited = resumed_ && !whyEpsilonIsVoid(*resumed_, spec_).empty();
        return notice(Notice::Kind::Warning, std::string(kNoGuarantee) +
                                                 (inherited ? ". It was lost before the checkpoint" : "") +
                                                 ", because " + epsilonVoidBecause_ + ".");
    }
    if (const std::string rows = publicRowsText(spec_); !rows.empty()) notice(Notice::Kind::Warning, rows);
    const auto warnOfModel = [this](const std::string& setting) {
        notice(Notice::Kind::Warning,
               "ε treats the model in " + setting +
                   " as public. If it was trained on these clients' data, the privacy that it spent is not "
                   "counted. Resume from a checkpoint to continue the count.");
    };
    if (!spec_.weights.startFrom.empty()) warnOfModel("model.start_from");
    if (!spec_.distill.from.empty()) warnOfModel("distill.teacher");
}

void RunFrame::publishResumeNotices() {
    const auto warn = [this](std::string text) {
        if (!text.empty()) noticeFromOutside(Notice::Kind::Warning, std::move(text));
    };
    const BranchStart* const branch = options_.branch.get();
    if (!branch) {
        warn(options_.resumeNote);
        warn(resumed_->notice);
        warn(changedSettingsNotice(*resumed_, spec_));
    } else if (!branch->report.changes.empty()) {
        // The user has chosen these changes, and the summary and the legend show them, so they are no
        // warning.
        std::string text = "The branch leaves its parent after " + counted(first_.value, "step") + ", with ";
        for (const std::string& change : branch->report.changes)
            text += change + (&change == &branch->report.changes.back() ? "." : ", ");
        sink_.keep(text);
    }
    if (hasNothingToTrain())
        return warn(
            "There is nothing left to train: " + metCondition_ +
            ". The stop conditions count from the start of the first run, so raise them to train further.");
    for (std::string& lost : lostStateNotices(*resumed_, spec_, branch ? branch->killedWorkers : 0))
        warn(std::move(lost));
    if (ranksAreProcesses(spec_)) warnOfRestart();
}

void RunFrame::warnOfRestart() {
    if (std::string text = restartNotice(*resumed_, spec_); !text.empty() && !hasNothingToTrain())
        noticeFromOutside(Notice::Kind::Warning, std::move(text));
}

/// Returns warnings about a checkpoint or a pretrained model whose data may have been different.
std::vector<std::string> RunFrame::readData(const DataSource& source, const LoadWatch& watch) {
    if (const auto model = languageModelOf(spec_.model)) {
        data_ = blankBatch(tokenDataOf(spec_, *model));
        return {};
    }
    const auto read = [&](const DataSpec& chosen) {
        RunSpec reading = spec_;
        reading.data = chosen;
        return source(reading, watch);
    };
    const std::optional<ImageSchema> trained =
        resumed_ ? resumed_->schema.value_or(DataSchema{}).image : imageSchemaIn(spec_.weights.startFrom);
    const DataSpec data = resumed_ ? spec_.data : dataForModelsOf(spec_);
    if (resumed_)
        data_ = readAsTrained(data, resumed_->schema, read);
    else
        data_ = read(trained && trained->black < 0 ? withScalingOf(*trained, data) : data);
    if (!resumed_ && fromFile())
        data_ = withTargetOfModel(data_, data, storedSchemaIn(spec_.weights.startFrom), read);
    if (Problems problems = regressionProblems(spec_, data_->train.shape); !problems.empty())
        throw BadInput(std::move(problems));
    std::vector<std::string> warnings;
    if (resumed_) {
        readAsItWas();
        requireCheckpoints(spec_, options_);
        if (Problems changed = changedDataProblems(*resumed_, data_->schema); !changed.empty())
            throw BadInput(std::move(changed));
        const bool fingerprinted = resumed_->schema && !resumed_->schema->fingerprint.empty();
        if (!fingerprinted && isFromFiles(spec_.data))
            warnings.push_back(uncheckedDataWarning(*resumed_, spec_));
        if (!resumed_->schema && data_->schema.fromTestRows && !data_->schema.columns.empty())
            warnings.emplace_back(
                "Under differential privacy the preprocessing now comes from the test rows, so the inputs "
                "differ from those before the checkpoint.");
    } else if (fromFile()) {
        warnings.push_back(checkStartingData(spec_.weights.startFrom, data_->schema, "model.start_from"));
    }
    if (!spec_.distill.from.empty())
        warnings.push_back(checkStartingData(spec_.distill.from, data_->schema, "distill.teacher"));
    result_.report.data = normalisedSchema(*data_, spec_.images, trained);
    if (const auto& image = result_.report.data.image; image && image->normalisation.empty() &&
                                                       !image->keepsValues && !trained && !resumed_ &&
                                                       fromFile() && isFromFiles(spec_.data))
        warnings.emplace_back(
            "The pixels range from 0 to 1. If the initial weights were trained on normalised images, set "
            "data.mean and data.std to those values.");
    std::erase(warnings, std::string());
    return warnings;
}

/// A checkpoint of the first edition continues with the data as it was then, even if
/// the model fits today's, too: a text may have as many different bytes as characters, in another order.
void RunFrame::readAsItWas() {
    if (!resumed_->dataAsFirstEdition || !resumeProblems(*resumed_, spec_).empty()) return;
    auto before = readAsFirstEdition(spec_.data, static_cast<std::uint64_t>(spec_.seed));
    if (before && resumeProblems(*resumed_, spec_, planModel(spec_, before->train.shape)).empty())
        data_ = std::make_shared<const Dataset>(std::move(*before));
}

/// Reads them where they aren't drawn from the seed. Says which ones are nevertheless.
std::string RunFrame::takeInitialWeights() {
    if (resumed_ && !resumed_->initialWeights.empty()) {
        const auto there = static_cast<std::int64_t>(resumed_->initialWeights.size());
        if (there != result_.model.parameters())
            throw BadInput(
                Problem{"the checkpoint's initial weights",
                        std::to_string(there) + ", expected " + std::to_string(result_.model.parameters())});
        initialWeights_ = resumed_->initialWeights;
    } else if (!resumed_ && fromFile()) {
        initialWeights_ = firstWeights(spec_, result_.model);
        return takeWeightsFrom(spec_.weights.startFrom, result_.model, initialWeights_);
    }
    return {};
}

std::string RunFrame::conditionMetByCheckpoint() const {
    const char* const unit = traits_.hasClients() ? "round" : "step";
    if (plannedSteps_ > 0 && plannedSteps_ <= first_.value)
        return "the checkpoint already has " + counted(first_.value, unit) + ", and the run ends after " +
               counted(plannedSteps_, unit);
    if (options_.branch || options_.checkpoints.take || first_.value == 0)
        return {};  // a branch, or the replay that leads to it
    return metStopCondition(*resumed_, spec_);
}

/// Checks the checkpoint and plans the steps that are left.
void RunFrame::checkResume() {
    Problems problems = resumeProblems(*resumed_, spec_, result_.model);
    if (!problems.empty()) throw BadInput(std::move(problems));
    const BatchPlan batches(*orders_, spec_.batch, meshOf(spec_).data, spec_.split,
                            BatchPlan::Start{first_, resumed_->place});
    const PrivacyHistory spent = privacyHistoryOf(*resumed_);
    const auto steps =
        plannedSteps(withBudgetAsRounds(spec_, spent), data_->train.size(),
                     [&](std::int64_t epochs) { return std::optional(batches.stepsUntil(epochs)); });
    plannedSteps_ = steps.value_or(0);
    metCondition_ = conditionMetByCheckpoint();
    if (hasNothingToTrain()) {
        plannedSteps_ = first_.value;
        // Ranks in other processes plan their own steps. Simulated ones may still replay up to the
        // checkpoint.
        if (ranksAreProcesses(spec_)) control_.endAtNextBorder();
    }
    if (!prediction_.epsilon) return;
    prediction_.epsilon = accountantOf(spec_, spent)->after(std::max(plannedSteps_, resumed_->stepsDone));
    result_.report.predicted = toJson(prediction_);
}

void RunFrame::publishPast() {
    result_.report.branch = options_.branch->report;
    result_.report.predicted.clear();  // theory describes a run that has the same settings throughout
    for (Event event : options_.branch->past) {
        Stamp& stamp = stampOf(event);
        const Rank producer = stamp.rank;
        stamp = sequence_.stamp(stamp.at);
        stamp.rank = producer;
        if (std::holds_alternative<ValuesPredicted>(event))
            publishSamples(sink_, spec_, std::move(event));
        else
            sink_.publish(std::move(event));
    }
}

void RunFrame::publishHistory() {
    const double began = secondsOf(stepTimes(resumed_->progress).began);
    for (const HistoryEntry& entry : startOf(*resumed_, spec_).progress.history) {
        constexpr double kUnknown = std::numeric_limits<double>::quiet_NaN();
        const Evaluated event = evaluationOf(
            entry, sequence_.stamp(nanosecondsOf(picosecondsOf(began + entry.seconds))), data_->train.shape);
        sink_.publish(event);
        if (entry.backdoorAccuracy || entry.epsilon) {
            TrustMeasured trust;
            trust.stamp = sequence_.stamp(event.stamp.at);
            trust.step = event.step;
            trust.backdoorAccuracy = entry.backdoorAccuracy.value_or(kUnknown);
            trust.epsilon = entry.epsilon.value_or(kUnknown);
            sink_.publish(trust);
        }
        if (!entry.consensusDistance) continue;
        ConsensusMeasured measured;
        measured.stamp = sequence_.stamp(event.stamp.at);
        measured.step = event.step;
        measured.distance = *entry.consensusDistance;
        sink_.publish(measured);
    }
    // The recording must say how the settings changed, so that this run can be branched.
    if (const auto fork = forkOfResumed(*resumed_, spec_)) {
        RunBranched event = eventOf(*fork);
        event.stamp = sequence_.stamp(event.stamp.at);
        sink_.publish(event);
    }
    noticeFromOutside(Notice::Kind::Information,
                      "Resuming from the checkpoint at step " + std::to_string(resumed_->stepsDone) + ".");
}

void RunFrame::noticeFromOutside(Notice::Kind kind, std::string text) {
    sink_.publish(Notice{.stamp = sequence_.stampAfterLast(), .kind = kind, .text = std::move(text)});
}

/// Adds the workers killed by faults to the error of a rank that can't reach another one.
std::string RunFrame::withKilledWorkers(const std::string& why) const {
    std::string lost;
    int workers = 0;
    for (const FaultHappened& fault : result_.report.faults) {
        if (fault.kind != FaultKind::Kill) continue;
        ++workers;
        lost += "worker " + std::to_string(fault.stamp.rank.value) + " was killed before step " +
                std::to_string(fault.step) + ", ";
    }
    if (workers == 0 || traits_.hasClients()) return why;
    // The number of workers never changes on threads and in virtual time.
    const bool fixedWorkers = !cutsModel(spec_) && !traits_.sharding &&
                              (spec_.runOn == RunOn::Threads || spec_.runOn == RunOn::Virtual);
    return lost + "and the other workers cannot continue without " + (workers == 1 ? "it: " : "them: ") +
           why + (fixedWorkers ? ". Set run_on to processes or class to survive the loss of a worker" : "");
}

void RunFrame::failed(std::string why) {
    result_.report.status = RunState::Failed;
    result_.report.error = std::move(why);
}

TrainingResult RunFrame::end() {
    if (options_.live)
        options_.live->finish({static_cast<std::int32_t>(result_.report.steps), result_.weights});
    if (result_.report.status == RunState::Failed && result_.weights.empty() &&
        result_.report.steps > first_.value && traits_.trains && !spec_.weights.modelled)
        noticeFromOutside(Notice::Kind::Warning,
                          "No weights can be saved, because the run failed before a complete model was "
                          "gathered from the workers. Set evaluate_every or save checkpoints to keep one.");
    result_.report.signs = sink_.signs();
    files_.reset();  // after an error, its thread may still be writing
    if (guard_) guard_->conclude(result_.report);
    if (std::string warning = options_.beforeEnd ? options_.beforeEnd(result_) : ""; !warning.empty())
        noticeFromOutside(Notice::Kind::Warning, std::move(warning));
    std::ranges::copy(sink_.sentences(),
                      std::inserter(result_.report.notices, result_.report.notices.begin()));
    if (!assignsThreads(spec_)) result_.report.signs.threads.clear();  // a branch has its parent's events
    if (!reportsSkew(spec_)) result_.report.signs.skew.reset();
    result_.report.eventsDropped = sink_.dropped() - droppedBefore_;
    // The prediction describes only the steps that were made with the present settings.
    const bool forked = result_.report.branch || (resumed_ && forkOfResumed(*resumed_, spec_));
    result_.report.signs.resumed = resumed_ && !result_.report.branch;
    result_.report.signs.resumedWithChanges = forked && !result_.report.branch;
    const ResolvedRun resolved =
        data_ ? ResolvedRun(spec_, {data_->train.shape, data_->train.size()}) : ResolvedRun(spec_, {});
    const auto amounts = traits_.hasClients() ? split_.amounts() : own_.amounts();
    if (periodBottleneck_)
        result_.report.bottleneck = *periodBottleneck_;
    else if (forked || !numbers_.areIndices())
        result_.report.bottleneck = diagnoseSince(*resumed_, resolved, amounts, result_.report, prediction_);
    else
        result_.report.bottleneck = diagnose(result_.report, prediction_, &resolved, amounts);
    if (classStepRatio_) result_.report.predicted[kClassStepRatioKey] = *classStepRatio_;
    if (options_.phones) {
        result_.report.timeSplit.clear();
        result_.report.bottleneck = {
            .cause = "The rounds were paced for the class, so their time shows no bottleneck."};
    }
    publishEnd(sink_, stamp(), result_.report, began_.has_value(), kMostInEvent);
    if (data_)
        result_.firstSamples =
            firstOf(result_.report.data.fromTestRows ? data_->test : data_->train, kMaxCalibrationSamples);
    return std::move(result_);
}

/// The window tells runs apart by this time, so runs that begin side by side must not share it.
static std::int64_t unusedStartTime() {
    using namespace std::chrono;
    static std::mutex mutex;
    static std::int64_t last = 0;
    const std::lock_guard lock(mutex);
    const std::int64_t now = duration_cast<milliseconds>(system_clock::now().time_since_epoch()).count();
    return last = std::max(now, last + 1);
}

void RunFrame::publishStart() {
    RunStarted started;
    started.stamp = stamp();
    started.spec = boost::json::serialize(toStoredJson(spec_));
    started.prediction = boost::json::serialize(result_.report.predicted);
    started.workers = static_cast<std::int32_t>(watchedRanks(spec_));
    started.virtualTime = spec_.runOn == RunOn::Virtual;
    started.parameters = result_.report.parameters;
    started.plannedSteps = plannedSteps_;
    started.unixMilliseconds = unusedStartTime();
    sink_.publish(started);
    if (const auto& numbers = numbers_.first(); !numbers.empty())
        sink_.publish(WorkersPlaced{stamp(), numbers, std::vector<std::uint32_t>(numbers.size()),
                                    std::vector<std::int32_t>(numbers.size())});
    if (auto preview = previewOf(previewedSamples(*data_, traits_.hasClients()))) {
        preview->stamp = stamp();
        publishSamples(sink_, spec_, *std::move(preview));
    }
    if (traits_.hasClients()) {
        std::vector<std::int64_t> seats(options_.phones ? static_cast<std::size_t>(split_.clients()) : 0);
        std::iota(seats.begin(), seats.end(), 0);
        ClientsDescribed clients = describeClients(spec_, split_, data_->train, seats);
        clients.stamp = stamp();
        if (options_.phones)
            clients.devices.assign(seats.size(), static_cast<std::uint8_t>(ClientsDescribed::Seat::Empty));
        sink_.publish(clients);
    }
    if (reportsSkew(spec_) && !options_.phones)
        if (const auto skew = measureSkew(traits_.hasClients() ? split_ : own_, data_->train))
            sink_.publish(SkewMeasured{stamp(), skew->labels, skew->labelsIfIid, skew->features});
    if (!std::holds_alternative<NoAttack>(spec_.attack)) {
        LiarsDescribed described;
        described.stamp = stamp();
        described.liars = selectAttackers(spec_);
        sink_.publish(described);
    }
    const auto inform = [this](const std::string& text) {
        notice(Notice::Kind::Information, text);
        sink_.keep(text);
    };
    if (options_.phones && !isFromFiles(spec_.data))
        inform("The test accuracy is measured on generated digits, not on real handwriting.");
    for (const Problem& doubt : doubtsAbout(spec_, result_.model)) notice(Notice::Kind::Warning, doubt.what);
    if (!prediction_.memory->fits) notice(Notice::Kind::Warning, memoryWarning(*prediction_.memory));
    if (const auto large = largeRunOf(spec_); large && passesPerSpan(large->plan) > 1)
        notice(
            Notice::Kind::Information,
            "A step has too many passes to record one by one, so the timeline adds up the times of every " +
                std::to_string(passesPerSpan(large->plan)) + " consecutive passes of a stage.");
    const std::string unused = unusedSamplesText(traits_.hasClients() ? split_ : own_, *data_,
                                                 traits_.hasClients() ? "client" : "worker");
    if (!unused.empty()) notice(Notice::Kind::Warning, unused);
    if (const DataSchema& schema = result_.report.data; !schema.summary.empty() || !schema.notes.empty())
        noticeAboutData(Notice::Kind::Information, paragraphOf(schema), paragraphOf(schema.withoutCells()));
    for (const std::string& warning : result_.report.data.warnings)
        noticeAboutData(Notice::Kind::Warning, warning + ".");
    const BlasInfo blas = blasInfo();
    if (!blas.optimised)
        notice(Notice::Kind::Warning, "LibTorch is using the slow " + blas.description + ".");
}

bool RunFrame::beginSaving(std::function<void(Rank, const Save&)> give) {
    const Problems problems = savingProblems(spec_);
    if (problems.empty()) {
        const auto tell = [this](Notice::Kind kind, std::string text) {
            noticeFromOutside(kind, std::move(text));
        };
        const auto score = [this](const Checkpoint& found) {
            return scoreOfCheckpoint(found, result_.model, *data_);
        };
        const TrainedWith data{spec_.name, spec_.data, spec_.seed, {}, result_.report.data};
        guard_ = std::make_shared<CheckpointGuard>(
            options_.checkpoints, CheckpointGuard::Run{spec_.model, data, score},
            [this] { return sink_.signs().diverged; }, tell);
        files_.emplace(options_.checkpoints, data_->asFirstEdition,
                       fromFile() ? initialWeights_ : std::vector<float>(), guard_, tell);
        if (!data_->asFirstEdition) files_->describeData(result_.report.data, data_->train.shape);
        files_->nameLibTorch(result_.report.libTorch);
        const CheckpointRule& rule = options_.checkpoints;
        if (hasNothingToTrain() && !options_.branch && !rule.take) files_->keepUnchanged(asSaved_);
        control_.saveAtBorders(first_, rule.file.empty() ? 0 : rule.every, rule.file, std::move(give));
        return true;
    }
    control_.listenToSaves([this, why = textOf(problems)](const std::string& file) {
        noticeFromOutside(Notice::Kind::Warning, "The checkpoint was not saved to " + file + ". " + why);
    });
    return false;
}

void RunFrame::endSaving(bool failed, FunctionRef<std::optional<Checkpoint>()> atEnd) {
    const std::vector<Save> open = control_.stopSaving();
    if (files_) files_->end(open, failed, atEnd);
    files_.reset();
}

ScopeExit RunFrame::publishStates() {
    control_.listen([this](RunState state) {
        RunStateChanged changed;
        changed.stamp = sequence_.stampAfterLast();
        changed.state = state;
        sink_.publish(changed);
    });
    return ScopeExit([this] { control_.listen({}); });
}

void RunFrame::showModel() {
    if (!options_.live) return;
    options_.live->begin({run_, spec_, result_.model, data_});
    std::vector<float> weights = resumed_ ? weightsIn(*resumed_, result_.model) : initialWeights_;
    if (!weights.empty()) options_.live->put(Rank{kNone}, {first_.value, std::move(weights)});
}

}  // namespace rondo
