#include "ui/window/manual_window.h"

#include <QDesktopServices>
#include <QGridLayout>
#include <QLineEdit>
#include <QListWidget>
#include <QRegularExpression>
#include <QTextBlock>
#include <QTextBrowser>

#include "ui/kit/widgets.h"
#include "ui/pages/course/markdown.h"
#include "ui/pages/course/text_search.h"

namespace rondo::ui {

namespace {

constexpr int kPageFileRole = Qt::UserRole, kPageTextRole = Qt::UserRole + 1;

QString manualPage(const QString& path) {
    QFile file(path);
    return file.open(QIODevice::ReadOnly)
               ? QString::fromUtf8(file.readAll())
               : ManualWindow::tr("# Manual\n\nThe page `%1` is missing.").arg(path);
}

QString manualAnchorOf(const QString& heading) {
    static const QRegularExpression kPunctuation(R"([^\w -])");
    return heading.toLower().remove(kPunctuation).replace(' ', '-');
}

}  // namespace

ManualWindow::ManualWindow(const QString& folder, QWidget* parent)
    : Themed(parent),
      folder_(folder),
      search_(new QLineEdit(this)),
      pages_(new QListWidget(this)),
      text_(new QTextBrowser(this)) {
    setAttribute(Qt::WA_DeleteOnClose);
    setWindowTitle(tr("Rondo manual"));
    resize((QSize(92, 64) * theme().fontPixels).boundedTo(parent->size() * 0.94));
    search_->setPlaceholderText(tr("Search the manual"));
    search_->setAccessibleName(search_->placeholderText());
    pages_->setAccessibleName(tr("Pages"));
    text_->setAccessibleName(tr("Page"));
    text_->setOpenLinks(false);
    auto* grid = new QGridLayout(this);
    grid->addWidget(search_, 0, 0);
    grid->addWidget(pages_, 1, 0);
    grid->addWidget(text_, 0, 1, 2, 1);
    grid->setColumnStretch(1, 1);
    pages_->setHorizontalScrollBarPolicy(Qt::ScrollBarAlwaysOff);
    setTabOrder(search_, pages_);
    search_->setFocus();

    listPages();
    connect(search_, &QLineEdit::textChanged, this, [this](const QString& term) {
        for (int row = 0; row < pages_->count(); ++row)  // A heading has no text, so a search hides it.
            pages_->item(row)->setHidden(
                !mentionsTerm(pages_->item(row)->data(kPageTextRole).toString(), term));
    });
    connect(pages_, &QListWidget::currentItemChanged, this, &ManualWindow::showPage);
    connect(text_, &QTextBrowser::anchorClicked, this, &ManualWindow::follow);
    pages_->setCurrentRow(0);
}

void ManualWindow::listPages() {
    QStringList listed;
    const auto addPage = [&](const QString& file) {
        if (listed.contains(file)) return;
        listed << file;
        const QString text = manualPage(folder_.filePath(file));
        auto* page = new QListWidgetItem(text.section('\n', 0, 0).mid(2), pages_);
        page->setData(kPageFileRole, file);
        page->setData(kPageTextRole, text);
        page->setToolTip(page->text());
    };
    addPage("README.md");
    static const QRegularExpression kHeadingOrRow(R"((?m)^## (.+)$|^\| \[[^]]+\]\(([\w-]+\.md)\))");
    for (const auto& match : kHeadingOrRow.globalMatch(pages_->item(0)->data(kPageTextRole).toString())) {
        if (match.hasCaptured(2)) {
            addPage(match.captured(2));
            continue;
        }
        auto* heading = new QListWidgetItem(match.captured(1), pages_);
        heading->setFlags(Qt::NoItemFlags);
    }
}

void ManualWindow::themeChanged() {
    pages_->setFixedWidth(20 * theme().fontPixels);
    for (int row = 0; row < pages_->count(); ++row) {
        QListWidgetItem* heading = pages_->item(row);
        if (heading->flags() != Qt::NoItemFlags) continue;
        heading->setFont(fontOf(theme(), TextStyle::Section));
        heading->setForeground(theme().accent);
        heading->setTextAlignment(Qt::AlignLeft | Qt::AlignBottom);
        heading->setSizeHint({0, 5 * theme().fontPixels / 2});
    }
    const int firstVisible = text_->cursorForPosition({0, 0}).position();
    showPage();
    QTextCursor cursor(text_->document());
    cursor.setPosition(firstVisible);
    text_->moveCursor(QTextCursor::End);  // so that scrolling back leaves the same line at the top
    text_->setTextCursor(cursor);
}

void ManualWindow::showPage() {
    const QListWidgetItem* page = pages_->currentItem();
    if (!page) return;
    showMarkdown(*text_, page->data(kPageTextRole).toString(), theme());
    // Images are scaled here, because Qt would scale them without smoothing.
    for (const QTextFormat& format : text_->document()->allFormats()) {
        const QString name = format.toImageFormat().name();
        if (name.isEmpty()) continue;
        QImage image = QImage(folder_.filePath(name))
                           .scaledToWidth(qRound((width() - 27 * theme().fontPixels) * devicePixelRatioF()),
                                          Qt::SmoothTransformation);
        image.setDevicePixelRatio(devicePixelRatioF());
        text_->document()->addResource(QTextDocument::ImageResource, name, image);
    }
    text_->document()->setDocumentMargin(theme().fontPixels);
    text_->find(search_->text());
}

void ManualWindow::follow(const QUrl& link) {
    if (link.scheme() == "https") return void(QDesktopServices::openUrl(link));
    showSection(link.path(), link.fragment());
}

void ManualWindow::showSection(const QString& file, const QString& heading) {
    for (int row = 0; row < pages_->count(); ++row)
        if (pages_->item(row)->data(kPageFileRole) == file) pages_->setCurrentRow(row);
    for (QTextBlock block = text_->document()->begin(); block.isValid(); block = block.next()) {
        if (block.blockFormat().headingLevel() == 0 ||
            manualAnchorOf(block.text()) != manualAnchorOf(heading))
            continue;
        text_->moveCursor(QTextCursor::End);  // so that scrolling back leaves the heading at the top
        return text_->setTextCursor(QTextCursor(block));
    }
}

}  // namespace rondo::ui
