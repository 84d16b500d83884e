#include "ui/pages/planner/planner_document.h"

#include <functional>
#include <utility>

#include "engine/model/named_models.h"
#include "engine/planner/model_config.h"
#include "engine/planner/model_parts.h"
#include "engine/planner/plan_advice.h"
#include "ui/kit/sheet.h"

namespace rondo::ui {

namespace {

Result<PlannedRequest> planInBackground(const PlanRequest& request, const PlanFieldNames& names,
                                        const std::stop_token& stop) {
    auto list = planTraining(request, names, stop);
    if (!list) return list.problems();
    std::string advice = adviceIfNothingFits(request, *list) + adviceIfAllAreTight(request, *list);
    if (advice.empty()) advice = hybridShardingHint(request, *list);
    std::vector<Recommendation> recommended = recommendPlans(*list);
    const auto leaner = list->fitting > 0 ? std::vector<LeanerTraining>() : leanerTrainingThatFits(request);
    return PlannedRequest{request, std::move(list).value(), std::move(recommended),
                          QString::fromStdString(advice),
                          leaner.empty() ? std::nullopt : std::optional(leaner.front())};
}

}  // namespace

PlannerDocument::PlannerDocument()
    : history_(std::bind_front(&PlannerDocument::set, this), [this](const State& state, const std::string&) {
          refused_.clear();
          set(state);
      }) {
    State first;
    first.request.model = findNamedModel("llama3-70b")->model;
    first.request.gpu.kind = GpuKind::H100With80Gb;
    first.request.devices = 256;
    first.request.batch = 512;
    set(first);
}

Problems PlannerDocument::problems() const {
    Problems all;
    all.reserve(refused_.size());
    for (const auto& [field, text] : refused_) all.push_back(field->parse(text).problems().front());
    return all.empty() ? problems_ : all;
}

std::optional<QString> PlannerDocument::refusedText(const PlanField& field) const {
    const auto found = refused_.find(&field);
    return found == refused_.end() ? std::nullopt : std::optional(found->second);
}

void PlannerDocument::change(const PlanField& field, PlanValue value) {
    State next = state_;
    field.set(next.request, value);
    if (field.ofShape && next != state_) next.guesses.clear();
    std::erase_if(refused_, [&](const auto& one) {
        return one.first == &field || !one.first->appliesTo(next.request);
    });
    commit(next, {.text = field.label, .path = field.flag.toStdString(), .merges = true});
}

void PlannerDocument::type(const PlanField& field, const QString& text) {
    if (const auto value = field.parse(text)) return change(field, *value);
    refused_[&field] = text;
    Q_EMIT changed();
}

void PlannerDocument::chooseModel(const LanguageModel& model, const QStringList& guesses) {
    State next{state_.request, guesses};
    next.request.model = model;
    if (!model.hasExperts()) {
        next.request.expert.reset();
        next.request.imbalance.reset();
    }
    refused_.clear();
    commit(next);
}

void PlannerDocument::chooseGpu(GpuKind kind) {
    State next = state_;
    next.request.gpu = {};
    next.request.gpu.kind = kind;
    next.request.gpu.machineGbitPerS = state_.request.gpu.machineGbitPerS;
    next.request.memoryGb.reset();
    refused_.clear();
    commit(next);
}

void PlannerDocument::useLeanerTraining() {
    if (!result_ || !result_->leaner) return;
    refused_.clear();
    commit({result_->leaner->request, state_.guesses});
}

Problems PlannerDocument::openConfig(const QString& file) {
    const auto imported = readModelConfig(file.toStdString());
    if (!imported) return imported.problems();
    QStringList guesses;
    for (const std::string& note : imported->notes) guesses << QString::fromStdString(note);
    chooseModel(imported->model, guesses);
    return {};
}

void PlannerDocument::commit(const State& state, const UndoStep& step) {
    if (state == state_)
        Q_EMIT changed();
    else
        history_.push(state_, state, step);
}

void PlannerDocument::set(const State& state) {
    state_ = state;
    search_.start(std::bind_front(planInBackground, state_.request, planFieldLabels()),
                  [this](Result<PlannedRequest> planned) {
                      problems_ = planned ? Problems() : planned.problems();
                      if (planned) result_ = std::make_shared<PlannedRequest>(std::move(planned).value());
                      Q_EMIT changed();
                  });
    Q_EMIT changed();
}

QStringList PlannerDocument::saved() const {
    QStringList entries;
    for (const PlanField& field : planFields()) entries << field.flag + '=' + cellOf(field.get(request()));
    for (const std::string& part : partAssignments(request().model))
        entries << "part=" + QString::fromStdString(part);
    for (const QString& guess : guesses()) entries << "guess=" + guess;
    return entries;
}

void PlannerDocument::restore(const QStringList& saved) {
    State state = state_;
    for (const QString& entry : saved) {
        const QString key = entry.section('=', 0, 0), text = entry.section('=', 1);
        if (key == u"guess") state.guesses << text;
        if (entry == u"fp32-gradients=1") state.request.gradientBits = 32;
        if (key == u"part")
            if (const auto model = withParts(state.request.model, {text.toStdString()}))
                state.request.model = *model;
        bool isNumber = false;
        const double value = text.toDouble(&isNumber);
        for (const PlanField& field : planFields()) {
            if (field.flag != key) continue;
            if (isNumber && value >= field.low && value <= field.high) field.set(state.request, value);
            if (text.isEmpty() && field.optional) field.set(state.request, {});
        }
    }
    undoStack().clear();
    if (state != state_) set(state);
}

}  // namespace rondo::ui
