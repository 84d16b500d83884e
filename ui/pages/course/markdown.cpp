#include "ui/pages/course/markdown.h"

#include <QRegularExpression>
#include <QTextBlock>
#include <QTextCursor>
#include <QTextDocument>
#include <QTextEdit>
#include <QTextList>
#include <QTextTable>
#include <ranges>
#include <vector>

namespace rondo::ui {

namespace {

/// Qt 6.4 starts every list at 1, also one that goes on after a picture or a heading.
void continueNumberedLists(QTextDocument& page, const QString& text) {
    static const QRegularExpression kCodeOrItem(R"((?ms)^```.*?^```|^(\d{1,9})\. )");
    std::vector<int> numbers;
    for (const auto& match : kCodeOrItem.globalMatch(text))
        if (match.hasCaptured(1)) numbers.push_back(match.captured(1).toInt());
    std::vector<QTextBlock> items;
    for (QTextBlock block = page.begin(); block.isValid(); block = block.next())
        if (const QTextList* list = block.textList();
            list && list->format().style() == QTextListFormat::ListDecimal && list->format().indent() == 1)
            items.push_back(block);
    if (items.size() != numbers.size()) return;
    for (std::size_t i = 1; i < items.size(); ++i)
        if (QTextList* before = items[i - 1].textList();
            numbers[i] == numbers[i - 1] + 1 && items[i].textList() != before)
            before->add(items[i]);
}

void removeImages(QTextDocument& page) {
    QTextCursor cursor(&page);
    for (QTextBlock block = page.lastBlock(); block.isValid(); block = block.previous())
        for (const auto& part : block.textFormats() | std::views::reverse) {
            if (!part.format.isImageFormat()) continue;
            cursor.setPosition(block.position() + part.start);
            cursor.setPosition(cursor.position() + part.length, QTextCursor::KeepAnchor);
            cursor.removeSelectedText();
        }
}

}  // namespace

void showMarkdown(QTextEdit& view, const QString& text, const Theme& theme, MarkdownImages images) {
    constexpr int kLinePercent = 118;
    QTextDocument& page = *view.document();
    page.setLayoutEnabled(false);  // otherwise every change below lays out the page again
    page.setDefaultFont(bodyFont(theme));
    page.setDocumentMargin(0);
    page.setMarkdown(text, kMarkdownWithoutHtml);
    if (images == MarkdownImages::Removed) removeImages(page);
    continueNumberedLists(page, text);
    QTextCursor cursor(&page);
    for (QTextBlock block = page.begin(); block.isValid(); block = block.next()) {
        QTextBlockFormat format = block.blockFormat();
        cursor.setPosition(block.position());
        const bool code = format.hasProperty(QTextFormat::BlockCodeFence);
        const bool joined = !block.next().isValid() || cursor.currentTable() ||
                            (code && block.next().blockFormat().hasProperty(QTextFormat::BlockCodeFence));
        format.setBottomMargin(joined ? 0 : 0.6 * theme.fontPixels);
        if (!block.text().startsWith(QChar::ObjectReplacementCharacter))
            format.setLineHeight(kLinePercent, QTextBlockFormat::ProportionalHeight);
        if (code) format.setBackground(theme.window);
        format.setNonBreakableLines(false);
        cursor.setBlockFormat(format);
    }
    for (QTextFrame* frame : page.rootFrame()->childFrames()) {
        QTextTableFormat table = frame->format().toTableFormat();
        table.setBorderCollapse(true);
        table.setBorderBrush(theme.border);
        table.setCellPadding(0.3 * theme.fontPixels);
        table.setBottomMargin(theme.fontPixels);
        frame->setFrameFormat(table);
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
    page.setLayoutEnabled(true);
    view.moveCursor(QTextCursor::Start);
}

}  // namespace rondo::ui
