#pragma once

#include <QObject>
#include <map>
#include <memory>

#include "engine/planner/leaner_training.h"
#include "engine/planner/recommendations.h"
#include "ui/kit/side_job.h"
#include "ui/kit/undo_history.h"
#include "ui/pages/planner/plan_fields.h"

namespace rondo::ui {

/// A valid request and its plans.
struct PlannedRequest {
    PlanRequest request;
    PlanList list;
    std::vector<Recommendation> recommended;
    QString advice;                        ///< what would make a plan fit, or make it faster; may be empty
    std::optional<LeanerTraining> leaner;  ///< if no plan fits, the least drastic change that does
};

/// The Planner's request, with undo. Every edit plans again, in the background. Until then, and while the
/// request has a problem, result() stays that of the last valid one. Thread: GUI only.
class PlannerDocument final : public QObject {
    Q_OBJECT
  public:
    PlannerDocument();

    const PlanRequest& request() const { return state_.request; }
    /// The values that had to be guessed when the model was read from a file.
    const QStringList& guesses() const { return state_.guesses; }
    bool searching() const { return search_.pending(); }
    /// Null until a search has succeeded.
    const std::shared_ptr<const PlannedRequest>& result() const { return result_; }
    /// `where` is the label of a field, or something else if no single field is at fault.
    Problems problems() const;
    /// The text that was typed into a field and could not be used.
    std::optional<QString> refusedText(const PlanField& field) const;

    /// Changes of one field are a single undo step until endGesture().
    void change(const PlanField& field, PlanValue value);
    void type(const PlanField& field, const QString& text);
    void endGesture() { history_.endGesture(); }
    void chooseModel(const LanguageModel& model, const QStringList& guesses = {});
    /// Also resets the GPU's specifications, but not the network.
    void chooseGpu(GpuKind kind);
    /// Changes to the leaner request that result() offers, in one undo step.
    void useLeanerTraining();
    /// Reads a Hugging Face config.json. If there are problems, nothing changes.
    Problems openConfig(const QString& file);
    QUndoStack& undoStack() { return history_.stack(); }

    /// For the session.
    QStringList saved() const;
    /// Skips unknown and invalid entries, and forgets undo.
    void restore(const QStringList& saved);

  Q_SIGNALS:
    void changed();

  private:
    struct State {
        PlanRequest request;
        QStringList guesses;
        bool operator==(const State&) const = default;
    };
    void commit(const State& state, const UndoStep& step = {});
    void set(const State& state);

    State state_;
    std::shared_ptr<const PlannedRequest> result_;
    Problems problems_;
    std::map<const PlanField*, QString> refused_;
    UndoHistory<State> history_;
    SideJob search_;
};

}  // namespace rondo::ui
