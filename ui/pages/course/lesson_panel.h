#pragma once

#include <QAction>
#include <memory>
#include <optional>

#include "ui/pages/course/views/stage_view.h"
#include "ui/pages/lab/panel_table.h"
#include "ui/run/settings/class_names.h"
#include "ui/run/store/focus.h"
#include "ui/views/curves/kept_runs.h"

class QLabel;
class QVBoxLayout;

namespace rondo::ui {

class LessonPlayer;
class RunController;

/// The `panel` view: one of the Lab's panels over a run of the lesson, without predictions. It shares nothing
/// with the Lab's own panel. Thread: GUI only.
class LessonPanel final : public StageView {
    Q_OBJECT
  public:
    struct Parts {
        RunController& controller;
        const RunStore& live;  ///< the store that `controller` fills
        const Focus& focus;    ///< the window's, which says whether attackers are hidden
        RoomKeeper& room;
    };
    /// Panels that compare runs show those in `earlier` too.
    LessonPanel(const Parts& parts, std::vector<std::shared_ptr<const RunStore>> earlier);
    ~LessonPanel() override;

    /// The runs that the view's panel draws beside its own.
    static std::vector<std::shared_ptr<const RunStore>> earlierRuns(LessonPlayer& player,
                                                                    const LessonView& view);

    QRectF anchorOf(const LessonNote& /*note*/) const override { return {}; }
    bool isBlank() const override { return !panel_; }
    /// Null while the panel waits for its model.
    QWidget* panel() const { return panel_ ? panel_->widget : nullptr; }

  Q_SIGNALS:
    /// The student wants to query a model that is no longer in the training process.
    void trainingWanted(const rondo::RunSpec& spec);

  protected:
    void refresh() override;

  private:
    std::shared_ptr<const RunStore> wantedStore() const;
    void replacePanel(std::shared_ptr<const RunStore> store);
    QString heading() const;

    const Parts parts_;
    const std::vector<std::shared_ptr<const RunStore>> earlier_;
    Focus focus_;
    KeptRuns kept_;
    QAction unavailable_;  ///< stands for the Lab's actions
    std::shared_ptr<const RunStore> store_;
    std::unique_ptr<ClassNames> names_;
    std::optional<Panel> panel_;
    QString panelTheme_;
    QVBoxLayout* column_;
    QLabel* heading_;
    QWidget* noModel_;
};

}  // namespace rondo::ui
