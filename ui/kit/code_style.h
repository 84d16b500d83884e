#pragma once

#include <QPlainTextEdit>
#include <QRegularExpression>
#include <QSyntaxHighlighter>
#include <array>

#include "ui/kit/theme.h"

namespace rondo::ui {

/// Colours comments, strings, keywords and numbers, line by line.
class PythonHighlighter final : public QSyntaxHighlighter {
  public:
    PythonHighlighter(QTextDocument* document, const Theme& theme)
        : QSyntaxHighlighter(document),
          colours_{theme.mutedText, mixed(theme.good, theme.text, 0.25), theme.accent, theme.faultText} {}

  protected:
    void highlightBlock(const QString& line) override {
        static const QRegularExpression kTokens(QStringLiteral(
            R"((#.*)|("[^"]*"|'[^']*')|\b(and|as|assert|break|class|continue|def|elif|else|except|False|)"
            R"(finally|for|from|if|import|in|is|lambda|None|not|or|pass|raise|return|True|try|while|with|)"
            R"(yield)\b|\b(\d[\d_]*\.?\d*(?:e-?\d+)?)\b)"));
        for (const QRegularExpressionMatch& token : kTokens.globalMatch(line))
            setFormat(static_cast<int>(token.capturedStart()), static_cast<int>(token.capturedLength()),
                      colours_.at(static_cast<std::size_t>(token.lastCapturedIndex() - 1)));
    }

  private:
    const std::array<QColor, 4> colours_;  ///< for each group of the expression
};

inline QFont codeFont(int pixels) {
    QFont font(QStringLiteral("monospace"));
    font.setStyleHint(QFont::Monospace);
    font.setPixelSize(pixels);
    return font;
}

/// Monospaced text without a frame, on a card.
inline void styleAsCode(QPlainTextEdit& text, const Theme& theme) {
    text.setStyleSheet(
        QStringLiteral(
            "QPlainTextEdit { border: none; padding: 0; background: %1; color: %2; font: %3px monospace; }")
            .arg(theme.panel.name(), theme.text.name())
            .arg(captionFont(theme).pixelSize()));
}

}  // namespace rondo::ui
