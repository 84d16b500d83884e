#include "ui/pages/course/lesson_header.h"

#include <QHBoxLayout>
#include <QMouseEvent>
#include <QPainter>
#include <QToolTip>
#include <algorithm>

#include "engine/base/text.h"
#include "ui/kit/widgets.h"
#include "ui/views/panels/fitting_label.h"

namespace rondo::ui {

PageProgress::PageProgress(QWidget* parent) : Themed(parent) {
    setAccessibleName(tr("Pages of the lesson"));
    setFocusPolicy(Qt::TabFocus);
    setCursor(Qt::PointingHandCursor);
}

void PageProgress::themeChanged() {
    setFixedSize(theme().space(theme().sparse ? 34 : 64), theme().space(6));
}

void PageProgress::setPage(int page, int pages) {
    page_ = page;
    pages_ = pages;
    setAccessibleDescription(nameOf(page));
    update();
}

QString PageProgress::nameOf(int page) const {
    return tr("Page %1 of %2").arg(page + 1).arg(pages_);
}

QRectF PageProgress::segment(int page) const {
    const double pitch = static_cast<double>(width()) / pages_;
    return {page * pitch, 0, pitch, static_cast<double>(height())};
}

int PageProgress::pageAt(double x) const {
    return std::clamp(static_cast<int>(x * pages_ / width()), 0, pages_ - 1);
}

bool PageProgress::event(QEvent* event) {
    if (event->type() != QEvent::ToolTip) return QWidget::event(event);
    // The title of a later page might give an answer away.
    const auto* help = static_cast<QHelpEvent*>(event);
    const int page = pageAt(help->x());
    QToolTip::showText(help->globalPos(), nameOf(page), this, segment(page).toRect());
    return true;
}

void PageProgress::paintEvent(QPaintEvent*) {
    QPainter painter(this);
    painter.setRenderHint(QPainter::Antialiasing);
    painter.setPen(Qt::NoPen);
    const double thickness = 0.4 * theme().fontPixels, gap = std::min(2.0, segment(0).width() / 8);
    for (int page = 0; page < pages_; ++page) {
        const double inset = (height() - thickness) / 2;
        painter.setBrush(page <= page_ ? theme().accent
                                       : mixed(theme().border, theme().panel, theme().sparse ? 0.5 : 0));
        painter.drawRoundedRect(segment(page).adjusted(gap, inset, -gap, -inset), thickness / 2,
                                thickness / 2);
    }
    if (!hasFocus()) return;
    painter.setPen(theme().accent);
    painter.setBrush(Qt::NoBrush);
    painter.drawRoundedRect(segment(page_).adjusted(0.5, 2.5, -0.5, -2.5), 4, 4);
}

void PageProgress::mousePressEvent(QMouseEvent* event) {
    if (event->button() == Qt::LeftButton) Q_EMIT pageChosen(pageAt(event->position().x()));
}

void PageProgress::keyPressEvent(QKeyEvent* event) {
    switch (event->key()) {
        case Qt::Key_Left:
        case Qt::Key_PageUp:
            return Q_EMIT pageChosen(page_ - 1);
        case Qt::Key_Right:
        case Qt::Key_PageDown:
            return Q_EMIT pageChosen(page_ + 1);
        default:
            QWidget::keyPressEvent(event);
    }
}

LessonHeader::LessonHeader(QWidget* parent) : QWidget(parent), title_(new FittingLabel(this)) {
    QPushButton* list = styledButton(tr("‹ Lessons"), ButtonStyle::Link, this);
    list->setObjectName(QStringLiteral("allLessons"));
    list->setAccessibleName(tr("All lessons"));
    list->setToolTip(tr("Return to the list of lessons. Your progress is saved."));
    list->setFocusPolicy(Qt::TabFocus);
    title_->setObjectName(QStringLiteral("lessonTitle"));
    title_->setProperty("textStyle", "title");
    title_->setAlignment(Qt::AlignCenter);
    progress_ = new PageProgress(this);
    auto* row = new QHBoxLayout(this);
    row->setContentsMargins(20, 0, 8, 0);
    row->addWidget(list);
    row->addWidget(title_, 1);
    row->addWidget(progress_);
    row->addWidget(lectureButtons_ = new QWidget(this));
    auto* buttons = new QHBoxLayout(lectureButtons_);
    buttons->setContentsMargins({});
    buttons->addWidget(stored_ = styledLabel({}, TextStyle::Caption));
    const auto add = [&](const QString& text, const QString& tip, ButtonStyle style,
                         void (LessonHeader::*signal)()) {
        QPushButton* button = styledButton(text, style);
        button->setToolTip(tip);
        button->setFocusPolicy(Qt::TabFocus);
        buttons->addWidget(button);
        connect(button, &QPushButton::clicked, this, signal);
        return button;
    };
    prepare_ = add({}, tr("Make the simulated runs whose recordings are missing"), ButtonStyle::Secondary,
                   &LessonHeader::preparationWanted);
    saveAs_ =
        add(tr("Save as…"), tr("Continue in a copy of the lecture, with everything that you have typed"),
            ButtonStyle::Secondary, &LessonHeader::saveAsWanted);
    reload_ = add(tr("Reload"), tr("Open the file as it is now, and discard the words that are not saved"),
                  ButtonStyle::Secondary, &LessonHeader::reloadWanted);
    setUnsaved(false);
    add(tr("Present"), tr("Present from the first page (F5). Shift+F5 continues on this page."),
        ButtonStyle::Primary, &LessonHeader::presentationWanted);
    add(tr("Export…"), tr("Write the lecture as a web page and as a PDF"), ButtonStyle::Secondary,
        &LessonHeader::exportWanted);
    connect(list, &QPushButton::clicked, this, &LessonHeader::listWanted);
}

void LessonHeader::setUnprepared(int repeatable, int others, bool isPreparing) {
    prepare_->setVisible(repeatable > 0);
    prepare_->setEnabled(!isPreparing);
    prepare_->setText(isPreparing ? tr("Preparing…")
                                  : tr("Prepare %1").arg(QString::fromStdString(counted(repeatable, "run"))));
    stored_->setVisible(repeatable == 0);
    stored_->setText(others == 0
                         ? tr("All results are stored")
                         : tr("Missing: %1").arg(QString::fromStdString(counted(others, "recording"))));
}

void LessonHeader::setUnsaved(bool on) {
    for (QWidget* button : {saveAs_, reload_}) button->setVisible(on);
    if (on) stored_->setText(tr("Not saved"));
}

void LessonHeader::setLesson(int number, const QString& title, bool isEdited) {
    progress_->setVisible(!isEdited);
    lectureButtons_->setVisible(isEdited);
    if (isEdited) return title_->setWordings({title, title.section(u':', 0, 0), tr("Lecture")});
    const QString lesson = number > 0 ? tr("Lesson %1").arg(number) : tr("Lesson");
    const QString prefix = lesson + QStringLiteral(" · "), subject = title.section(u':', 0, 0);
    title_->setWordings({prefix + title, prefix + subject, subject, lesson});
}

}  // namespace rondo::ui
