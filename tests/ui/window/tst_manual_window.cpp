#include <QLineEdit>
#include <QListWidget>
#include <QMainWindow>
#include <QPushButton>
#include <QTest>
#include <QTextBlock>
#include <QTextBrowser>
#include <QTextList>

#include "tests/support/places.h"
#include "tests/support/test_main.h"
#include "ui/pages/session.h"
#include "ui/window/manual_window.h"

namespace tst_manual_window {

using namespace rondo::ui;

class TestManualWindow : public QObject {
    Q_OBJECT
    QWidget parent_;
    ManualWindow* window_ = new ManualWindow(rondo::test::sourcePath("resources/manual"), &parent_);

    QStringList pagesFor(const QString& term) {
        window_->findChild<QLineEdit*>()->setText(term);
        QStringList titles;
        for (const QListWidgetItem* page :
             window_->findChild<QListWidget*>()->findItems({}, Qt::MatchContains))
            if (!page->isHidden() && page->flags() != Qt::NoItemFlags) titles << page->text();
        return titles;
    }

  private Q_SLOTS:
    void everyPage_isListed() {
        QCOMPARE(pagesFor({}).size(),
                 QDir(rondo::test::sourcePath("resources/manual")).entryList({"*.md"}).size());
    }
    void pages_standUnderTheHeadingOfTheirReader() {
        const auto* list = window_->findChild<QListWidget*>();
        const auto headings = list->findItems("Understanding a real job", Qt::MatchExactly);
        QCOMPARE(headings.size(), 1);
        QCOMPARE(list->item(list->row(headings[0]) + 1)->text(), "Your first diagnosis");
    }
    void search_acceptsBothSpellings() {
        QVERIFY(pagesFor("post-training quantization").contains("Inference"));
        QCOMPARE(pagesFor("post training quantisation"), pagesFor("Post-Training Quantization"));
        QVERIFY(!pagesFor("SCAFFOLD").contains("Exports"));
    }
    void link_opensItsPageAtTheHeading() {
        auto* text = window_->findChild<QTextBrowser*>();
        Q_EMIT text->anchorClicked(QUrl("federated-learning.md#non-iid-data"));
        QVERIFY(text->toPlainText().startsWith("Federated learning"));
        QCOMPARE(text->textCursor().block().text(), "Non-IID data");
        QVERIFY(!text->document()
                     ->resource(QTextDocument::ImageResource, QUrl("images/federated-learning.png"))
                     .value<QImage>()
                     .isNull());
    }
    void steps_keepTheirNumbersAfterPictures() {
        const auto* text = window_->findChild<QTextBrowser*>();
        for (const QString& page :
             QDir(rondo::test::sourcePath("resources/manual")).entryList({"walkthrough-*.md"})) {
            window_->showSection(page, {});
            QFile source(rondo::test::sourcePath("resources/manual") + ('/' + page));
            QVERIFY(source.open(QIODevice::ReadOnly));
            QStringList shown, written;
            for (const QString& line : QString::fromUtf8(source.readAll()).split('\n'))
                if (const QString word = line.section(' ', 0, 0);
                    word.endsWith('.') && word.chopped(1).toInt() > 0)
                    written << word;
            for (QTextBlock block = text->document()->begin(); block.isValid(); block = block.next())
                if (const QTextList* list = block.textList(); list && list->itemText(block).endsWith('.')) {
                    shown << list->itemText(block);
                }
            QVERIFY2(shown.size() > 4, qPrintable(page));
            QCOMPARE(shown, written);
        }
    }
    void place_outlivesALink_closing_anotherWidth_andTheWindow() {
        Session session({}, Session::Keeps::Nothing);
        const auto open = [&](QMainWindow& window) -> QTextBrowser& {
            window.show();
            return *ManualWindow::showIn(window, rondo::test::sourcePath("resources/manual"), session)
                        .findChild<QTextBrowser*>();
        };
        const auto topOf = [](const QTextBrowser& text) {
            return text.cursorForPosition({20, 4}).block().text();
        };
        QMainWindow first, second;
        QTextBrowser& text = open(first);
        auto& manual = *first.findChild<ManualWindow*>();
        manual.showSection("installing.md", "The compiler");
        QTRY_COMPARE(topOf(text), "The compiler");
        // It is scrolled until the new place is kept, because the first layout may still be due.
        const QStringList before = session.texts("manual");
        QTRY_VERIFY((QTest::keyClick(&text, Qt::Key_PageDown), session.texts("manual") != before));
        const QString read = text.cursorForPosition({0, 0}).block().text();
        const auto isThere = [&](const QTextBrowser& shown) {
            return topOf(shown) == read || shown.cursorForPosition({0, 0}).block().text() == read;
        };
        QVERIFY(read != "The compiler");
        Q_EMIT text.anchorClicked(QUrl("exports.md"));
        QVERIFY(!isThere(text));
        manual.findChildren<QPushButton*>().front()->click();
        QTRY_VERIFY(isThere(text));
        QTest::keyClick(&text, Qt::Key_Escape);
        QVERIFY(manual.isHidden());
        QCOMPARE(&open(first), &text);
        manual.resize(330, 400);
        QTRY_VERIFY(isThere(text));
        const QTextBrowser& again = open(second);
        QTRY_VERIFY(isThere(again));
    }
    void missingManual_saysWhichFileIsMissing() {
        const auto* empty = new ManualWindow("/no/such/folder", &parent_);
        QVERIFY(empty->findChild<QTextBrowser*>()->toPlainText().contains("/no/such/folder/README.md"));
    }
};

RONDO_TEST(TestManualWindow)

}  // namespace tst_manual_window

#include "tst_manual_window.moc"
