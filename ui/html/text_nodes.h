#pragma once

#include <QJsonArray>
#include <QSet>
#include <QString>

namespace rondo::ui {

// Formatted text as data from which a page builds its elements, so that no text is ever read as HTML. A node
// is a string, or an array with a tag and its children. The tags "term", "link" and "colour" have their value
// first.

/// Markdown as the window reads it: HTML stays text. With `terms`, to which it adds those of the glossary,
/// terms and links to the web are links.
QJsonArray markdownNodes(const QString& markdown, QSet<QString>* terms = nullptr);
/// Nodes from markdownNodes() as HTML, for a viewer that runs no scripts.
QByteArray nodesHtml(const QJsonArray& nodes);
/// A "span" for each line. Python is highlighted.
QJsonArray codeNodes(const QString& code, bool isPython);

}  // namespace rondo::ui
