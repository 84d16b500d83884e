#pragma once

#include <QFrame>
#include <cstdint>

#include "ui/run/settings/presets.h"

class QPushButton;

namespace rondo::ui {

class FittingLabel;

/// The line above the Lab's cards, with room for one button. It shows a verdict, or else says what to watch
/// for in the open example. A note about the next run takes the hint's place. Its size never depends on its
/// text.
class PresetHint final : public QFrame {
    Q_OBJECT
  public:
    explicit PresetHint(QWidget* parent = nullptr);
    enum class Tone : std::uint8_t { Plain, Outcome, Alert };
    /// Adopts a button, and puts it at the end of the line.
    void setButton(QWidget& button);
    /// Shown instead of the hint and the note, unless there are no wordings.
    void setVerdict(const QStringList& wordings, Tone tone);
    QString verdict() const { return verdict_.value(0); }
    /// The note, or that the run on the screen is not the example's; empty if neither applies.
    QString note() const;
    void set(const Preset& preset);
    /// While another run is on screen, the hint says that it is about the next run.
    void setForNextRun(bool on);
    bool isForNextRun() const { return forNextRun_; }
    /// Shown instead of the hint, unless it is empty.
    void setNote(const QString& note);
    /// Shown when there is neither a hint nor a note.
    void setFallback(const QString& text);
    /// The part of the line that is not taken by the button.
    QWidget& textArea() const { return *textArea_; }
    /// Leaves the text area empty while a message lies over it.
    void setCovered(bool covered);
    /// The open example; empty if the settings are not an example's.
    const Preset& example() const { return preset_; }
    /// The example's hint; empty if the settings are not an example's.
    QString text() const;

  Q_SIGNALS:
    /// The example has changed.
    void changed();
    void noteChanged();

  private:
    bool showsNote() const;
    QStringList wordings() const;
    void refresh();
    void showFullText();

    Preset preset_;
    QString note_, fallback_;
    QStringList verdict_;
    Tone tone_ = Tone::Plain;
    bool forNextRun_ = false;
    QWidget *textArea_, *words_;
    FittingLabel* text_;
    QPushButton* more_;
};

}  // namespace rondo::ui
