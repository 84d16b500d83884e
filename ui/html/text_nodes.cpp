#include "ui/html/text_nodes.h"

#include <QTextBlock>
#include <QTextDocument>
#include <QTextList>
#include <QTextTable>

#include "ui/html/packed_page.h"
#include "ui/kit/code_style.h"
#include "ui/pages/course/lesson_text.h"
#include "ui/pages/course/markdown.h"

namespace rondo::ui {

namespace {

QJsonArray withInlineNodes(QJsonArray parent, const QTextBlock& block, QSet<QString>* terms) {
    for (auto part = block.begin(); !part.atEnd(); ++part) {
        const QTextCharFormat format = part.fragment().charFormat();
        if (format.isImageFormat()) continue;
        QJsonValue node = part.fragment().text().replace(QChar::LineSeparator, u'\n');
        const auto wrap = [&node](bool applies, const char* tag) {
            if (applies) node = QJsonArray{tag, node};
        };
        wrap(format.fontFixedPitch() || format.hasProperty(QTextFormat::FontFamilies), "code");
        wrap(format.fontWeight() > QFont::Normal, "strong");
        wrap(format.fontItalic() || (format.fontUnderline() && !format.isAnchor()), "em");
        wrap(format.fontStrikeOut(), "s");
        if (const QString term = linkedTerm(format.anchorHref()); terms && !term.isEmpty()) {
            terms->insert(term);
            node = QJsonArray{"term", term, node};
        } else if (terms && isWebLink(format.anchorHref())) {
            node = QJsonArray{"link", format.anchorHref(), node};
        }
        parent.append(node);
    }
    return parent;
}

QJsonArray tableNode(const QTextTable& table, QSet<QString>* terms) {
    QJsonArray node{"table"};
    for (int row = 0; row < table.rows(); ++row) {
        QJsonArray cells{"tr"};
        for (int column = 0; column < table.columns(); ++column)
            cells.append(withInlineNodes({row == 0 ? "th" : "td"},
                                         table.cellAt(row, column).firstCursorPosition().block(), terms));
        node.append(cells);
    }
    return node;
}

/// Takes the list of `at` with the lists inside it, and leaves `at` behind them.
QJsonArray listNode(QTextFrame::iterator& at, QSet<QString>* terms) {
    const QTextList* list = at.currentBlock().textList();
    QJsonArray node{list->format().style() == QTextListFormat::ListDecimal ? "ol" : "ul"};
    while (const QTextList* next = at.atEnd() ? nullptr : at.currentBlock().textList()) {
        if (next == list) {
            node.append(withInlineNodes({"li"}, at.currentBlock(), terms));
            ++at;
        } else if (next->format().indent() > list->format().indent()) {
            QJsonArray item = node.takeAt(node.size() - 1).toArray();
            item.append(listNode(at, terms));
            node.append(item);
        } else {
            break;
        }
    }
    return node;
}

const char* blockTag(const QTextBlockFormat& format) {
    if (format.headingLevel() > 0) return "h2";
    if (format.hasProperty(QTextFormat::BlockCodeLanguage)) return "pre";
    return format.hasProperty(QTextFormat::BlockQuoteLevel) ? "blockquote" : "p";
}

}  // namespace

QJsonArray markdownNodes(const QString& markdown, QSet<QString>* terms) {
    QTextDocument document;
    document.setMarkdown(markdown, kMarkdownWithoutHtml);
    QJsonArray nodes;
    for (auto at = document.rootFrame()->begin(); !at.atEnd();) {
        const QTextBlock block = at.currentBlock();
        if (block.textList()) {
            nodes.append(listNode(at, terms));
            continue;
        }
        if (const auto* table = qobject_cast<QTextTable*>(at.currentFrame()))
            nodes.append(tableNode(*table, terms));
        else if (block.length() > 1)
            nodes.append(withInlineNodes({blockTag(block.blockFormat())}, block, terms));
        ++at;
    }
    return nodes;
}

QByteArray nodesHtml(const QJsonArray& nodes) {
    QByteArray html;
    for (const QJsonValue node : nodes) {
        QJsonArray children = node.toArray();
        const QByteArray tag = children.takeAt(0).toString().toLatin1();
        if (node.isString())
            html += htmlText(node.toString());
        else if (tag == "term" || tag == "link")
            html += nodesHtml(QJsonArray() << children.last());
        else
            html += '<' + tag + '>' + nodesHtml(children) + "</" + tag + '>';
    }
    return html;
}

QJsonArray codeNodes(const QString& code, bool isPython) {
    QTextDocument document(code.endsWith(u'\n') ? code.chopped(1) : code);
    if (isPython) (new PythonHighlighter(&document, Theme::light()))->rehighlight();
    QJsonArray lines;
    for (QTextBlock block = document.begin(); block.isValid(); block = block.next()) {
        const QString text = block.text();
        QJsonArray line{"span"};
        int done = 0;
        for (const QTextLayout::FormatRange& range : block.layout()->formats()) {
            line.append(text.mid(done, range.start - done));
            line.append(QJsonArray{"colour", range.format.foreground().color().name(),
                                   text.mid(range.start, range.length)});
            done = range.start + range.length;
        }
        line.append(text.mid(done) + u'\n');
        lines.append(line);
    }
    return lines;
}

}  // namespace rondo::ui
