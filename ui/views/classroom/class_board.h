#pragma once

#include <QDialog>
#include <QImage>
#include <QString>
#include <QWidget>

#include "ui/kit/themed.h"
#include "ui/views/classroom/room_store.h"

namespace rondo::ui {

/// The join code in the largest letters that fit, to be read from the last row. The letters have equal
/// widths, so that its groups stand apart.
class ClassCode final : public Themed<QWidget> {
    Q_OBJECT
  public:
    explicit ClassCode(QWidget* parent = nullptr);
    void setCode(const QString& code);
    const QString& code() const { return code_; }
    /// The size of the letters as drawn.
    int letterPixels() const;
    QSize sizeHint() const override { return {260, 56}; }
    QSize minimumSizeHint() const override { return {120, 28}; }

  protected:
    void paintEvent(QPaintEvent*) override;

  private:
    QFont fontFor(int pixels) const;

    QString code_;
};

/// The QR code of a text, one pixel for each module, with the white margin of four modules that readers need.
/// Null for an empty text and for one that is too long.
QImage qrCode(const QString& text);

/// A QR code as large as possible, with the same number of pixels for each module. Black on white in every
/// theme, as many readers accept nothing else.
class QrPicture final : public QWidget {
    Q_OBJECT
  public:
    explicit QrPicture(QWidget* parent = nullptr);
    void setText(const QString& text);
    const QString& text() const { return text_; }
    int modules() const { return modules_.width(); }  ///< along one side, with the margin
    QSize sizeHint() const override { return {160, 160}; }
    QSize minimumSizeHint() const override { return {96, 96}; }

  protected:
    void paintEvent(QPaintEvent*) override;

  private:
    QString text_;
    QImage modules_;
};

}  // namespace rondo::ui

class QLabel;
class QPushButton;

namespace rondo::ui {

class ClassCode;
class QrPicture;

/// What a class needs to join, over the whole screen for a projector: code, address, the voting page's QR
/// code, the command for workers, and how many machines have joined. Esc closes it.
class ClassBoard final : public Themed<QDialog> {
    Q_OBJECT
  public:
    ClassBoard(const RoomStore& room, QWidget* parent = nullptr);

  protected:
    void themeChanged() override;
    void hideEvent(QHideEvent* event) override;
    void resizeEvent(QResizeEvent*) override;

  private:
    void refresh();
    void fit();

    const RoomStore& room_;
    QrPicture* qr_;
    ClassCode* code_;
    QLabel *title_, *address_, *line_, *count_;
    QPushButton* reveal_;
    bool showsCommand_ = false;  ///< until the board is closed
};

}  // namespace rondo::ui
