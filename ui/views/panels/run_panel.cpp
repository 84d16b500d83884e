#include "ui/views/panels/run_panel.h"

#include <QLabel>
#include <QVBoxLayout>
#include <algorithm>

#include "ui/kit/controls.h"

namespace rondo::ui {

RunPanel::RunPanel(const RunStore& store, const QString& name, Widths widths, QWidget* parent)
    : Themed(parent), store_(store), widths_(widths), column_(new QWidget(this)), empty_(new QLabel(this)) {
    setObjectName(QStringLiteral("sidePanel"));
    setAttribute(Qt::WA_StyledBackground);
    setAccessibleName(name);
    auto* lines = new QVBoxLayout(column_);
    lines->setContentsMargins(12, 6, 12, 2);
    lines->setSpacing(4);
    lines->addStretch(1);
    empty_->setProperty("muted", true);
    empty_->setAlignment(Qt::AlignCenter);
    empty_->setWordWrap(true);
    empty_->setTextFormat(Qt::PlainText);
    empty_->setMargin(12);
    connect(&store_, &RunStore::changed, this, [this](const RunStore::Changes& changes) {
        if (changes.reset || shows(changes)) refreshInSight();
    });
}

void RunPanel::setPicture(QWidget* picture) {
    picture_ = picture;
    row_ = new QHBoxLayout(this);
    row_->setContentsMargins(0, 0, 0, 0);
    row_->setSpacing(0);
    row_->addWidget(column_);
    row_->addWidget(picture_, 1);
    row_->addWidget(empty_, 1);
}

void RunPanel::chooseDirection() {
    if (!isVisible() || !(widths_.stacks || isSparse())) return;
    if (widths_.stacks && 3 * height() > 2 * width()) return stack(*row_, *column_);
    row_->setDirection(QBoxLayout::LeftToRight);
    // On the projector, an example's question leaves the panel less than its usual width.
    const int maxWidth = width() * widths_.maxWordsPercent / 100;
    column_->setFixedWidth(std::min(theme().fontPixels * widths_.words, maxWidth));
}

void RunPanel::themeChanged() {
    column_->setFixedWidth(theme().fontPixels * widths_.words);
    chooseDirection();
    refreshInSight();  // a sparse theme shows fewer lines
}

QSize RunPanel::minimumSizeHint() const {
    return {widths_.whole * theme().fontPixels, 10 * theme().fontPixels};
}

void RunPanel::mirror(const RunPanel&) {
    if (width() < widths_.whole * theme().fontPixels) stack(*row_, *column_);
}

QSize RunPanel::pictureSize() const {
    const int high = column_->isHidden() ? 0 : row_->totalMinimumHeightForWidth(width());
    const bool narrow = row_->direction() == QBoxLayout::TopToBottom;
    return {narrow ? 0 : widths_.whole * theme().fontPixels, std::max(high, width() * 2 / 5)};
}

void RunPanel::showEvent(QShowEvent* event) {
    if (stale_) refreshInSight();
    chooseDirection();
    QWidget::showEvent(event);
}

void RunPanel::refreshInSight() {
    stale_ = !isVisible();
    if (!stale_) refresh();
}

QLabel* RunPanel::addLine(const char* property) {
    auto* line = new QLabel(column_);
    if (property) line->setProperty(property, true);
    line->setWordWrap(true);
    line->setTextFormat(Qt::PlainText);
    line->setAlignment(Qt::AlignLeft | Qt::AlignTop);
    line->hide();
    addToColumn(line);
    lines_ << line;
    return line;
}

void RunPanel::addToColumn(QWidget* widget) {
    auto* lines = static_cast<QVBoxLayout*>(column_->layout());
    lines->insertWidget(lines->count() - 1, widget);
}

void RunPanel::say(QLabel* line, const QString& words) {
    if (line->text() != words) line->setText(words);
    line->setVisible(!words.isEmpty());
}

void RunPanel::showWords(bool on) {
    column_->setVisible(on);
}

void RunPanel::showPicture(bool on, const QString& instead) {
    picture_->setVisible(on);
    empty_->setVisible(!on);
    empty_->setText(instead);
}

QString RunPanel::words() const {
    if (column_->isHidden()) return empty_->text();
    QStringList said;
    for (const QLabel* line : lines_)
        if (!line->text().isEmpty()) said << line->text();
    return said.join(QLatin1Char('\n'));
}

}  // namespace rondo::ui
