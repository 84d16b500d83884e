#include "ui/pages/course/lesson_text.h"

#include <QAbstractTextDocumentLayout>
#include <QDesktopServices>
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

bool isWebLink(const QString& link) {
    return link.startsWith(u"https://") || link.startsWith(u"http://");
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
        else if (isWebLink(link.toString()))
            QDesktopServices::openUrl(link);
    });
}

void LessonText::present(const QString& markdown, const Theme& theme) {
    const QString wanted = theme.name + QString::number(theme.fontPixels) + ' ' + markdown;
    if (std::exchange(shown_, wanted) == wanted) return;
    ensurePolished();
    showMarkdown(*this, markdown, theme, MarkdownImages::Removed);
    styleLinks(theme);
    // The tail of an italic f reaches to the left of its line.
    QTextFrameFormat frame = document()->rootFrame()->frameFormat();
    frame.setLeftMargin(std::round(theme.fontPixels / 10.0));
    document()->rootFrame()->setFrameFormat(frame);
    setVisible(!markdown.trimmed().isEmpty());
    updateGeometry();
}

void LessonText::styleLinks(const Theme& theme) {
    bool hasLinks = false;
    QTextCursor cursor(document());
    for (QTextBlock block = document()->begin(); block.isValid(); block = block.next())
        for (const auto& part : block.textFormats()) {
            QTextCharFormat format = part.format;
            if (!format.isAnchor() && !format.fontUnderline()) continue;
            // Qt underlines _this_, where other readers of Markdown use italics.
            if (!format.isAnchor()) format.setFontItalic(true);
            format.setForeground(theme.text);
            format.setUnderlineStyle(QTextCharFormat::NoUnderline);
            format.setUnderlineColor(theme.accent);
            if (isWebLink(format.anchorHref())) {
                format.setForeground(theme.accent);
                format.setUnderlineStyle(QTextCharFormat::SingleUnderline);
            } else if (!linkedTerm(format.anchorHref()).isEmpty()) {
                format.setUnderlineStyle(QTextCharFormat::DotLine);
            } else {
                format.setAnchor(false);
                format.clearProperty(QTextFormat::AnchorHref);
            }
            hasLinks |= format.isAnchor();
            cursor.setPosition(block.position() + part.start);
            cursor.setPosition(cursor.position() + part.length, QTextCursor::KeepAnchor);
            cursor.setCharFormat(format);
        }
    setFocusPolicy(hasLinks ? Qt::TabFocus : Qt::NoFocus);
}

std::vector<QRect> LessonText::lineBoxes() const {
    std::vector<QRect> boxes;
    for (QTextBlock block = document()->begin(); block.isValid(); block = block.next()) {
        const double top = document()->documentLayout()->blockBoundingRect(block).top();
        for (int line = 0; line < block.layout()->lineCount(); ++line)
            boxes.push_back(block.layout()->lineAt(line).rect().translated(0, top).toRect());
    }
    return boxes;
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
    QString tip = anchorAt(help->pos());
    if (!isWebLink(tip)) {
        const GlossaryEntry* entry = glossary_.find(linkedTerm(tip).toStdString());
        tip = entry ? QString::fromStdString(entry->firstSentence()) : QString();
    }
    // As rich text, a long sentence is wrapped.
    QToolTip::showText(help->globalPos(),
                       tip.isEmpty() ? tip : Qt::convertFromPlainText(tip, Qt::WhiteSpaceNormal), this);
    return true;
}

void LessonText::wheelEvent(QWheelEvent* event) {
    event->ignore();
}

}  // namespace rondo::ui
