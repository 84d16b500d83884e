#pragma once

#include <QWidget>

#include "ui/kit/sheet.h"
#include "ui/kit/themed.h"
#include "ui/run/store/focus.h"

class QStackedLayout;

namespace rondo::ui {

class ResultsPanel;
class SegmentedControl;
class WhyView;

/// What a run measured, one section at a time: its report and its time split. A section
/// that has nothing to show is hidden. Thread: GUI only.
class ResultsView final : public Themed<QWidget> {
    Q_OBJECT
  public:
    ResultsView(const RunStore& store, Focus& focus);
    /// Presets, lessons and shortcuts name sections like panels. The title is empty for any other name.
    static QString sectionTitle(const QString& name);
    /// It comes to the front as soon as it has something to show.
    void showSection(const QString& name);

    Sheet sheet() const;
    void mirror(const ResultsView& shown);
    QSize pictureSize() const;

  protected:
    void themeChanged() override;

  private:
    void refresh();

    const RunStore& store_;
    int wanted_ = 0;
    SegmentedControl* choice_;
    QStackedLayout* sections_;
    ResultsPanel* report_;
    WhyView* why_;
};

}  // namespace rondo::ui
