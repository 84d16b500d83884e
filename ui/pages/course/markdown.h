#pragma once

#include <QString>
#include <QTextDocument>

#include "ui/kit/theme.h"

class QTextEdit;

namespace rondo::ui {

inline constexpr QTextDocument::MarkdownFeatures kMarkdownWithoutHtml =
    QTextDocument::MarkdownFeatures(QTextDocument::MarkdownDialectGitHub) | QTextDocument::MarkdownNoHTML;

/// Shows Markdown, without HTML in it, with some room between paragraphs.
void showMarkdown(QTextEdit& view, const QString& text, const Theme& theme);

}  // namespace rondo::ui
