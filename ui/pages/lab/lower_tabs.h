#pragma once

#include <QTabWidget>

class QMenu;
class QToolButton;

namespace rondo::ui {

/// The tabs of the Lab's bottom card. Only the offered pages and the current one have a tab, and those that
/// don't fit go into a "More" menu, so no title is ever elided.
class LowerTabs final : public QTabWidget {
    Q_OBJECT
  public:
    explicit LowerTabs(QWidget* parent = nullptr);
    /// The pages that concern the run, most important first.
    void offer(const QList<QWidget*>& pages);
    void setMaxTabs(int count);
    void bringToFront(QWidget* page);
    void setTitle(QWidget* page, const QString& title);
    /// The offered pages that have no tab of their own.
    QMenu& overflow() const;
    /// Puts controls that apply to all tabs at the end of the tab bar.
    void addControls(QWidget* controls);

  protected:
    void resizeEvent(QResizeEvent* event) override;

  private:
    void fit();
    void showTabsOf(const QList<QWidget*>& pages);

    QList<QWidget*> offered_;
    int maxTabs_ = 8;
    QToolButton* more_;
    QWidget* controls_ = nullptr;
};

}  // namespace rondo::ui
