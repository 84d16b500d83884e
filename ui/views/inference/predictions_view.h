#pragma once

#include <QWidget>

#include "ui/kit/sheet.h"
#include "ui/kit/themed.h"
#include "ui/run/settings/class_names.h"

class QStackedLayout;

namespace rondo::ui {

class AskPanel;
class MistakesPanel;
class SegmentedControl;
class ValuesPanel;

/// What the model predicts: on its test set, or for an input of the user's. A click on a test sample makes it
/// that input. Thread: GUI only.
class PredictionsView final : public Themed<QWidget> {
    Q_OBJECT
  public:
    PredictionsView(const RunStore& store, ClassNames& names);
    /// Presets, lessons and shortcuts name sections like panels. The title is empty for any other name.
    static QString sectionTitle(const QString& name);
    /// Ignores any other name.
    void showSection(const QString& name);
    AskPanel& ownInput() const { return *ownInput_; }
    MistakesPanel& testSet() const { return *testSet_; }

    void setPreview(const ResolvedRun& next);
    Sheet sheet() const;
    void mirror(const PredictionsView& shown);
    QSize pictureSize() const;

  private:
    void themeChanged() override;
    void select(int section);
    /// A regression has its plot in the place of both sections.
    void followTask();

    const RunStore& store_;
    bool nextIsRegression_ = false, isRegression_ = false;
    int section_ = 0;
    SegmentedControl* choice_;
    QStackedLayout* sections_;
    AskPanel* ownInput_;
    MistakesPanel* testSet_;
    ValuesPanel* values_;
};

}  // namespace rondo::ui
