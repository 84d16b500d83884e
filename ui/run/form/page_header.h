#pragma once

#include <QWidget>

#include "ui/kit/themed.h"
#include "ui/run/settings/form_sections.h"

class QLineEdit;
class QToolButton;

namespace rondo::ui {

/// The fixed top of a section's page: a back button with the title, and on All settings the search field.
class PageHeader final : public Themed<QWidget> {
    Q_OBJECT
  public:
    explicit PageHeader(QWidget* parent);
    void present(Section section);
    void present(const QString& title);
    QToolButton& backButton() const { return *back_; }
    QLineEdit& searchField() const { return *search_; }

  private:
    void themeChanged() override;

    QToolButton* back_;
    QLineEdit* search_;
    QAction* searchIcon_;
};

}  // namespace rondo::ui
