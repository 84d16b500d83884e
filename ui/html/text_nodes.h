#pragma once

#include <QJsonArray>
#include <QSet>
#include <QString>

namespace rondo::ui {

// Formatted text as data from which a page builds its elements, so that no text is ever read as HTML. A node
// is a string, or an array with a tag and its children. The tags "term" and "colour" have their value first.

/// Markdown as the window reads it: HTML stays text, and only terms are links. It adds those to `terms`.
QJsonArray markdownNodes(const QString& markdown, QSet<QString>* terms = nullptr);
/// Nodes from markdownNodes() as HTML, for a viewer that runs no scripts.
QByteArray nodesHtml(const QJsonArray& nodes);
/// A "span" for each line. Python is highlighted.
QJsonArray codeNodes(const QString& code, bool isPython);

}  // namespace rondo::ui
