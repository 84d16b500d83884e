#include <QCompleter>
#include <QDir>
#include <QImage>
#include <QLabel>
#include <QLineEdit>
#include <QMenu>
#include <QScrollBar>
#include <QSignalSpy>
#include <QTableWidget>
#include <QTemporaryDir>
#include <QTest>
#include <boost/json/value.hpp>

#include "tests/support/test_main.h"
#include "ui/run/form/setup_form.h"
#include "ui/run/settings/class_names.h"
#include "ui/run/settings/overview_loader.h"

namespace tst_data_preview {

using namespace rondo;
using namespace rondo::ui;
namespace json = boost::json;

class TestDataPreview final : public QObject {
    Q_OBJECT
    QTemporaryDir folder_;
    std::unique_ptr<SettingsDocument> document_;
    std::unique_ptr<SetupForm> form_;

    json::value file(const char* name, const QByteArray& text) {
        QFile out(folder_.filePath(name));
        if (!out.open(QIODevice::WriteOnly) || out.write(text) != text.size()) qFatal("no file");
        return json::value(out.fileName().toStdString());
    }
    json::value flowers() {
        QByteArray text("length;width;kind\n");
        for (int i = 0; i < 60; ++i)
            text += QByteArray::number(i % 7) + ",5;" + QByteArray::number(i % 5) +
                    (i % 2 ? ";rose\n" : ";lily\n");
        return file("flowers.csv", text);
    }
    void open(const json::value& path) {
        document_->change("data.kind", "csv", false);
        document_->change("data.path", path, false);
    }
    DataPreviewBox& preview() { return form_->preview(); }
    void chooseRole(int column, const QString& role) {
        ColumnTable& table = preview().table();
        QTest::mouseClick(table.viewport(), Qt::LeftButton, {},
                          table.visualItemRect(table.item(column, 1)).center());
        QMenu* menu = table.findChildren<QMenu*>().last();
        for (QAction* entry : menu->actions())
            if (entry->text() == role) entry->trigger();
        menu->close();
    }

  private Q_SLOTS:
    void init() {
        document_ = std::make_unique<SettingsDocument>();
        form_ = std::make_unique<SetupForm>(*document_);
        form_->resize(330, 420);
        form_->openSection(Section::Data);
        form_->show();
        QVERIFY(QTest::qWaitForWindowExposed(form_.get()));
    }
    void cleanup() {
        form_.reset();
        document_.reset();
    }

    void classNames_areThoseOfTheFiles() {
        ClassNames names;
        const auto table = [](const json::value& path) { return CsvData{.path = path.as_string().c_str()}; };
        names.follow(table(flowers()));
        QTRY_COMPARE(names.of(0), QString("lily"));
        QCOMPARE(names.of(1), QString("rose"));
        QCOMPARE(names.of(2), QString("2"));
        // Those of a text are its characters, in their order.
        names.follow(TextData{.path = file("rhyme.txt", "a b\na b\n").as_string().c_str()});
        QTRY_COMPARE(names.of(3), QString("b"));
        QCOMPARE(names.of(0) + names.of(1) + names.of(2), QString("↵␣a"));
        names.follow(table(json::value("/no/table.csv")));
        QCOMPARE(names.of(0), QString("0"));
    }

    void tableIsShown_withItsLabel() {
        QVERIFY(!preview().isVisible());
        open(flowers());
        QVERIFY(preview().isVisible());
        QTRY_VERIFY(!preview().looking());
        QVERIFY2(preview().words().startsWith("60 rows with 2 numeric features") &&
                     preview().words().contains("The label is kind, with 2 classes (lily, rose)"),
                 qPrintable(preview().words()));
        QCOMPARE(preview().table().item(2, 0)->text(), QString("kind"));
        QCOMPARE(preview().table().item(2, 1)->text(), QString("Label"));
        QVERIFY(preview().table().item(0, 0)->toolTip().contains("0,5"));
        document_->change("data.kind", "digits", false);
        QVERIFY(!preview().isVisible());
    }

    void table_replacesAConvolutionalModel() {
        document_->change("model.kind", "lenet", false);
        open(flowers());
        QCOMPARE(document_->adjustment(), QString("Rondo also set Model to MLP."));
        QVERIFY(document_->problems().empty());
    }

    void roleOfAColumn_canBeChanged() {
        open(flowers());
        QTRY_VERIFY(!preview().looking());
        const auto role = [this] { return preview().table().item(1, 1)->text(); };
        for (const char* wanted : {"Ignored", "Categorical", "Client", "Numeric"}) {
            chooseRole(1, wanted);
            QTRY_COMPARE(role(), QString(wanted));
            QCOMPARE(document_->problemText(), QString());
            if (role() == "Client") QCOMPARE(document_->validSpec().workers, 5);
        }
        const auto& table = std::get<CsvData>(document_->validSpec().data);
        QVERIFY(table.ignore.empty() && table.categorical.empty());
    }

    void anotherLabel_canBeChosen() {
        open(flowers());
        QTRY_VERIFY(!preview().looking());
        chooseRole(1, "Label");
        QCOMPARE(valueAt(document_->json(), "data.label"), json::value("width"));
        QTRY_VERIFY(preview().words().contains("label is width, with 5 classes (0, 1, 2, 3, 4)"));
        document_->undoStack().undo();
        QTRY_VERIFY(preview().words().contains("label is kind"));
    }

    void typedColumn_isIgnored() {
        open(flowers());
        auto* ignored = qobject_cast<QLineEdit*>(form_->editor("data.ignore")->field());
        QVERIFY(ignored);
        QTest::keyClicks(ignored, "width, ");
        QTRY_VERIFY2(preview().words().startsWith("60 rows with 1 numeric feature"),
                     qPrintable(preview().words()));
        QCOMPARE(ignored->text(), QString("width, "));
    }

    void columnsAreListed_atTheLabelsField() {
        open(flowers());
        QTRY_VERIFY(!preview().looking());
        auto* label = static_cast<QLineEdit*>(form_->editor("data.label")->field());
        QCOMPARE(label->completer()->model()->rowCount(), 3);
        Q_EMIT label->completer()->activated(QStringLiteral("length"));
        QCOMPARE(valueAt(document_->json(), "data.label"), json::value("length"));
    }

    void problemsStandInItsPlace_andSpeakOfTheirCause() {
        open(file("gap.csv", "a,b,kind\n1,2,x\n3,,y\n5,6,x\n"));
        document_->change("data.missing", "refuse", true);
        QTRY_VERIFY(preview().words().contains("line 3, column 2 (b): empty, expected a number"));
        open(flowers());
        QTRY_VERIFY(preview().words().startsWith("60 rows"));
        document_->change("data.label", "knd", true);
        QTRY_VERIFY2(preview().words().contains("has no column knd") &&
                         preview().words().contains("length, width, kind"),
                     qPrintable(preview().words()));
    }

    void problemOfARun_isntSaidTwice() {
        open(file("gap.csv", "a,b,kind\n1,2,x\n3,,y\n5,6,x\n"));
        document_->change("data.missing", "refuse", true);
        QTRY_VERIFY(preview().words().contains("empty"));
        auto* words = preview().findChild<QLabel*>(QStringLiteral("understood"));
        QVERIFY(words->isVisible());
        form_->markFailure("data.path", preview().words());
        QVERIFY(!words->isVisible());
        document_->change("batch", 8, false);
        QVERIFY(words->isVisible());
    }

    void tableThatWasMended_isLookedAtAgain() {
        open(file("mended.csv", "a,b,kind\n1,2,x\n3,,y\n5,6,x\n"));
        document_->change("data.missing", "refuse", true);
        QTRY_VERIFY(preview().words().contains("empty"));
        file("mended.csv", "a,b,kind\n1,2,x\n3,4,y\n5,6,x\n");
        QTRY_VERIFY(preview().words().startsWith("3 rows"));
    }

    void picturesAreShown_inTheirColours() {
        for (const auto& [name, colour] : {std::pair("lime", Qt::green), std::pair("plum", Qt::magenta)}) {
            QVERIFY(QDir(folder_.path()).mkpath(QStringLiteral("fruit/%1").arg(name)));
            QImage picture(30, 30, QImage::Format_RGB32);
            picture.fill(colour);
            for (int i = 0; i < 3; ++i)
                QVERIFY(picture.save(folder_.filePath(QStringLiteral("fruit/%1/%2.PNG").arg(name).arg(i))));
        }
        document_->change("data.kind", "images", false);
        document_->change("data.colour", true, false);
        document_->change("data.path", json::value(folder_.filePath("fruit").toStdString()), false);
        QTRY_VERIFY(preview().words().contains("pixels, 2 classes (lime, plum)"));
        QVERIFY(preview().words().startsWith("6 "));
        const QImage drawn = preview().pictures().pixmap().toImage();
        QCOMPARE(drawn.pixelColor(20, 20), QColor(Qt::green));
        QCOMPARE(drawn.pixelColor(66, 20), QColor(Qt::magenta));
    }

    void fieldKeepsItsPlace_whenThePreviewGrows() {
        document_->change("data.kind", "csv", false);
        QWidget* field = form_->editor("data.test")->field();
        form_->ensureWidgetVisible(field);
        QCursor::setPos(field->mapToGlobal(field->rect().center()));
        document_->change("data.path", flowers(), false);
        field = form_->editor("data.test")->field();
        const int before = field->mapTo(form_.get(), QPoint()).y();
        QTRY_VERIFY(!preview().looking());
        QCoreApplication::processEvents();
        QCOMPARE(field->mapTo(form_.get(), QPoint()).y(), before);
    }

    void largeTable_isEstimatedFirst_andAbandonedForTheNextPath() {
        QByteArray text("a,b,kind\n");
        while (text.size() < 30'000'000) text += "1.5,2.25,x\n2.5,1.25,y\n";
        const json::value large = file("large.csv", text);
        open(large);
        QTRY_VERIFY(preview().words().startsWith("About "));
        document_->change("data.path", "/no/such/table", true);
        QTRY_VERIFY(preview().words().contains("no such file"));

        // The next path arrives together with the estimate, so the exact count of the table must never
        // follow.
        OverviewLoader loader;
        const QSignalSpy failed(&loader, &OverviewLoader::failed);
        std::vector<bool> exact;
        connect(&loader, &OverviewLoader::found, &loader,
                [&](const std::shared_ptr<const DataOverview>& overview) {
                    exact.push_back(overview->whole);
                    loader.look(CsvData{.path = "/no/such/table"});
                });
        loader.look(CsvData{.path = std::string(large.as_string())});
        QTRY_COMPARE_WITH_TIMEOUT(failed.count(), 1, 60'000);
        QCOMPARE(exact, std::vector{false});
    }
};

RONDO_TEST(TestDataPreview)

}  // namespace tst_data_preview

#include "tst_data_preview.moc"
