#pragma once

#include <QWidget>

#include "engine/model/resolved_run.h"

class QLabel;
class QPlainTextEdit;

namespace rondo::ui {

/// A pipeline's order as text, typed or imported from a file. Thread: GUI only.
class OrderEditor final : public QWidget {
    Q_OBJECT
  public:
    explicit OrderEditor(QWidget* parent);
    /// The settings of a pipeline. The text stays as it is typed while it stands for their order.
    void setRun(const ResolvedRun& run);
    /// Reads PyTorch's CSV format or Rondo's own, and says what was ignored, or why nothing was imported.
    void importFile(const QString& file);

  Q_SIGNALS:
    /// Valid settings with the order in the text.
    void settingsEdited(const rondo::RunSpec& next, bool typing);

  private:
    /// `source` names a file, and is empty for typed text.
    void adopt(const std::string& text, const QString& source);
    void say(const QString& words, bool isProblem);

    ResolvedRun run_;  ///< before the typing began, so that an unfinished order leaves no change behind
    bool isAdopting_ = false;
    std::string shownOrder_;  ///< that the text stood for when it was last valid
    QPlainTextEdit* text_;
    QLabel* note_;
};

}  // namespace rondo::ui
