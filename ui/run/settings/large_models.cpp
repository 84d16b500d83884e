#include "ui/run/settings/large_models.h"

#include <numeric>
#include <utility>

#include "engine/model/named_models.h"
#include "ui/run/settings/model_fitting.h"
#include "ui/run/settings/strategies.h"

namespace rondo::ui {

void enterLargeModel(RunSpec& spec) {
    constexpr std::int64_t kStages = 4, kSteps = 3;
    RunSpec large;
    large.name = spec.name;
    large.seed = spec.seed;
    large.runOn = RunOn::Virtual;
    large.model = languageModelOf(spec.model) ? spec.model : LlamaModel{};
    large.weights.modelled = true;
    large.optimizer =
        std::holds_alternative<AdamOptimizer>(spec.optimizer) ? spec.optimizer : AdamOptimizer{};
    large.data = spec.data;
    large.cluster = asSimulation(spec).cluster;
    large.cluster.memoryGb.reset();  // that of the GPU applies
    auto plan = std::get<LargeModelAlgorithm>(algorithmFor(Strategy::LargeModel, spec));
    plan.tensor = std::gcd(plan.tensor, languageModelOf(large.model)->kvHeads);
    large.algorithm = plan;
    large.workers = kStages;
    large.batch = plan.stages.microBatches;
    large.stop.steps = kSteps;
    spec = std::move(large);
}

void leaveLargeModel(RunSpec& spec) {
    const RunSpec fresh = newExperiment();
    if (languageModelOf(spec.model)) replaceModel(spec, fresh.model);
    if (std::holds_alternative<LargeModelAlgorithm>(spec.algorithm)) spec.algorithm = fresh.algorithm;
    spec.weights = fresh.weights;
    spec.optimizer = fresh.optimizer;
    spec.workers = fresh.workers;
    spec.batch = fresh.batch;
    spec.cluster = fresh.cluster;
    spec.stop = fresh.stop;
    spec.evaluateEvery = fresh.evaluateEvery;
}

FormRow namedModelRow(const LanguageModel& model) {
    FormRow row;
    row.editor = FormRow::Editor::Choice;
    row.path = kNamedModelPath;
    row.label = "Named model";
    row.help = "Sets the shape to that of a published model";
    row.depth = 1;
    row.value = "custom";
    row.choices.reserve(namedModels().size() + 1);
    for (const NamedModel& named : namedModels()) {
        row.choices.emplace_back(named.name);
        if (named.title == titleOf(model)) row.value = named.name;
    }
    row.choices.emplace_back("custom");
    return row;
}

}  // namespace rondo::ui
