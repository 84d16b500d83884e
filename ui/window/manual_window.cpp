#include "ui/window/manual_window.h"

#include <QDesktopServices>
#include <QGridLayout>
#include <QKeyEvent>
#include <QLineEdit>
#include <QListWidget>
#include <QMainWindow>
#include <QPushButton>
#include <QRegularExpression>
#include <QScreen>
#include <QScrollBar>
#include <QTextBlock>
#include <QTextBrowser>
#include <algorithm>
#include <utility>

#include "ui/kit/widgets.h"
#include "ui/pages/course/markdown.h"
#include "ui/pages/course/text_search.h"
#include "ui/pages/session.h"

namespace rondo::ui {

namespace {

constexpr int kPageFileRole = Qt::UserRole, kPageTextRole = Qt::UserRole + 1;
constexpr int kNarrowestManual = 300, kNarrowestLab = 920;
constexpr int kLabWithPlots = 1025;
constexpr const char* kManualKey = "manual";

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

ManualWindow& ManualWindow::showIn(QMainWindow& window, const QString& folder, Session& session) {
    auto* manual = window.findChild<ManualWindow*>(kManualKey, Qt::FindDirectChildrenOnly);
    if (!manual) {
        manual = new ManualWindow(folder, &window, &session);
        window.addDockWidget(Qt::RightDockWidgetArea, manual);
        const int width =
            std::clamp(window.width() - kLabWithPlots, kNarrowestManual, 44 * manual->theme().fontPixels);
        window.resizeDocks({manual}, {width}, Qt::Horizontal);
        connect(window.screen(), &QScreen::geometryChanged, manual, &ManualWindow::fitScreen);
    }
    manual->fitScreen();
    manual->show();
    manual->activateWindow();
    manual->search_->setFocus();
    return *manual;
}

ManualWindow::ManualWindow(const QString& folder, QWidget* parent, Session* session)
    : Themed(tr("Manual"), parent),
      folder_(folder),
      session_(session),
      back_(styledButton(tr("‹ Back"), ButtonStyle::Link)),
      contents_(styledButton(tr("Contents"), ButtonStyle::Chip)),
      search_(new QLineEdit),
      pages_(new QListWidget),
      text_(new QTextBrowser) {
    setObjectName(kManualKey);
    setAllowedAreas(Qt::LeftDockWidgetArea | Qt::RightDockWidgetArea);
    setWidget(new QWidget);
    widget()->setMinimumWidth(kNarrowestManual);
    search_->setPlaceholderText(tr("Search"));
    search_->setAccessibleName(tr("Search the manual"));
    pages_->setAccessibleName(tr("Pages"));
    pages_->setHorizontalScrollBarPolicy(Qt::ScrollBarAlwaysOff);
    pages_->hide();
    text_->setAccessibleName(tr("Page"));
    text_->setOpenLinks(false);
    text_->setVerticalScrollBarPolicy(Qt::ScrollBarAlwaysOn);
    text_->installEventFilter(this);
    contents_->setCheckable(true);
    auto* grid = new QGridLayout(widget());
    grid->addWidget(back_, 0, 0);
    grid->addWidget(contents_, 0, 1);
    grid->addWidget(search_, 0, 2);
    grid->addWidget(pages_, 1, 0, 1, 3);
    grid->addWidget(text_, 1, 0, 1, 3);
    grid->setColumnStretch(2, 1);
    listPages();

    connect(contents_, &QPushButton::toggled, this, [this](bool on) {
        pages_->setVisible(on);
        text_->setVisible(!on);
    });
    connect(contents_, &QPushButton::clicked, this, &ManualWindow::focusContent);
    connect(search_, &QLineEdit::textChanged, this, [this](const QString& term) {
        for (int row = 0; row < pages_->count(); ++row)  // A heading has no text, so a search hides it.
            pages_->item(row)->setHidden(
                !mentionsTerm(pages_->item(row)->data(kPageTextRole).toString(), term));
        contents_->setChecked(!term.isEmpty());
    });
    for (const auto chosen : {&QListWidget::itemClicked, &QListWidget::itemActivated})
        connect(pages_, chosen, this, &ManualWindow::choose);
    connect(back_, &QPushButton::clicked, this, [this] {
        file_ = earlier_.takeLast();
        turnTo(file_);
    });
    connect(text_, &QTextBrowser::anchorClicked, this, &ManualWindow::follow);
    connect(text_->verticalScrollBar(), &QScrollBar::valueChanged, this, &ManualWindow::keepPlace);
    connect(this, &QDockWidget::topLevelChanged, this, [this](bool isOwnWindow) {
        if (!isOwnWindow) return;
        const QRect room = screen()->availableGeometry();
        resize((QSize(60, 56) * theme().fontPixels).boundedTo(room.size() * 0.9));
        move(std::min(x(), room.right() - width()), std::min(y(), room.bottom() - height()));
    });

    const QStringList kept = session_ ? session_->texts(kManualKey) : QStringList();
    file_ = kept.size() == 2 && folder_.exists(kept[0]) ? kept[0] : QStringLiteral("README.md");
    places_[kept.value(0)] = kept.value(1).toInt();
    turnTo(file_);
}

void ManualWindow::focusContent() {
    (contents_->isChecked() ? static_cast<QWidget*>(pages_) : text_)->setFocus();
}

void ManualWindow::fitScreen() {
    if (screen()->size().width() < kNarrowestLab + kNarrowestManual) setFloating(true);
}

/// The Lab's single keys would control the run while the reader scrolls.
bool ManualWindow::event(QEvent* event) {
    if (event->type() != QEvent::ShortcutOverride && event->type() != QEvent::KeyPress)
        return QDockWidget::event(event);
    const auto* key = static_cast<QKeyEvent*>(event);
    if (key->modifiers() != Qt::NoModifier || (key->key() >= Qt::Key_F1 && key->key() <= Qt::Key_F12) ||
        key->key() == Qt::Key_Tab)
        return QDockWidget::event(event);
    if (event->type() == QEvent::KeyPress && key->key() == Qt::Key_Escape) close();
    if (event->type() == QEvent::KeyPress && key->key() == Qt::Key_Down && search_->hasFocus())
        focusContent();
    event->accept();
    return true;
}

bool ManualWindow::eventFilter(QObject* watched, QEvent* event) {
    if (watched != text_ || event->type() != QEvent::Resize) return false;
    if (const auto* resized = static_cast<QResizeEvent*>(event);
        resized->size().width() != resized->oldSize().width())
        relayout_.start();
    return false;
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
    for (int row = 0; row < pages_->count(); ++row) {
        QListWidgetItem* heading = pages_->item(row);
        if (heading->flags() != Qt::NoItemFlags) continue;
        heading->setFont(fontOf(theme(), TextStyle::Section));
        heading->setForeground(theme().accent);
        heading->setTextAlignment(Qt::AlignLeft | Qt::AlignBottom);
        heading->setSizeHint({0, 5 * theme().fontPixels / 2});
    }
    showPage();
}

void ManualWindow::turnTo(const QString& file) {
    if (file != file_) earlier_ << std::exchange(file_, file);
    back_->setEnabled(!earlier_.isEmpty());
    contents_->setChecked(false);
    for (int row = 0; row < pages_->count(); ++row)
        if (pages_->item(row)->data(kPageFileRole) == file_) pages_->setCurrentRow(row);
    showPage();
}

void ManualWindow::choose(const QListWidgetItem* page) {
    if (page->flags() == Qt::NoItemFlags) return;
    turnTo(page->data(kPageFileRole).toString());
    focusContent();
    if (const QTextCursor found = text_->document()->find(search_->text()); !found.isNull()) {
        places_[file_] = found.selectionStart();
        showPage();
    }
}

void ManualWindow::showPage() {
    const bool mayChangeWidth = relayout_.isActive();
    relayout_.start();
    showMarkdown(*text_, manualPage(folder_.filePath(file_)), theme());
    // Images are scaled here, because Qt would scale them without smoothing.
    const int width = std::max(text_->viewport()->width() - 2 * theme().fontPixels - 2, theme().fontPixels);
    for (const QTextFormat& format : text_->document()->allFormats()) {
        const QString name = format.toImageFormat().name();
        if (name.isEmpty()) continue;
        QImage image = QImage(folder_.filePath(name))
                           .scaledToWidth(qRound(width * devicePixelRatioF()), Qt::SmoothTransformation);
        image.setDevicePixelRatio(devicePixelRatioF());
        text_->document()->addResource(QTextDocument::ImageResource, name, image);
    }
    text_->document()->setDocumentMargin(theme().fontPixels);
    scrollToPlace();
    if (!mayChangeWidth) relayout_.stop();
    if (session_) session_->keep(kManualKey, QStringList{file_, QString::number(places_.value(file_))});
}

void ManualWindow::scrollToPlace() {
    QTextCursor cursor(text_->document());
    cursor.setPosition(std::clamp(places_.value(file_), 0, text_->document()->characterCount() - 1));
    const QTextCursor found = text_->document()->find(search_->text(), cursor);
    text_->moveCursor(QTextCursor::End);  // so that scrolling back leaves that line at the top
    text_->setTextCursor(found.selectionStart() == cursor.position() ? found : cursor);
}

void ManualWindow::keepPlace() {
    if (relayout_.isActive() || !text_->isVisible()) return;
    places_[file_] = text_->cursorForPosition({0, 0}).position();
    if (session_) session_->keep(kManualKey, QStringList{file_, QString::number(places_[file_])});
}

void ManualWindow::follow(const QUrl& link) {
    if (link.scheme() == "https") return void(QDesktopServices::openUrl(link));
    showSection(link.path(), link.fragment());
}

void ManualWindow::showSection(const QString& file, const QString& heading) {
    turnTo(file.isEmpty() || !folder_.exists(file) ? file_ : file);
    for (QTextBlock block = text_->document()->begin(); block.isValid(); block = block.next()) {
        if (block.blockFormat().headingLevel() == 0 ||
            manualAnchorOf(block.text()) != manualAnchorOf(heading))
            continue;
        places_[file_] = block.position();
        return showPage();
    }
}

}  // namespace rondo::ui
