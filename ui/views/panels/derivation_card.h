#pragma once

#include <QWidget>
#include <memory>
#include <optional>
#include <vector>

#include "engine/results/run_remedy.h"
#include "ui/kit/side_job.h"
#include "ui/kit/themed.h"
#include "ui/run/store/focus.h"
#include "ui/run/store/shown_run.h"
#include "ui/views/panels/derivation_picture.h"

class QPushButton;

namespace rondo::ui {

/// "Why a step takes 408 ms": the parts of a step, the arithmetic of the largest one or of the selection, and
/// the best remedy. A run without a prediction has only its measured parts. Thread: GUI only.
class DerivationCard final : public Themed<QWidget> {
    Q_OBJECT
  public:
    DerivationCard(const RunStore& store, const Focus& focus, QWidget* parent = nullptr);
    /// The settings in the form. ShownRun decides when they replace the run.
    void setPreview(const ResolvedRun& next) { shown_.setPreview(next); }
    /// The site that is selected in the Map.
    void selectSite(std::optional<int> site);

    /// False for serving, for scripts and traces, and for real workers until their run has ended.
    bool hasSubject() const;
    bool hasRun() const;
    bool isPredicting() const { return predictor_.pending() || adviser_.pending(); }
    /// It has the step's time once that is known.
    QString title() const;
    const std::optional<StepBar>& parts() const { return parts_; }
    const std::vector<DerivationLine>& lines() const { return lines_; }

  Q_SIGNALS:
    /// hasSubject() or hasRun() may have changed.
    void changed();
    void remedyChosen(const rondo::RunRemedy& remedy);

  protected:
    void paintEvent(QPaintEvent* event) override;
    void resizeEvent(QResizeEvent* event) override;
    void showEvent(QShowEvent* event) override;
    void themeChanged() override;

  private:
    struct Predicted {
        ResolvedRun run;
        Prediction prediction;
        std::optional<StepWork> work;
        MinorDelay cause;
    };

    bool showsRun() const;
    const RunSpec* spec() const;
    void chooseSubject();
    void predict();
    void show(std::shared_ptr<const Predicted> predicted);
    void derive();
    void placeRemedy();
    QString hint() const;

    const RunStore& store_;
    const Focus& focus_;
    ShownRun shown_;
    QPushButton* remedyButton_;
    std::optional<int> site_;
    std::shared_ptr<const Predicted> predicted_;
    std::optional<StepBar> parts_;
    std::vector<DerivationLine> lines_;
    std::optional<RunRemedy> remedy_;
    bool isOfSelection_ = false, isOutdated_ = false;
    SideJob predictor_, adviser_;
};

}  // namespace rondo::ui
