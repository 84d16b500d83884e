#include "ui/pages/course/views/code_view.h"

#include <QBoxLayout>
#include <QClipboard>
#include <QGuiApplication>
#include <QTextBrowser>
#include <algorithm>

#include "ui/kit/code_style.h"
#include "ui/kit/widgets.h"

namespace rondo::ui {

CodeView::CodeView(const LessonCode& code, const Theme& theme, QWidget* parent)
    : QFrame(parent), theme_(theme), text_(new QTextBrowser(this)) {
    setSurface(*this, Surface::Well);
    QString source = QString::fromStdString(code.text);
    while (source.endsWith(u'\n')) source.chop(1);
    text_->setObjectName(QStringLiteral("codeText"));
    text_->setAccessibleName(tr("Source code"));
    text_->setLineWrapMode(QTextEdit::NoWrap);
    text_->setPlainText(source);
    if (code.language == "python") (new PythonHighlighter(text_->document(), theme))->rehighlight();
    QPushButton* copy = styledButton(tr("Copy"), ButtonStyle::Secondary, this);
    copy->setObjectName(QStringLiteral("copyCode"));
    copy->setFocusPolicy(Qt::TabFocus);
    connect(copy, &QPushButton::clicked, this, [copy, source] {
        QGuiApplication::clipboard()->setText(source + u'\n');
        copy->setText(tr("Copied"));
    });

    auto* header = new QHBoxLayout;
    header->addWidget(styledLabel(QString::fromStdString(code.language), TextStyle::Section, this), 1);
    header->addWidget(copy);
    auto* column = new QVBoxLayout(this);
    column->setContentsMargins(theme.space(4), theme.space(2), theme.space(2), theme.space(2));
    column->addLayout(header);
    column->addWidget(text_, 1);
}

void CodeView::resizeEvent(QResizeEvent*) {
    constexpr int kMinPixels = 12, kMargins = 20;
    const auto sizeAt = [this](int pixels) {
        const QFontMetrics metrics(codeFont(pixels));
        return QSize(metrics.size(Qt::TextExpandTabs, text_->toPlainText()).width() + kMargins,
                     (metrics.lineSpacing() + 1) * text_->document()->blockCount() + kMargins);
    };
    int pixels = theme_.space(6);
    while (pixels > kMinPixels && sizeAt(pixels).boundedTo(text_->size()) != sizeAt(pixels)) --pixels;
    QTextBlockFormat lines;
    lines.setLineHeight(std::clamp(100 * text_->height() / sizeAt(pixels).height(), 100, 145),
                        QTextBlockFormat::ProportionalHeight);
    QTextCursor all(text_->document());
    all.select(QTextCursor::Document);
    all.mergeBlockFormat(lines);
    // Only a style sheet overrides the font of the window's style sheet.
    text_->setStyleSheet(QStringLiteral("font-family: monospace; font-size: %1px;").arg(pixels));
}

}  // namespace rondo::ui
