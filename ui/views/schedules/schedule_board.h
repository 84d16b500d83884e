#pragma once

#include <QStringList>
#include <QWidget>
#include <array>
#include <optional>
#include <vector>

#include "ui/kit/themed.h"
#include "ui/views/timeline/timeline_view.h"

class QCheckBox;
class QLabel;
class QMenu;
class QToolButton;

namespace rondo::ui {

class OrderEditor;

/// The predicted timeline of the form's pipeline, whose passes can be moved, above those of other schedules
/// with the same settings. The cluster is simulated, wherever the run will train. Thread: GUI only.
class ScheduleBoard final : public Themed<QWidget> {
    Q_OBJECT
  public:
    static constexpr std::size_t kMaxCompared = 3;

    explicit ScheduleBoard(QWidget* parent = nullptr);
    ~ScheduleBoard() override;
    static bool concerns(const RunSpec& spec);
    void setPreview(const ResolvedRun& next);
    /// A demo's `goals`. They tick themselves off against GPipe, which is then always compared.
    void setGoals(QStringList goals);
    /// Only the last kMaxCompared are shown.
    void compareWith(std::vector<ScheduleChoice> schedules);
    void importFile(const QString& file);

    TimelineView& timeline() const { return *rows_.front().timeline; }
    /// Of the compared schedules that are valid with the settings.
    std::vector<const TimelineView*> compared() const;
    void mirror(const ScheduleBoard& shown);
    QSize pictureSize() const;
    QSize minimumSizeHint() const override { return {320, 110}; }

  Q_SIGNALS:
    /// With `typing`, the changes that follow each other are one edit.
    void settingsEdited(const rondo::RunSpec& next, bool typing);
    /// `name` is that of the file, with its suffix.
    void saveWanted(const QString& name, const QByteArray& bytes);

  protected:
    void showEvent(QShowEvent* event) override;

  private:
    struct Row {
        Focus focus;
        TimelineView* timeline = nullptr;
        QLabel* problem = nullptr;  ///< stands in for the timeline
    };
    void makeControls();
    void layOut();
    void refresh();
    void useOrder(const PipelineSchedule& order);
    void showCompared(Row& row, ScheduleChoice choice);
    void shareScales();
    void shareWindowOf(const TimelineView& moved);
    void tickGoals();
    void fillCompareMenu();
    void fillExportMenu();
    PipelineSchedule schedule() const;

    const RunStore noRun_;
    std::array<Row, kMaxCompared + 1> rows_;  ///< the first is the form's schedule
    ResolvedRun run_;
    std::optional<std::vector<ScheduleChoice>> compared_;  ///< empty until it is first shown
    QStringList goals_;
    bool isExported_ = false, isSharing_ = false;
    QWidget* controls_;
    QLabel* goalsTitle_;
    QCheckBox *lessMemory_, *smallerBubble_, *split_;
    QToolButton *compare_, *asText_, *import_, *export_;
    OrderEditor* editor_;
};

}  // namespace rondo::ui
