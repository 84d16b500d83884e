#pragma once

#include <QWidget>

class QVBoxLayout;

namespace rondo::ui {

/// The layout that the Class and Runs places share: a wide card, and a narrow card to the right of it. Each
/// has a heading and a sentence above its contents.
class CardPage : public QWidget {
    Q_OBJECT
  public:
    struct Heading {
        QString title, sentence;
    };
    CardPage(const Heading& wide, const Heading& narrow, QWidget* parent);

  protected:
    QVBoxLayout& wideCard() const { return *wide_; }
    QVBoxLayout& narrowCard() const { return *narrow_; }
    /// Adds another narrow card, to the left of the wide one.
    QVBoxLayout& addLeadingCard(const Heading& heading);

  private:
    QVBoxLayout *wide_, *narrow_;
};

}  // namespace rondo::ui
