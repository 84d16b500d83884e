#pragma once

#include <QPlainTextEdit>
#include <map>
#include <vector>

#include "ui/kit/themed.h"

class QSyntaxHighlighter;

namespace rondo::ui {

/// Python source, with line numbers and the ranks that are at each line. It is read-only at first.
class SourceView final : public Themed<QPlainTextEdit> {
    Q_OBJECT
  public:
    using RanksByLine = std::map<int, std::vector<int>>;

    explicit SourceView(QWidget* parent = nullptr);
    /// Scrolls only if none of the lines is visible.
    void mark(const RanksByLine& ranks, bool isMistake);
    const RanksByLine& marks() const { return marks_; }
    /// Unlike toPlainText(), it keeps non-breaking spaces.
    QString code() const;

  Q_SIGNALS:
    void saveWanted();

  protected:
    void themeChanged() override;
    bool event(QEvent* event) override;
    void keyPressEvent(QKeyEvent* event) override;
    void resizeEvent(QResizeEvent* event) override;
    bool eventFilter(QObject* watched, QEvent* event) override;

  private:
    void highlightMarks();
    void revealMarks();
    void placeGutter();
    void paintGutter();

    QWidget* gutter_;
    QSyntaxHighlighter* highlighter_ = nullptr;
    RanksByLine marks_;
    bool isMistake_ = false;
};

}  // namespace rondo::ui
