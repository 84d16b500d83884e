#pragma once

#include <QString>
#include <QTextDocument>

#include "ui/kit/theme.h"

class QTextEdit;

namespace rondo::ui {

inline constexpr QTextDocument::MarkdownFeatures kMarkdownWithoutHtml =
    QTextDocument::MarkdownFeatures(QTextDocument::MarkdownDialectGitHub) | QTextDocument::MarkdownNoHTML;

/// Qt reads any file that an image names.
enum class MarkdownImages { Shown, Removed };

/// Shows Markdown, without HTML in it, with some room between paragraphs.
void showMarkdown(QTextEdit& view, const QString& text, const Theme& theme,
                  MarkdownImages images = MarkdownImages::Shown);

}  // namespace rondo::ui
