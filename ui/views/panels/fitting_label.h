#pragma once

#include <QLabel>
#include <QStringList>

namespace rondo::ui {

/// A plain-text label that takes whatever room it is given and shows the longest of several wordings that
/// fits. It never elides and never changes a layout. The tooltip and the accessible name have the full text.
class FittingLabel final : public QLabel {
    Q_OBJECT
  public:
    explicit FittingLabel(QWidget* parent = nullptr);
    /// The full text first, then shorter ones. If none fits, the label is empty.
    void setWordings(const QStringList& wordings);
    /// If no wording fits, one is shown in smaller type instead of none. It needs an object name.
    void setShrinksType(bool on) { shrinksType_ = on; }
    QString fullText() const { return wordings_.value(0); }
    bool isShortened() const { return text() != fullText(); }
    QSize sizeHint() const override { return {0, fontMetrics().height()}; }
    QSize minimumSizeHint() const override { return sizeHint(); }
    int heightForWidth(int) const override { return -1; }
    bool hasHeightForWidth() const override { return false; }

  Q_SIGNALS:
    /// Another wording is shown.
    void fitted();

  protected:
    void resizeEvent(QResizeEvent* event) override;
    void changeEvent(QEvent* event) override;

  private:
    void fit();
    bool fits(const QString& wording, const QFont& font) const;
    void showInSmallerType();

    QStringList wordings_;
    bool shrinksType_ = false, isFitting_ = false;
};

/// "a · b · c", "a · b" and "a".
QStringList leadingParts(const QString& text);
/// The text, then the text without its last sentence, and so on down to the first sentence.
QStringList leadingSentences(const QString& text);

}  // namespace rondo::ui
