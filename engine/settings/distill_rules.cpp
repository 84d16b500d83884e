#include "engine/settings/rules.h"

namespace rondo {

void checkDistillation(const ResolvedRun& run, RuleCheck& check) {
    const RunSpec& spec = run.spec();
    if (spec.distill.from.empty()) return;
    const char* const where = "distill.teacher";
    check.require(!run.data().shape.isSequence(), where,
                  "distillation needs one label per sample, but data.kind ", spec.data,
                  " has one per position");
    check.require(!std::holds_alternative<LeastSquaresModel>(spec.model), where,
                  "distillation needs logits, which model.kind least_squares does not output");
    check.require(!spec.weights.modelled, where,
                  "a shape_only model cannot learn from a teacher; use model.weights real");
}

}  // namespace rondo
