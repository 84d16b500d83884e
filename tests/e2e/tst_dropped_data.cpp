// A table that is dropped on the real window is trained on by the real training process.
#include <QDialog>
#include <QDropEvent>
#include <QLabel>
#include <QMimeData>
#include <QTest>

#include "tests/support/test_main.h"
#include "tests/support/window/window_folder.h"
#include "ui/run/form/data_preview.h"

namespace tst_dropped_data {

using namespace rondo;
using namespace rondo::ui;

class TestDroppedData final : public QObject {
    Q_OBJECT
    static void drop(MainWindow& window, const QString& file) {
        QMimeData files;
        files.setUrls({QUrl::fromLocalFile(file)});
        QDragEnterEvent enter(QPoint(50, 50), Qt::CopyAction, &files, Qt::LeftButton, Qt::NoModifier);
        QApplication::sendEvent(&window, &enter);
        QDropEvent dropped(QPointF(50, 50), Qt::CopyAction, &files, Qt::LeftButton, Qt::NoModifier);
        QApplication::sendEvent(&window, &dropped);
    }

  private Q_SLOTS:
    void droppedTable_trainsAfterItsSheet_andItsLeakIsShown() {
        const test::WindowFolder folder(test::kEngine);
        std::string text = "Id,Survived,Age,Alive,Embarked\n";
        for (int i = 0; i < 200; ++i)
            text += std::to_string(i + 1) + ',' + std::to_string(i % 2) + ',' +
                    (i % 9 == 0 ? "" : std::to_string(i * 37 % 61)) + (i % 2 == 1 ? ",yes," : ",no,") +
                    "CQS"[i % 3] + '\n';
        const auto window = folder.open(false);
        window->show();
        drop(*window, folder.write("passengers.csv", text));
        QTRY_VERIFY(window->findChild<QDialog*>("tableSheet"));
        auto* sheet = window->findChild<QDialog*>("tableSheet");
        QVERIFY(sheet->findChild<QLabel*>("sheetWarnings")->text().contains("Alive"));
        QTest::keyClick(sheet, Qt::Key_Return);
        QTRY_VERIFY(window->controller().busy());
        QTRY_VERIFY_WITH_TIMEOUT(!window->controller().busy(), 120'000);
        QVERIFY(window->store().state() == RunState::Finished);
        const auto* preview = window->findChild<DataPreviewBox*>();
        QTRY_VERIFY2(preview->words().contains("The label is Survived"), qPrintable(preview->words()));
        QVERIFY(preview->findChild<QLabel*>("dataWarnings")->text().contains("Alive"));
    }
};

RONDO_TEST(TestDroppedData)

}  // namespace tst_dropped_data

#include "tst_dropped_data.moc"
