// The listed layers of a model in the form: shown with shapes and parameters, changed by mouse and keys.
#include <QAbstractItemView>
#include <QApplication>
#include <QDir>
#include <QPushButton>
#include <QTest>

#include "engine/settings/run_spec_json.h"
#include "tests/support/test_main.h"
#include "ui/run/form/layer_edit.h"
#include "ui/run/form/layer_list.h"
#include "ui/run/form/setup_form.h"

namespace tst_layer_list {

using namespace rondo;
using namespace rondo::ui;

namespace {
using Texts = std::vector<std::string>;

RunSpec listing(Texts layers) {
    RunSpec spec;
    spec.stop.steps = 10;
    spec.model = LayersModel{std::move(layers)};
    return spec;
}
}  // namespace

class TestLayerList final : public QObject {
    Q_OBJECT
    LayerList& list() const { return *form_->editor("model.layers")->layers(); }
    QWidget* table() const { return list().tabOrder().front(); }
    Texts layers() const { return std::get<LayersModel>(document_->validSpec().model).layers; }
    void click(int layer) {
        QTest::mouseClick(table(), Qt::LeftButton, {}, list().placeOf(layer).center() - QPoint(120, 0));
    }
    /// Replaces the text of the layer that is being typed.
    void type(const QString& text) {
        list().edit()->menu()->hide();
        list().edit()->selectAll();
        QTest::keyClick(list().edit(), Qt::Key_Delete);
        QTest::keyClicks(list().edit(), text);
        list().edit()->menu()->hide();
        QTest::keyClick(list().edit(), Qt::Key_Return);
    }

    std::unique_ptr<SettingsDocument> document_;
    std::unique_ptr<SetupForm> form_;

  private Q_SLOTS:
    void init() {
        document_ = std::make_unique<SettingsDocument>();
        document_->replace(listing({"conv 16 5x5", "relu", "pool 2", "linear 64"}), {});
        form_ = std::make_unique<SetupForm>(*document_);
        form_->resize(330, 900);
        form_->openSection(Section::Model);
        form_->show();
        QVERIFY(QTest::qWaitForWindowActive(form_.get()));
    }
    void cleanup() {
        form_.reset();
        document_.reset();
    }

    void rows_haveShapesAndParameters() {
        const auto& rows = list().rows();
        QCOMPARE(rows.size(), std::size_t{7});  // with the input, the classes and the total
        QCOMPARE(rows[0].shape, QString("1×28×28"));
        QCOMPARE(rows[1].text, QString("conv 16 5x5"));
        QCOMPARE(rows[1].shape, QString("16×24×24"));
        QCOMPARE(rows[1].parameters, QString("416"));
        QCOMPARE(rows[3].shape, QString("16×12×12"));
        QCOMPARE(rows[5].text, QString("linear 10 (head)"));
        QCOMPARE(rows[6].parameters, QString("148,586"));
        document_->change("data.kind", "moons", false);
        // Convolutions do not suit points, but only the user removes layers.
        QCOMPARE(layers(), (Texts{"conv 16 5x5", "relu", "pool 2", "linear 64"}));
        QVERIFY(list().rows()[1].wrong && list().rows()[3].wrong && !list().rows()[4].wrong);
        QCOMPARE(list().rows()[5].text, QString("linear 2 (head)"));
    }

    void typing_isOneStepForUndo() {
        click(0);
        QVERIFY(list().edit()->isVisible() && list().edit()->hasFocus());
        QTest::keyClicks(list().edit(), "Conv2d(8, 5)");
        QCOMPARE(list().rows()[1].shape, QString("8×24×24"));  // while it is typed
        QTest::keyClick(list().edit(), Qt::Key_Return);
        QVERIFY(!list().edit()->isVisible() && table()->hasFocus());
        QCOMPARE(list().rows()[1].text, QString("Conv2d(8, 5)"));  // as it was typed
        QCOMPARE(layers(), (Texts{"conv 8 5x5", "relu", "pool 2", "linear 64"}));
        QCOMPARE(document_->undoStack().count(), 1);
        document_->undoStack().undo();
        QCOMPARE(layers().front(), std::string("conv 16 5x5"));
        QCOMPARE(list().rows()[1].text, QString("conv 16 5x5"));
        document_->undoStack().redo();
        QCOMPARE(layers().front(), std::string("conv 8 5x5"));
    }

    void letters_replaceTheChosenLayer() {
        click(0);
        QTest::keyClick(list().edit(), Qt::Key_Escape);
        QTest::keyClick(table(), Qt::Key_N);
        QVERIFY(list().edit()->isVisible());
        QCOMPARE(list().edit()->text(), QString("n"));
        type("gelu");
        QCOMPARE(layers().front(), std::string("gelu"));
    }

    void undoOfTheModel_whileALayerIsTyped_leavesNothingOfIt() {
        document_->change("model.kind", "mlp", false);
        document_->change("model.kind", "layers", false);
        list().add()->click();
        document_->undoStack().undo();
        QVERIFY(document_->problems().empty());
        QCOMPARE(valueAt(document_->json(), "model.kind"), boost::json::value("mlp"));
    }

    void returnKey_addsLayersUntilOneStaysEmpty() {
        click(3);
        QTest::keyClick(list().edit(), Qt::Key_Escape);
        QTest::keyClick(table(), Qt::Key_Return);
        QVERIFY(list().edit()->menu()->isVisible());  // all layers there are
        QVERIFY(document_->problems().empty());
        type("relu");
        type("linear 32");
        QTest::keyClick(list().edit(), Qt::Key_Return);
        QVERIFY(!list().edit()->isVisible());
        QCOMPARE(layers(), (Texts{"conv 16 5x5", "relu", "pool 2", "linear 64", "relu", "linear 32"}));
        QCOMPARE(document_->undoStack().count(), 2);
    }

    void menu_fillsInAnExample() {
        list().add()->click();
        QAbstractItemView* menu = list().edit()->menu();
        QVERIFY(menu->isVisible());
        QTest::keyClicks(list().edit(), "g");
        QTest::keyClick(menu, Qt::Key_Down);
        QTest::keyClick(menu, Qt::Key_Return);
        QCOMPARE(list().edit()->text(), QString("gelu"));
        QVERIFY(list().edit()->isVisible());  // it can still be changed
        QTest::keyClick(list().edit(), Qt::Key_Return);
        QCOMPARE(layers().back(), std::string("gelu"));
    }

    void keysAndButtons_moveRepeatAndRemove() {
        click(1);
        QTest::keyClick(list().edit(), Qt::Key_Escape);
        QCOMPARE(document_->undoStack().count(), 0);
        QTest::keyClick(table(), Qt::Key_Down, Qt::AltModifier);
        QCOMPARE(layers(), (Texts{"conv 16 5x5", "pool 2", "relu", "linear 64"}));
        QTest::mouseClick(list().up(), Qt::LeftButton);
        QTest::keyClick(table(), Qt::Key_D, Qt::ControlModifier);
        QCOMPARE(layers(), (Texts{"conv 16 5x5", "relu", "relu", "pool 2", "linear 64"}));
        QTest::keyClick(table(), Qt::Key_Delete);
        QTest::keyClick(table(), Qt::Key_Up);
        QTest::mouseClick(list().remove(), Qt::LeftButton);
        QCOMPARE(layers(), (Texts{"conv 16 5x5", "pool 2", "linear 64"}));
        QCOMPARE(document_->undoStack().count(), 5);  // one for each change
        for (int i = 0; i < 5; ++i) document_->undoStack().undo();
        QCOMPARE(layers(), (Texts{"conv 16 5x5", "relu", "pool 2", "linear 64"}));
        QVERIFY(!document_->dirty());
    }

    void wrongLayer_saysWhyAndKeepsItsText() {
        click(1);
        type("elu");
        const LayerList::Row& wrong = list().rows()[2];
        QVERIFY(wrong.wrong);
        QVERIFY2(wrong.note.contains("Expected relu, relu6, leaky relu, gelu"), qPrintable(wrong.note));
        QCOMPARE(wrong.text, QString("elu"));
        QCOMPARE(list().rows()[3].shape, QString("16×12×12"));
        QVERIFY(form_->editor("model.layers")->problem().isEmpty());  // not said twice
        // Also while something else can't be read.
        document_->change("batch", "many", true);
        QVERIFY(list().rows()[2].wrong);
        document_->change("batch", 32, true);
        document_->change("workers", 3, false);
        document_->change("algorithm.kind", "tensor", false);
        document_->change("model.layers", boost::json::array{"linear 64", "relu"}, false);
        QVERIFY2(list().rows()[1].note.contains("across 3 tensor ranks"), qPrintable(list().rows()[1].note));
    }

    void pastedList_becomesRows() {
        click(1);
        type("gelu, Conv2D(8, (3, 3)); norm layer");
        QCOMPARE(layers(), (Texts{"conv 16 5x5", "gelu", "conv 8 3x3", "norm layer", "pool 2", "linear 64"}));
        QCOMPARE(document_->undoStack().count(), 1);
    }

    void emptiedLayer_isRemoved() {
        click(1);
        type("");
        QCOMPARE(layers(), (Texts{"conv 16 5x5", "pool 2", "linear 64"}));
        for (int i = 0; i < 3; ++i) list().remove()->click();
        QCOMPARE(layers(), Texts{});
        QVERIFY(document_->problems().empty());
        QVERIFY(!list().remove()->isEnabled());
        list().add()->click();
        type("linear 5");
        QTest::keyClick(list().edit(), Qt::Key_Escape);
        QCOMPARE(layers(), Texts{"linear 5"});
    }

    void undoKey_whileTyping_takesTheTextBack() {
        click(0);
        QTest::keyClicks(list().edit(), "conv 9 3x3");
        QTest::keyClick(list().edit(), Qt::Key_Z, Qt::ControlModifier);
        QCOMPARE(layers().front(), std::string("conv 16 5x5"));
        QVERIFY(!list().edit()->isVisible());
    }

    void otherKinds_startWithTheirOwnLayers() {
        document_->change("model.kind", "lenet", false);
        QVERIFY(!form_->editor("model.layers"));
        document_->change("model.kind", "layers", false);
        QCOMPARE(layers().size(), std::size_t{10});
        QCOMPARE(list().rows().back().parameters, QString("61,706"));
        document_->change("model.kind", "transformer", false);
        QVERIFY(!form_->editor("model.layers")->layers());  // a number of blocks
    }

    // <build>/tests/screenshots/layer_list_*.png, to be looked at.
    void pictures_showEveryTheme() {
        document_->change("model.layers",
                          boost::json::array{"conv 16 5x5", "relu", "pool 2", "elu", "linear 64", "relu",
                                             "conv 8 3x3 same stride 2", "norm layer", "linear 10"},
                          false);
        form_->reveal("model.layers.5");
        QCOMPARE(list().chosen(), 5);
        QVERIFY(QDir().mkpath("screenshots"));
        for (const QString& name : QStringList{"light", "dark", "projector"}) {
            const Theme& theme = Theme::byName(name);
            qApp->setPalette(paletteOf(theme));
            form_->setStyleSheet(windowSheet(theme));
            setTheme(*form_, theme);
            QCoreApplication::processEvents();
            QVERIFY(form_->grab().save(QString("screenshots/layer_list_%1.png").arg(name)));
            QTest::keyClick(table(), Qt::Key_Return);
            QCoreApplication::processEvents();
            QVERIFY(list().grab().save(QString("screenshots/layer_typing_%1.png").arg(name)));
            QVERIFY(list().edit()->menu()->grab().save(QString("screenshots/layer_menu_%1.png").arg(name)));
            QTest::keyClick(list().edit(), Qt::Key_Escape);  // the menu
            QTest::keyClick(list().edit(), Qt::Key_Escape);
        }
        qApp->setPalette({});
    }
};

RONDO_TEST(TestLayerList)

}  // namespace tst_layer_list

#include "tst_layer_list.moc"
