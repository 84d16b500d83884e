#pragma once

#include <QWidget>

#include "ui/kit/themed.h"
#include "ui/views/schedules/race.h"

class QComboBox;
class QLabel;
class QMenu;
class QPushButton;
class QToolButton;

namespace rondo::ui {

class RaceSetup;
class ReplayBar;
class ScheduleView;

/// Two to four pipeline schedules on one clock: how long each takes for the same work, where its bubbles are,
/// and how many activations it keeps. Thread: GUI only.
class RacePanel final : public Themed<QWidget> {
    Q_OBJECT
  public:
    explicit RacePanel(QWidget* parent = nullptr);
    static bool concerns(const RunSpec& spec) { return traitsOf(spec).shardsLayers; }
    /// The run's settings; the race has the same numbers until one is changed here.
    void setPreview(const ResolvedRun& next);
    /// Whether the schedules can be trained from here.
    void setInvites(bool toRun);

    /// Shows the schedules of `shown` at the same time, for a picture.
    void mirror(const RacePanel& shown);
    QSize pictureSize() const;

    RaceSetup& setup() { return *setup_; }
    ScheduleView& view() { return *view_; }
    QString words() const;  ///< which schedule is first, and which of them end with the same weights

    /// A schedule alone, as the contents of a file.
    QByteArray svg(int racer) const;
    QByteArray png(int racer) const;
    /// Adds the schedule in a file, in PyTorch's CSV format or Rondo's own, as the custom one. The panel says
    /// what was ignored, or why nothing was imported.
    void importFile(const QString& file);
    QSize minimumSizeHint() const override;

  Q_SIGNALS:
    /// `name`: of the file, with its suffix.
    void saveWanted(const QString& name, const QByteArray& bytes);
    /// The run's settings with each schedule that can run. They may be invalid for other reasons.
    void trainingWanted(const std::vector<rondo::RunSpec>& runs);
    void enlargeWanted(bool on);

  protected:
    void themeChanged() override;
    void resizeEvent(QResizeEvent* event) override;
    void showEvent(QShowEvent* event) override;

  private:
    void dressControls();
    void layOut();
    void connectAll();
    void follow();
    void showPages();
    /// A small panel hides the settings and the verdict, to leave its room to the schedules.
    void fitToSize();
    void showRacers(std::vector<Racer> racers);
    void train();
    void showNote(const QString& words);
    void say();
    void fillSaveMenu(QMenu& menu, int racer);

    ResolvedRun preview_;
    bool pageChosen_ = false;  ///< the user has opened or closed the settings
    bool exported_ = false;
    bool stale_ = true;  ///< the settings may have changed while this was hidden
    // In the order of the tab key.
    QToolButton *numbers_, *byHand_;
    ReplayBar* replay_;
    QComboBox* duration_;
    QPushButton* train_;
    QToolButton *import_, *save_, *enlarge_;
    RaceSetup* setup_;
    ScheduleView* view_;
    QLabel *note_, *verdict_;
    QMenu* saveMenu_;
};

}  // namespace rondo::ui
