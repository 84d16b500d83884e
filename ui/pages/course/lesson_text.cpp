#include "ui/pages/course/lesson_text.h"

#include <QHelpEvent>
#include <QTextBlock>
#include <QTextFrame>
#include <QToolTip>
#include <cmath>
#include <memory>
#include <utility>

#include "engine/lessons/quoted_text.h"
#include "ui/pages/course/markdown.h"

namespace rondo::ui {

QString linkedTerm(const QString& link) {
    const QLatin1String scheme(kTermScheme.data(), std::ssize(kTermScheme));
    return link.startsWith(scheme) ? QUrl::fromPercentEncoding(link.mid(scheme.size()).toUtf8()) : QString();
}

LessonText::LessonText(const Glossary& glossary, QWidget* parent)
    : QTextBrowser(parent), glossary_(glossary) {
    setObjectName(QStringLiteral("lessonText"));
    setAccessibleName(tr("Lesson text"));
    setOpenLinks(false);
    setFrameShape(QFrame::NoFrame);
    setVerticalScrollBarPolicy(Qt::ScrollBarAlwaysOff);
    setHorizontalScrollBarPolicy(Qt::ScrollBarAlwaysOff);
    QSizePolicy policy(QSizePolicy::Ignored, QSizePolicy::Preferred);
    policy.setHeightForWidth(true);
    setSizePolicy(policy);
    connect(this, &QTextBrowser::anchorClicked, this, [this](const QUrl& link) {
        if (const QString term = linkedTerm(link.toString(QUrl::FullyEncoded)); !term.isEmpty())
            Q_EMIT termChosen(term);
    });
}

void LessonText::present(const QString& markdown, const Theme& theme) {
    const QString wanted = theme.name + QString::number(theme.fontPixels) + ' ' + markdown;
    if (std::exchange(shown_, wanted) == wanted) return;
    ensurePolished();
    showMarkdown(*this, markdown, theme);
    styleLinks(theme);
    // The tail of an italic f reaches to the left of its line.
    QTextFrameFormat frame = document()->rootFrame()->frameFormat();
    frame.setLeftMargin(std::round(theme.fontPixels / 10.0));
    document()->rootFrame()->setFrameFormat(frame);
    setVisible(!markdown.trimmed().isEmpty());
    updateGeometry();
}

void LessonText::styleLinks(const Theme& theme) {
    bool hasTerms = false;
    QTextCursor cursor(document());
    for (QTextBlock block = document()->begin(); block.isValid(); block = block.next())
        for (const auto& part : block.textFormats()) {
            if (!part.format.isAnchor()) continue;
            const bool term = !linkedTerm(part.format.anchorHref()).isEmpty();
            hasTerms |= term;
            QTextCharFormat format = part.format;
            format.setForeground(theme.text);
            format.setUnderlineStyle(term ? QTextCharFormat::DotLine : QTextCharFormat::NoUnderline);
            format.setUnderlineColor(theme.accent);
            format.setAnchor(term);
            if (!term) format.clearProperty(QTextFormat::AnchorHref);
            cursor.setPosition(block.position() + part.start);
            cursor.setPosition(cursor.position() + part.length, QTextCursor::KeepAnchor);
            cursor.setCharFormat(format);
        }
    setFocusPolicy(hasTerms ? Qt::TabFocus : Qt::NoFocus);
}

int LessonText::heightForWidth(int width) const {
    const std::unique_ptr<QTextDocument> copy(document()->clone());
    copy->rootFrame()->setFrameFormat(document()->rootFrame()->frameFormat());
    copy->setTextWidth(width);
    return static_cast<int>(std::ceil(copy->size().height()));
}

bool LessonText::viewportEvent(QEvent* event) {
    if (event->type() != QEvent::ToolTip) return QTextBrowser::viewportEvent(event);
    const auto* help = static_cast<QHelpEvent*>(event);
    const GlossaryEntry* entry = glossary_.find(linkedTerm(anchorAt(help->pos())).toStdString());
    // As rich text, a long sentence is wrapped.
    QToolTip::showText(
        help->globalPos(),
        entry ? Qt::convertFromPlainText(QString::fromStdString(entry->firstSentence()), Qt::WhiteSpaceNormal)
              : QString(),
        this);
    return true;
}

void LessonText::wheelEvent(QWheelEvent* event) {
    event->ignore();
}

}  // namespace rondo::ui
