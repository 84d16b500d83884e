#include <QLineEdit>
#include <QListWidget>
#include <QTest>
#include <QTextBlock>
#include <QTextBrowser>

#include "tests/support/places.h"
#include "tests/support/test_main.h"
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
    void missingManual_saysWhichFileIsMissing() {
        const auto* empty = new ManualWindow("/no/such/folder", &parent_);
        QVERIFY(empty->findChild<QTextBrowser*>()->toPlainText().contains("/no/such/folder/README.md"));
    }
};

RONDO_TEST(TestManualWindow)

}  // namespace tst_manual_window

#include "tst_manual_window.moc"
