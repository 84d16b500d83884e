#include "engine/training/checkpoint/weights_file.h"

#include <algorithm>
#include <array>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <cmath>
#include <filesystem>

#include "engine/algorithms/pipeline/stage_plan.h"
#include "engine/base/atomic_file.h"
#include "engine/base/half_float.h"
#include "engine/base/json/read_json.h"
#include "engine/base/plain_number.h"
#include "engine/base/text.h"
#include "engine/base/user_path.h"
#include "engine/base/version.h"
#include "engine/data/images/image_transforms.h"
#include "engine/data/same_data.h"
#include "engine/data/sources/data_files.h"
#include "engine/model/language_model.h"
#include "engine/results/step_meters.h"
#include "engine/settings/run_spec_json.h"
#include "engine/spec/data_paths.h"
#include "engine/stored/earlier_readings.h"
#include "engine/training/checkpoint/match_tensors.h"
#include "engine/training/checkpoint/resume.h"

namespace rondo {

namespace {

/// The entry of the metadata that says which model a weights file holds.
constexpr const char* kModelEntry = "rondo_model";
/// The one that says what it was trained with.
constexpr const char* kTrainedEntry = "rondo_trained";
constexpr const char* kSchemaEntry = "rondo_schema";
constexpr float kPastHalves = 65'520;  ///< the least that half precision rounds to infinity

/// The model's settings, and the samples that it is for.
std::string noteOf(const ModelSpec& model, const SampleShape& input) {
    RunSpec spec;
    spec.model = model;
    return boost::json::serialize(
        boost::json::object{{"model", toJson(spec).at("model")},
                            {"input", boost::json::array(input.dims.begin(), input.dims.end())},
                            {"classes", input.classes},
                            {"positions", input.positions}});
}

/// `folder`: that of the file.
std::string noteOf(const TrainedWith& trained, const std::string& folder) {
    RunSpec spec;
    spec.data = trained.data;
    changePaths(spec.data, [&](const std::string& path) { return sharedPath(folder, path); });
    boost::json::array ranges;
    for (const auto& [min, max] : trained.ranges) ranges.push_back(boost::json::array{min, max});
    return boost::json::serialize(boost::json::object{{"name", trained.run},
                                                      {"seed", trained.seed},
                                                      {"data", toJson(spec).at("data")},
                                                      {"ranges", std::move(ranges)},
                                                      {kVersionKey, programVersion()}});
}

/// Finds the data of a model in `folder`. Checkpoints and older files have whole paths, which may be those of
/// another computer.
void findData(DataSpec& data, const std::string& folder) {
    changePaths(data, [&](const std::string& written) {
        std::error_code error;
        std::string path = resolvedPath(written, folder);
        if (written.empty() || std::filesystem::exists(path, error)) return path;
        const std::string beside = resolvedPath(std::filesystem::path(path).filename().string(), folder);
        return std::filesystem::exists(beside, error) ? beside : path;
    });
}

/// Empty if there is one that can't be.
ActivationRanges rangesIn(const boost::json::array& all) {
    ActivationRanges ranges;
    for (const auto& entry : all) {
        const auto* pair = entry.if_array();
        if (!pair || pair->size() != 2 || !pair->front().is_number() || !pair->back().is_number()) return {};
        const float min = pair->front().to_number<float>(), max = pair->back().to_number<float>();
        if (!(min <= 0 && max >= 0) || !std::isfinite(max - min)) return {};
        ranges.push_back({min, max});
    }
    return ranges;
}

/// None if it isn't as this Rondo writes it: the weights can be used all the same.
std::optional<TrainedWith> trainedFrom(const std::string& note, const std::string& folder) {
    const JsonText read = readJson(note);
    const boost::json::object* all = read ? read.value.if_object() : nullptr;
    if (!all) return {};
    boost::json::object settings;
    for (const char* key : {"name", "seed", "data"})
        if (const auto* value = all->if_contains(key)) settings[key] = *value;
    if (settings.size() != 3) return {};
    if (const auto* writer = all->if_contains(kVersionKey)) settings[kVersionKey] = *writer;
    RunSpec spec;
    Problems problems;
    readStored(spec, settings, problems);
    if (!problems.empty()) return {};
    findData(spec.data, folder);
    const auto* ranges = all->if_contains("ranges");
    return TrainedWith{spec.name, spec.data, spec.seed,
                       ranges && ranges->is_array() ? rangesIn(ranges->get_array()) : ActivationRanges()};
}

TrainedWith trainedBy(const RunSpec& spec) {
    return {spec.name, spec.data, spec.seed,
            {},        {},        std::holds_alternative<DifferentialPrivacySpec>(spec.privacy)};
}

SampleShape shapeAsReleased(const DataSpec& data) {
    try {
        return inspectData(asReleased(data)).shape;
    } catch (const BadInput&) {
        return inspectData(data).shape;
    }
}

/// The shape of the samples; empty if there can be none like that.
SampleShape inputIn(const boost::json::object& note) {
    const auto number = [](const boost::json::value* value) {
        const std::int64_t* count = value ? value->if_int64() : nullptr;
        return count && *count > 0 && *count <= 1'000'000 ? *count : 0;
    };
    SampleShape shape{{}, number(note.if_contains("classes")), number(note.if_contains("positions"))};
    const auto* input = note.if_contains("input");
    if (input && input->is_array() && (input->get_array().size() == 1 || input->get_array().size() == 3))
        for (const auto& length : input->get_array()) shape.dims.push_back(number(&length));
    constexpr std::int64_t kMostFeatures = 10'000'000;
    const bool possible = shape.classes > 0 && shape.positions > 0 && !shape.dims.empty() &&
                          shape.features() > 0 && shape.features() <= kMostFeatures &&
                          (!shape.isSequence() || shape.dims == std::vector{shape.positions});
    return possible ? shape : SampleShape{};
}

SavedModel modelFrom(const std::string& file, const std::string& note) {
    const JsonText read = readJson(note);
    const boost::json::object* all = read ? read.value.if_object() : nullptr;
    const auto* model = all ? all->if_contains("model") : nullptr;
    const SampleShape shape = all ? inputIn(*all) : SampleShape{};
    if (!model || shape.dims.empty()) throw BadInput(Problem{file, "has an invalid model description"});
    RunSpec spec;
    Problems problems;
    readInto(spec, boost::json::object{{"model", *model}}, problems);
    const auto* transformer = std::get_if<TransformerModel>(&spec.model);
    const bool fits = !languageModelOf(spec.model) && shape.isSequence() == (transformer != nullptr) &&
                      (!transformer || transformer->width % transformer->heads == 0);
    if (!fits || !problems.empty())
        throw BadInput(Problem{file, "contains a model that this version of Rondo does not support" +
                                         (problems.empty() ? "" : ": " + textOf(problems))});
    return {planModel(spec.model, shape), {}, {}, spec.model};
}

void requireWeights(const RunSpec& spec) {
    if (languageModelOf(spec.model))
        throw BadInput(
            Problem{"model.kind", std::string(nameOf(spec.model)) + " is shape-only, so it has no weights"});
}

/// Of a model in parts: those of the first replica have everything.
std::vector<float> fromParts(const Checkpoint& checkpoint, const SampleShape& input) {
    const ModelPlan model = planModel(checkpoint.spec, input);
    const StagePlan stages = planStages(checkpoint.spec, model);
    std::vector<float> whole(static_cast<std::size_t>(model.parameters()));
    for (int rank = 0; rank < stages.mesh.pipeline * stages.mesh.tensor; ++rank) {
        const RankState state = checkpoint.states.of(Rank{rank});
        const std::vector<float>* own = findFloats(state, "weights");
        std::span<const float> rest = own ? std::span(*own) : std::span<const float>();
        for (const ModelPart& part : partsOf(model, stages, placeOf(stages.mesh, Rank{rank}))) {
            const auto floats = static_cast<std::size_t>(part.parameters());
            if (rest.size() < floats) return {};
            part.put(rest.first(floats), whole);
            rest = rest.subspan(floats);
        }
    }
    return whole;
}

std::vector<float> meanOfWorkers(const RankStates& states) {
    ConsensusMeter meter(states.workers);
    std::vector<float> mean;
    for (int rank = 0; rank < states.workers; ++rank) {
        const RankState state = states.of(Rank{rank});
        const std::vector<float>* own = findFloats(state, "weights");
        if (!own) return {};
        if (auto consensus = meter.add(0, *own)) mean = std::move(consensus->mean);
    }
    return mean;
}

/// The file's beginning: each tensor with its place, in the plan's order.
std::string weightsHeader(const ModelPlan& plan, boost::json::object metadata, std::string_view type,
                          std::size_t bytesOfWeight) {
    namespace json = boost::json;
    json::object header;
    header["__metadata__"] = std::move(metadata);
    std::size_t offset = 0;
    for (const LayerPlan& layer : plan.layers)
        for (const OpPlan& op : layer.ops)
            for (const TensorPlan& tensor : op.tensors) {
                const std::size_t bytes = bytesOfWeight * static_cast<std::size_t>(tensor.elements());
                header[tensor.name] = {{"dtype", type},
                                       {"shape", json::array(tensor.shape.begin(), tensor.shape.end())},
                                       {"data_offsets", {offset, offset + bytes}}};
                offset += bytes;
            }
    std::string text = json::serialize(header);
    text.resize((text.size() + 7) / 8 * 8, ' ');  // the data starts aligned
    return text;
}

}  // namespace

Problems writeWeights(const std::string& file, const ModelSpec& model, const ModelPlan& plan,
                      std::span<const float> weights, const std::optional<TrainedWith>& trained,
                      Precision precision) {
    if (static_cast<std::int64_t>(weights.size()) != plan.parameters())
        return {{file,
                 std::to_string(weights.size()) + " weights, expected " + std::to_string(plan.parameters())}};
    std::vector<std::uint16_t> halves;
    if (precision == Precision::Half) {
        const auto large = std::ranges::find_if(weights, [](float w) { return std::abs(w) >= kPastHalves; });
        if (large != weights.end())
            return {{file, "the weight " + roundedNumber(*large) +
                               " overflows fp16, which needs magnitudes below 65,520"}};
        halves.resize(weights.size());
        std::ranges::transform(weights, halves.begin(), halfOf);
    }
    // "pt": names and shapes are PyTorch's, which some of its libraries want to be told.
    boost::json::object metadata{
        {"format", "pt"}, {kVersionKey, programVersion()}, {kModelEntry, noteOf(model, plan.input)}};
    if (trained)
        metadata[kTrainedEntry] = noteOf(*trained, std::filesystem::path(file).parent_path().string());
    if (trained && trained->schema)
        metadata[kSchemaEntry] = boost::json::serialize(toJson(trained->schema->shareable()));
    if (trained && trained->bestScore) metadata[kBestScoreEntry] = toText(*trained->bestScore);
    const std::string header = weightsHeader(plan, std::move(metadata), halves.empty() ? "F32" : "F16",
                                             halves.empty() ? sizeof(float) : sizeof(std::uint16_t));
    const std::uint64_t size = header.size();
    std::array<std::byte, 8> length;
    for (std::size_t i = 0; i < length.size(); ++i) length[i] = static_cast<std::byte>(size >> (8 * i));
    AtomicFile out(file);
    out.write(length);
    out.write(std::as_bytes(std::span(header)));
    out.write(halves.empty() ? std::as_bytes(weights) : std::as_bytes(std::span(halves)));
    return out.finish();
}

std::optional<DataSchema> schemaIn(const TensorFile& opened, const std::string& file) {
    const bool checkpoint = isCheckpoint(opened);
    const auto entry = opened.metadata().find(checkpoint ? "checkpoint" : kSchemaEntry);
    if (entry == opened.metadata().end()) return {};
    const JsonText read = readJson(entry->second);
    const boost::json::value* written = &read.value;
    if (checkpoint)
        written = read.value.is_object() ? read.value.get_object().if_contains("schema") : nullptr;
    if (!written) return {};
    auto schema = schemaFrom(*written, file);
    if (!schema) throw BadInput(schema.problems());
    return std::move(*schema);
}

std::optional<TestScore> bestScoreIn(const TensorFile& file) {
    const auto entry = file.metadata().find(kBestScoreEntry);
    return entry == file.metadata().end() ? std::nullopt : testScoreFrom(entry->second);
}

bool isCheckpoint(const TensorFile& file) {
    const auto format = file.metadata().find("format");
    return format != file.metadata().end() && format->second == "rondo checkpoint";
}

bool saysItsModel(const TensorFile& file) {
    return isCheckpoint(file) || file.metadata().contains(kModelEntry);
}

SavedModel modelOf(const Checkpoint& checkpoint, const SampleShape& input) {
    requireWeights(checkpoint.spec);
    const RankStates& states = checkpoint.states;
    const MeshShape mesh = meshOf(checkpoint.spec);
    const int needed = cutsModel(checkpoint.spec) ? mesh.pipeline * mesh.tensor : 1;
    if (states.workers < needed)
        throw BadInput(Problem{"", "the checkpoint has " + counted(states.workers, "worker") + ", expected " +
                                       std::to_string(needed) + " or more"});
    SavedModel saved{planModel(checkpoint.spec.model, input), {}, {}, checkpoint.spec.model};
    if (!checkpoint.finalWeights.empty())
        saved.weights = checkpoint.finalWeights;
    else if (cutsModel(checkpoint.spec))
        saved.weights = fromParts(checkpoint, input);
    else if (!traitsOf(checkpoint.spec).replicasAgree)
        saved.weights = meanOfWorkers(states);
    else if (serversOf(checkpoint.spec) > 0)
        saved.weights = weightsOfServers(states);
    else if (const RankState state = states.of(Rank{0});
             const std::vector<float>* own = findFloats(state, "weights"))
        saved.weights = *own;
    if (saved.weights.empty() && checkpoint.spec.weights.modelled)
        throw BadInput(Problem{"", "the checkpoint's model is shape-only, so it has no weights"});
    if (static_cast<std::int64_t>(saved.weights.size()) != saved.plan.parameters())
        throw BadInput(Problem{"", "the checkpoint has " + std::to_string(saved.weights.size()) +
                                       " weights, expected " + std::to_string(saved.plan.parameters()) +
                                       " for the data's current shape"});
    return saved;
}

SavedModel readModel(const std::string& file, const std::optional<RunSpec>& settings) {
    Result<TensorFile> opened = TensorFile::open(file);
    if (!opened) throw BadInput(opened.problems());
    const std::string folder = std::filesystem::path(file).parent_path().string();
    if (isCheckpoint(*opened)) {
        auto read = readCheckpoint(file);
        if (!read) throw BadInput(read.problems());
        Checkpoint checkpoint = std::move(read).value();
        findData(checkpoint.spec.data, folder);
        SavedModel saved =
            modelOf(checkpoint, checkpoint.input ? *checkpoint.input : shapeAsReleased(checkpoint.spec.data));
        saved.trained = trainedBy(settings ? *settings : checkpoint.spec);
        if (checkpoint.schema) followSchema(saved.plan, *checkpoint.schema);
        saved.trained->schema = std::move(checkpoint.schema);
        saved.trained->bestScore = bestScoreIn(*opened);
        saved.trained->privateRun = saved.trained->privateRun || trainedBy(checkpoint.spec).privateRun;
        return saved;
    }
    const auto note = opened->metadata().find(kModelEntry);
    if (note == opened->metadata().end() && !settings)
        throw BadInput(Problem{file,
                               "does not record its model architecture; "
                               "pass the run's settings with --settings RUN.json"});
    if (note == opened->metadata().end()) requireWeights(*settings);
    // Releases that did not record the model had only classifiers, with an output for each class.
    const bool hasOneOutput = std::ranges::any_of(opened->tensors(), [](const TensorFile::Tensor& tensor) {
        return !tensor.shape.empty() && tensor.shape.front() == 1;
    });
    const TargetKind target = hasOneOutput ? TargetKind::Auto : TargetKind::Class;
    SavedModel saved =
        note != opened->metadata().end()
            ? modelFrom(file, note->second)
            : SavedModel{planModel(settings->model, inspectData(withTarget(settings->data, target)).shape),
                         {},
                         {},
                         settings->model};
    std::int64_t there = 0;
    for (const TensorFile::Tensor& tensor : opened->tensors()) there += tensor.elements();
    std::string misfit = counted(there, "value") + ", expected " + std::to_string(saved.plan.parameters());
    if (saved.plan.parameters() <= there) {
        saved.weights.resize(static_cast<std::size_t>(saved.plan.parameters()));
        misfit = fillWeights(saved.plan, *opened, saved.weights);
    }
    if (!misfit.empty()) throw BadInput(Problem{file, misfit});
    const auto trained = opened->metadata().find(kTrainedEntry);
    if (trained != opened->metadata().end()) saved.trained = trainedFrom(trained->second, folder);
    if (settings) saved.trained = trainedBy(*settings);
    std::optional<DataSchema> schema = schemaIn(*opened, file);
    // Weights from another program get the inputs that the settings describe.
    if (!schema && settings && saved.plan.input.isImage() &&
        (settings->images != ImageTransforms{} ||
         (note == opened->metadata().end() && std::holds_alternative<NpyData>(settings->data))))
        schema = normalisedSchema(loadDataset(settings->data, static_cast<std::uint64_t>(settings->seed)),
                                  settings->images, {});
    if (!schema && settings && saved.plan.input.isRegression())
        schema = loadDataset(settings->data, static_cast<std::uint64_t>(settings->seed)).schema;
    if (schema) followSchema(saved.plan, *schema);
    if (!saved.trained) return saved;
    saved.trained->schema = std::move(schema);
    saved.trained->bestScore = bestScoreIn(*opened);
    return saved;
}

}  // namespace rondo
