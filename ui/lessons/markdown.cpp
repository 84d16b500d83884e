#include "ui/lessons/markdown.h"

#include <QTextBlock>
#include <QTextCursor>
#include <QTextDocument>
#include <QTextEdit>

namespace rondo::ui {

void showMarkdown(QTextEdit& view, const QString& text, const Theme& theme) {
    constexpr int kLinePercent = 118;
    QTextDocument& page = *view.document();
    page.setDefaultFont(bodyFont(theme));
    page.setDocumentMargin(0);
    page.setMarkdown(text, QTextDocument::MarkdownFeatures(QTextDocument::MarkdownDialectGitHub) |
                               QTextDocument::MarkdownNoHTML);
    QTextCursor cursor(&page);
    for (QTextBlock block = page.begin(); block.isValid(); block = block.next()) {
        QTextBlockFormat format = block.blockFormat();
        format.setBottomMargin(block.next().isValid() ? 0.6 * theme.fontPixels : 0);
        format.setLineHeight(kLinePercent, QTextBlockFormat::ProportionalHeight);
        cursor.setPosition(block.position());
        cursor.setBlockFormat(format);
    }
    // Qt gives links the application's blue, which can't be read on a dark ground.
    QTextCharFormat link;
    link.setForeground(theme.accent);
    for (QTextBlock block = page.begin(); block.isValid(); block = block.next())
        for (const auto& part : block.textFormats()) {
            if (!part.format.isAnchor()) continue;
            cursor.setPosition(block.position() + part.start);
            cursor.setPosition(cursor.position() + part.length, QTextCursor::KeepAnchor);
            cursor.mergeCharFormat(link);
        }
    view.moveCursor(QTextCursor::Start);
}

}  // namespace rondo::ui
