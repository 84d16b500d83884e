#include <QPushButton>
#include <QScrollArea>
#include <QTabBar>
#include <QTest>

#include "tests/support/test_main.h"
#include "tests/support/window/text_audit.h"

namespace tst_text_audit {

using rondo::test::textProblems;

QLabel* addLabel(QWidget& page, const QString& text, const QRect& box) {
    auto* label = new QLabel(text, &page);
    label->setGeometry(box);
    return label;
}

/// The kinds of problem on a page of 300 × 200 pixels.
QStringList kindsOn(QWidget& page) {
    page.resize(300, 200);
    page.show();
    QStringList kinds;
    for (const QString& problem : textProblems(page)) kinds << problem.section(':', 0, 0);
    kinds.removeDuplicates();
    return kinds;
}

class tst_text_audit : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void textThatFits_andAnIntendedEllipsis_areNoProblem() {
        QWidget page;
        addLabel(page, "Training loss", {10, 10, 200, 30});
        (new QPushButton("&Open…", &page))->setGeometry(10, 50, 120, 30);
        addLabel(page, "Hidden", {10, 10, 5, 30})->hide();
        QCOMPARE(kindsOn(page), QStringList());
    }
    void narrowLabel_isClipped() {
        QWidget page;
        addLabel(page, "Training loss", {10, 10, 40, 30});
        QCOMPARE(kindsOn(page), QStringList{"clipped"});
    }
    void labelBeyondItsParent_isClipped() {
        QWidget page;
        addLabel(page, "Training loss", {270, 10, 200, 30});
        QCOMPARE(kindsOn(page), QStringList{"clipped"});
    }
    void narrowTabs_areElided() {
        QWidget page;
        auto* tabs = new QTabBar(&page);
        tabs->setElideMode(Qt::ElideRight);
        tabs->setUsesScrollButtons(false);
        for (const char* name : {"Bandwidth", "Step time", "Staleness"}) tabs->addTab(name);
        tabs->setGeometry(0, 0, 190, 30);
        QVERIFY(kindsOn(page).contains("elided"));
    }
    void labelsInOnePlace_overlap() {
        QWidget page;
        addLabel(page, "Training loss", {10, 10, 200, 30});
        addLabel(page, "Test accuracy", {30, 12, 200, 30});
        QCOMPARE(kindsOn(page), QStringList{"overlapping"});
    }
    void labelsInAPlot_areFound() {
        QWidget page;
        auto* plot = new QCustomPlot(&page);
        plot->resize(300, 200);
        for (const char* text : {"FedAvg", "Krum"}) {
            auto* label = new QCPItemText(plot);
            label->setText(text);
            label->position->setCoords(2, 2);
        }
        QCOMPARE(kindsOn(page), QStringList{"overlapping"});
    }
    void textThatCanBeScrolledTo_isNotClipped() {
        QScrollArea area;
        auto* page = new QWidget;
        page->resize(250, 600);
        for (int row = 0; row < 40; ++row) addLabel(*page, "Worker", {10, row * 15, 200, 15});
        area.setWidget(page);
        QCOMPARE(kindsOn(area), QStringList());
    }
};

RONDO_TEST(tst_text_audit)

}  // namespace tst_text_audit

#include "tst_text_audit.moc"
