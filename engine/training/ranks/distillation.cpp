#include "engine/training/ranks/distillation.h"

#include <algorithm>
#include <cmath>
#include <numeric>

#include "engine/base/shape_words.h"
#include "engine/base/text.h"
#include "engine/data/images/image_transforms.h"
#include "engine/data/same_data.h"
#include "engine/results/memory_need.h"
#include "engine/training/checkpoint/model_data.h"
#include "engine/training/checkpoint/weights_file.h"
#include "engine/training/gpu/device_replica.h"
#include "engine/training/tensors/batch.h"
#include "engine/training/tensors/replica.h"

namespace rondo {

namespace {

constexpr std::int64_t kTeacherBatch = 500;

std::string samplesText(const SampleShape& shape) {
    if (shape.isSequence())
        return "sequences of " + counted(shape.positions, "token") + " from a vocabulary of " +
               std::to_string(shape.classes);
    return "samples of " + shapeWords(shape.dims) + " with " + std::to_string(shape.classes) + " classes";
}

[[noreturn]] void refuseTeacher(const std::string& file, const std::string& why) {
    throw BadInput(Problem{"distill.teacher", why.starts_with(file) ? why : file + ": " + why});
}

SavedModel loadTeacher(const std::string& file) {
    const Result<TensorFile> opened = TensorFile::open(file);
    if (!opened) refuseTeacher(file, opened.error());
    try {
        if (saysItsModel(*opened)) return readModel(file);
    } catch (const BadInput& bad) {
        refuseTeacher(file, bad.what());
    }
    refuseTeacher(file,
                  "the file does not describe its model; use a "
                  "checkpoint or a file written with --weights");
}

/// The teacher must map the student's inputs to one logit per class.
void checkTeacher(const std::string& file, const SavedModel& teacher, const Dataset& data) {
    const SampleShape &known = teacher.plan.input, &samples = data.train.shape;
    if (known.dims != samples.dims || known.classes != samples.classes ||
        known.positions != samples.positions)
        refuseTeacher(file, "the teacher was trained on " + samplesText(known) + ", but this run has " +
                                samplesText(samples));
    if (teacher.plan.loss != ModelPlan::Loss::CrossEntropy)
        refuseTeacher(file, "a least_squares model has no logits to distil; use a teacher of another kind");
    if (!teacher.trained || !teacher.trained->schema) return;
    // Unlike fine-tuning, distillation cannot recover from inputs that mean something else.
    if (const auto changes = columnChanges(*teacher.trained->schema, data.schema); !changes.empty())
        refuseTeacher(file, "the teacher was trained on different columns: " + changesText(changes));
}

}  // namespace

std::shared_ptr<const Dataset> askTeacher(const std::string& file, const Dataset& data,
                                          const LoadWatch& watch, const TrainingGpu* gpu) {
    SavedModel teacher = loadTeacher(file);
    checkTeacher(file, teacher, data);
    // Stored values reach the teacher unchanged too, although its own arrays had another range.
    if (const auto own = imageSchemaIn(file);
        own && own->keepsValues && data.schema.image && data.schema.image->keepsValues) {
        DataSchema inputs = data.schema;
        inputs.image->normalisation = own->normalisation;
        followSchema(teacher.plan, inputs);
    }
    requireMemory({memoryForAnswers(data.train.shape, data.train.size())});
    const Replica model(teacher.plan, teacher.weights);
    const auto device = DeviceReplica::on(gpu, teacher.plan);
    if (device) device->putWeights(model.weights());
    const torch::NoGradGuard noGrad;
    const std::int64_t samples = data.train.size();
    std::vector<float> logits;
    logits.reserve(static_cast<std::size_t>(samples * data.train.shape.classes));
    for (std::int64_t begin = 0; begin < samples; begin += kTeacherBatch) {
        watch.at(static_cast<double>(begin) / static_cast<double>(samples));
        std::vector<std::int64_t> batch(static_cast<std::size_t>(std::min(kTeacherBatch, samples - begin)));
        std::iota(batch.begin(), batch.end(), begin);
        const torch::Tensor inputs = batchOf(data.train, batch).inputs;
        const torch::Tensor output = (device ? device->outputs(inputs) : model.forward(inputs)).contiguous();
        logits.insert(logits.end(), output.data_ptr<float>(), output.data_ptr<float>() + output.numel());
    }
    if (!std::ranges::all_of(logits, [](float logit) { return std::isfinite(logit); }))
        refuseTeacher(file, "the teacher's logits are not finite, so its training has diverged");
    auto labelled = std::make_shared<Dataset>(data);
    labelled->train.answers = std::move(logits);
    return labelled;
}

}  // namespace rondo
