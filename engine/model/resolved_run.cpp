#include "engine/model/resolved_run.h"

#include "engine/model/language_model_plan.h"

namespace rondo {

ResolvedRun::ResolvedRun(RunSpec spec, DataFacts data) : spec_(std::move(spec)), data_(std::move(data)) {
    if (const auto model = languageModelOf(spec_.model)) data_ = tokenDataOf(spec_, *model);
    try {
        model_ = std::make_shared<const ModelPlan>(planModel(spec_, data_.shape));
    } catch (const BadInput& bad) {
        problems_ = bad.problems();
    }
}

const ModelPlan& ResolvedRun::model() const {
    if (!model_) throw BadInput(problems_);
    return *model_;
}

}  // namespace rondo
