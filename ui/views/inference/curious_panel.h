#pragma once

#include "engine/training/messages/control_commands.h"
#include "ui/kit/sheet.h"
#include "ui/views/panels/run_panel.h"

class QLabel;
class QSpinBox;
class QToolButton;

namespace rondo::ui {

class GuessView;

/// What a server could learn from the update of one client: people choose the client, and watch the server
/// draw its picture. If the settings are still those of the run, it is attacked as it stands; else a run with
/// these settings before its first step, so that changes of batch, steps, compression or noise show at once.
/// Thread: GUI only.
class CuriousPanel final : public RunPanel {
    Q_OBJECT
  public:
    explicit CuriousPanel(const RunStore& store, QWidget* parent = nullptr);
    static bool concerns(const RunSpec& spec);
    /// The settings of the next run.
    void setPreview(const ResolvedRun& next);
    /// Why nothing can be computed here; empty: it can.
    void setAbsence(const QString& why);
    /// Starts to attack the first client's update on the initial weights of the next run.
    void attack();
    /// The training process has ended, and the search with it.
    void endSearch();
    void mirror(const CuriousPanel& shown);
    Sheet sheet() const;

  Q_SIGNALS:
    void asked(const rondo::ReconstructPicture& question);
    /// attack() has ended with this mean squared error.
    void reconstructed(const rondo::RunSpec& spec, double error);

  protected:
    bool shows(const RunStore::Changes& changes) const override {
        return changes.state || changes.has<PictureGuessed>();
    }
    void refresh() override;

  private:
    void press();
    /// Why this run has no such picture; empty: it may have one.
    QString reason() const;

    ResolvedRun next_;
    std::optional<RunSpec> attacked_;  ///< while the latest question is from attack()
    QString absence_;
    std::int64_t question_ = 0;  ///< the number of the latest one
    bool searching_ = false;
    QLabel *distance_, *progress_, *sees_, *hint_, *sender_;
    QSpinBox* client_;
    QToolButton* button_;
    GuessView* view_;
};

}  // namespace rondo::ui
