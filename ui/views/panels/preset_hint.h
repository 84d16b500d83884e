#pragma once

#include <QWidget>

#include "ui/run/settings/presets.h"

class QAction;
class QPushButton;
class QToolButton;

namespace rondo::ui {

class FittingLabel;

/// The line above the Lab's cards. It says what to watch for in the open example, with a button for the
/// example's comparison. A note about the next run takes the hint's place. Its size never depends on its
/// text.
class PresetHint final : public QWidget {
    Q_OBJECT
  public:
    explicit PresetHint(QWidget* parent = nullptr);
    /// `compare` runs all the variants that an example compares. It must outlive the hint.
    explicit PresetHint(QAction& compare, QWidget* parent = nullptr);
    /// `name` is the example's name for its run.
    void set(const Preset& preset, const QString& name);
    void clear();
    /// The settings now have this name. The hint is hidden unless it is the example's, as after an undo.
    void showFor(const QString& name);
    /// While another run is on screen, the hint says that it is about the next run.
    void setForNextRun(bool on);
    /// Shown instead of the hint, unless it is empty.
    void setNote(const QString& note);
    /// Shown when there is neither a hint nor a note.
    void setFallback(const QString& text);
    /// The part of the line that is not taken by the comparison's button.
    QWidget& textArea() const { return *textArea_; }
    /// Leaves the right end of the text area empty while a message lies over it.
    void setCovered(int pixels);
    /// The example's hint; empty if the settings are not an example's.
    QString text() const;
    /// The runs that the example compares, in the syntax of `rondo-cli run --sweep`; empty for a single run.
    QStringList sweep() const;

  Q_SIGNALS:
    /// The example, or whether it matches the settings, has changed.
    void changed();

  private:
    bool showsNote() const;
    QStringList wordings() const;
    void refresh();
    void showFullText();

    Preset preset_;
    QString presetName_, name_, note_, fallback_;
    bool forNextRun_ = false;
    QWidget *textArea_, *words_;
    FittingLabel* text_;
    QPushButton* more_;
    QToolButton* compare_;
};

}  // namespace rondo::ui
