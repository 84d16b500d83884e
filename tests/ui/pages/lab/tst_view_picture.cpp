// Pictures of the window's panels for slides and worksheets. They are kept in <build>/tests/pictures, to be
// looked at.
#include <sys/resource.h>

#include <QApplication>
#include <QClipboard>
#include <QComboBox>
#include <QDialogButtonBox>
#include <QDir>
#include <QFileDialog>
#include <QFileInfo>
#include <QImage>
#include <QLineEdit>
#include <QProcess>
#include <QPushButton>
#include <QRegularExpression>
#include <QScrollArea>
#include <QScrollBar>
#include <QStandardPaths>
#include <QTemporaryDir>
#include <QTest>
#include <QTimer>
#include <QXmlStreamReader>
#include <cmath>
#include <csignal>
#include <functional>

#include "tests/support/exhaustive.h"
#include "tests/support/programs/chromium.h"
#include "tests/support/samples/pipeline_run.h"
#include "tests/support/samples/ring_run.h"
#include "tests/support/test_main.h"
#include "tests/support/window/compared_run.h"
#include "tests/support/window/text_audit.h"
#include "tests/support/window/window_folder.h"
#include "ui/kit/save_file.h"
#include "ui/pages/lab/picture_dialog.h"
#include "ui/pages/lab/picture_menu.h"
#include "ui/views/panels/comparison_panel.h"
#include "ui/views/panels/message_bar.h"
#include "ui/views/schedules/schedule_board.h"
#include "ui/views/timeline/timeline_view.h"

namespace tst_view_picture {

using namespace rondo;
using namespace rondo::ui;

namespace {

std::vector<Event> pipelineEvents() {
    test::PipelineRun run;
    std::vector<Event> events = run.start();
    for (int step = 0; step < 6; ++step)
        for (const Event& event : run.step(step)) events.push_back(event);
    return events;
}

/// The share of pixels that differ from the background, and the mean brightness, 0 to 1.
std::pair<double, double> inkAndLight(const QImage& image) {
    const QRgb ground = image.pixel(2, image.height() - 3);
    double ink = 0, light = 0, count = 0;
    for (int y = 0; y < image.height(); y += 3)
        for (int x = 0; x < image.width(); x += 3, ++count) {
            ink += image.pixel(x, y) != ground;
            light += qGray(image.pixel(x, y)) / 255.0;
        }
    return {ink / count, light / count};
}

struct SvgParts {
    int texts = 0, paths = 0, images = 0;
    QString problem;
};

SvgParts partsOf(const QByteArray& svg) {
    SvgParts parts;
    QXmlStreamReader xml(svg);
    while (!xml.atEnd()) {
        if (xml.readNext() != QXmlStreamReader::StartElement) continue;
        parts.texts += xml.name() == QLatin1String("text");
        parts.paths += xml.name() == QLatin1String("path");
        parts.images += xml.name() == QLatin1String("image");
    }
    if (xml.hasError()) parts.problem = xml.errorString();
    return parts;
}

/// Width and height of the first page, in millimetres.
QSizeF pageOf(const QByteArray& pdf) {
    static const QRegularExpression box(QStringLiteral("/MediaBox \\[\\S+ \\S+ (\\S+) (\\S+)\\]"));
    const auto found = box.match(QString::fromLatin1(pdf));
    return QSizeF(found.captured(1).toDouble(), found.captured(2).toDouble()) * 25.4 / 72;
}

void keep(const QString& name, const QByteArray& bytes) {
    QDir().mkpath(QStringLiteral("pictures"));
    QFile file(QStringLiteral("pictures/") + name);
    QVERIFY(file.open(QIODevice::WriteOnly));
    file.write(bytes);
}

}  // namespace

class TestViewPicture final : public QObject {
    Q_OBJECT
    PanelTabs& tabs() const { return *window_->findChild<PanelTabs*>(); }
    PictureMenu& menu() const { return *window_->findChild<PictureMenu*>(); }
    const Panel& panelNamed(const char* name) const {
        for (const Panel& panel : tabs().table())
            if (!strcmp(panel.name, name)) return panel;
        Q_UNREACHABLE();
    }
    /// Goes through both dialogs as a user does; returns the name that the second one proposed.
    QString save(const QString& file, std::optional<PictureFormat> format) {
        QString proposed;
        QTimer fileDialogPoll;
        fileDialogPoll.callOnTimeout(this, [&] {
            auto* where = qobject_cast<QFileDialog*>(QApplication::activeModalWidget());
            if (!where) return;
            fileDialogPoll.stop();
            proposed = QFileInfo(where->selectedFiles().value(0)).fileName();
            where->findChild<QLineEdit*>("fileNameEdit")->setText(file);
            where->findChild<QDialogButtonBox*>()->button(QDialogButtonBox::Save)->click();
        });
        QTimer::singleShot(0, window_.get(), [&] {
            auto* dialog = qobject_cast<PictureDialog*>(QApplication::activeModalWidget());
            if (!dialog) return;
            if (format) dialog->findChildren<QComboBox*>()[3]->setCurrentIndex(static_cast<int>(*format));
            QDir().mkpath(QStringLiteral("pictures"));
            dialog->grab().save(QStringLiteral("pictures/dialog.png"));
            fileDialogPoll.start(10);
            dialog->findChild<QDialogButtonBox*>()->button(QDialogButtonBox::Save)->click();
        });
        menu().savePicture(panelNamed("timeline"));
        return proposed;
    }

    std::unique_ptr<test::WindowFolder> folder_;
    std::unique_ptr<MainWindow> window_;

  private Q_SLOTS:
    void fileThatDoesNotFit_leavesTheOldOne() {
        const QTemporaryDir folder;
        const QString file = folder.filePath("picture.svg");
        QCOMPARE(saveFile(file, "old"), "");
        rlimit before{};
        ::getrlimit(RLIMIT_FSIZE, &before);
        const rlimit small{100, before.rlim_max};
        std::signal(SIGXFSZ, SIG_IGN);
        ::setrlimit(RLIMIT_FSIZE, &small);
        const QString problem = saveFile(file, QByteArray(2000, 'x'));
        ::setrlimit(RLIMIT_FSIZE, &before);
        QVERIFY2(problem.contains("File too large"), qPrintable(problem));
        QCOMPARE(QFileInfo(file).size(), 3);
    }

    void init() {
        folder_ = std::make_unique<test::WindowFolder>();
        window_ = folder_->open(false);
        window_->setTheme(Theme::dark());
        window_->show();
        QVERIFY(QTest::qWaitForWindowExposed(window_.get()));
        QTRY_VERIFY(window_->messages().text().contains("keeps crashing"));
        window_->messages().dismissAll();
    }
    void cleanup() { window_.reset(); }

    void everyPanel_isALightPictureInEachFormat_data() {
        QTest::addColumn<int>("use");
        QTest::addColumn<QString>("run");
        QTest::newRow("slide ring") << 0 << "ring";
        QTest::newRow("slide clients") << 0 << "clients";
        QTest::newRow("page pipeline") << 1 << "pipeline";
        QTest::newRow("column ring") << 2 << "ring";
        QTest::newRow("column none") << 2 << "none";
    }
    void everyPanel_isALightPictureInEachFormat() {
        SKIP_UNLESS_ROW("column none");
        QFETCH(int, use);
        QFETCH(QString, run);
        if (run == "ring") window_->store().apply(test::RingRun{}.all());
        if (run == "pipeline") window_->store().apply(pipelineEvents());
        if (run == "clients") window_->store().apply(test::madeClients(60, 8));
        if (run != "none") window_->kept().keep(window_->store());
        QCoreApplication::processEvents();
        const QImage before = window_->centralWidget()->grab().toImage();
        QStringList problems;
        for (const Panel& panel : tabs().table()) {
            ViewPicture picture(panel, Focus(), static_cast<PictureUse>(use), "Title");
            const QString name =
                QStringLiteral("%1_%2_%3")
                    .arg(panel.name, run, QString(QTest::currentDataTag()).section(' ', 0, 0));
            const QByteArray png = picture.file(PictureFormat::Png), svg = picture.file(PictureFormat::Svg),
                             pdf = picture.file(PictureFormat::Pdf);
            keep(name + ".png", png);
            keep(name + ".svg", svg);
            keep(name + ".pdf", pdf);
            const auto check = [&](bool fine, const QString& what) {
                if (!fine) problems << QStringLiteral("%1: %2").arg(panel.name, what);
            };
            for (const QString& problem : test::textProblems(picture.stage())) check(false, problem);
            for (const auto* area : picture.stage().findChildren<QScrollArea*>())
                check(area->verticalScrollBar()->maximum() == 0, "its end is scrolled out of sight");
            const QImage image = QImage::fromData(png, "PNG");
            check(use > 0 || image.size() == QSize(1920, 1080), "size");
            const auto [ink, light] = inkAndLight(image);
            check(ink > 0.002, QStringLiteral("ink %1").arg(ink));
            check(light > 0.45, QStringLiteral("light %1").arg(light));

            const SvgParts parts = partsOf(svg);
            check(parts.problem.isEmpty(), parts.problem);
            check(parts.texts > 0, "no text");
            // Samples of the data and the marks of kept runs are pictures themselves.
            const bool hasPictures =
                QStringList{"data", "compare", "ask", "mistakes"}.contains(QLatin1String(panel.name));
            check(hasPictures || (parts.images == 0 && !pdf.contains("/Subtype /Image")), "pixels");
            check(svg.size() < 400'000, QStringLiteral("%1 bytes").arg(svg.size()));

            check(pdf.startsWith("%PDF-") && pdf.contains("/Font"), "no PDF with text");
            const QSizeF page = pageOf(pdf), wanted = picture.millimetres();
            check(std::abs(page.width() - wanted.width()) < 0.6 &&
                      std::abs(page.height() - wanted.height()) < 0.6,
                  QStringLiteral("page %1 x %2").arg(page.width()).arg(page.height()));
        }
        QVERIFY2(problems.isEmpty(), qPrintable(problems.join('\n')));
        // A run that goes on moves by itself.
        QVERIFY(run == "pipeline" || window_->centralWidget()->grab().toImage() == before);
    }

    void longTitle_isWrittenInFullOnASlide() {
        window_->store().apply(test::RingRun{}.all());
        for (const QString& title :
             {QString("A parameter server with one slow link. ").repeated(6), QString(150, 'W')})
            for (const char* name : {"topology", "curves", "results"}) {
                ViewPicture picture(panelNamed(name), Focus(), PictureUse::Slide, title);
                QCOMPARE(test::textProblems(picture.stage()), QStringList());
                QString written;
                for (QXmlStreamReader xml(picture.file(PictureFormat::Svg)); !xml.atEnd();)
                    if (xml.readNext() == QXmlStreamReader::StartElement && xml.name() == u"text")
                        written += xml.readElementText();
                QVERIFY(written.remove(' ').startsWith(QString(title).remove(' ')));
                QCOMPARE(picture.image().size(), QSize(1920, 1080));
            }
    }

    void millionsOfSpans_stayASmallFile() {
        SKIP_UNLESS_EXHAUSTIVE();
        test::RingRun run{.workers = 8, .steps = 4000};
        window_->store().apply(run.all());
        const Panel& timeline = panelNamed("timeline");
        static_cast<TimelineView*>(timeline.widget)->zoomToAll();
        const ViewPicture picture(timeline, Focus(), PictureUse::Page, {});
        keep("millions.svg", picture.file(PictureFormat::Svg));
        QVERIFY(picture.file(PictureFormat::Svg).size() < 300'000);
        QVERIFY(picture.file(PictureFormat::Pdf).size() < 200'000);
    }

    void picture_showsWhatTheUserLookedAt() {
        window_->store().apply(test::RingRun{}.all());
        const Panel& timeline = panelNamed("timeline");
        auto* view = static_cast<TimelineView*>(timeline.widget);
        const QImage last = ViewPicture(timeline, Focus(), PictureUse::Page, {}).image();
        view->zoomToAll();
        const QImage all = ViewPicture(timeline, Focus(), PictureUse::Page, {}).image();
        QVERIFY(last != all);
        Focus focus;
        focus.selectRank(2);
        const QImage chosen = ViewPicture(timeline, focus, PictureUse::Page, {}).image();
        QVERIFY(chosen != all);
        focus.setCursor(0.3);
        QVERIFY(ViewPicture(timeline, focus, PictureUse::Page, {}).image() != chosen);
    }

    void controlCharactersInATitle_leaveTheSvgValid() {
        const ViewPicture picture(panelNamed("results"), Focus(), PictureUse::Column, "a\x01 <b> & \"c\"");
        QCOMPARE(partsOf(picture.file(PictureFormat::Svg)).problem, QString());
    }

    void copying_putsAPictureOnTheClipboard() {
        window_->store().apply(test::RingRun{}.all());
        menu().copyPicture(panelNamed("curves"));
        const QImage image = QGuiApplication::clipboard()->image();
        QCOMPARE(image.size(), QSize(1920, 1080));
        QVERIFY(inkAndLight(image).second > 0.6);
    }

    void tables_haveTheFiguresOfTheRun() {
        const test::ComparedRun run{.report = R"({"status": "finished", "steps": 100, "seconds": 1.5,
                                                  "peak_activations": [2, 1]})"};
        window_->store().apply(run.events());
        const Sheet curves = panelNamed("curves").sheet();
        QCOMPARE(curves.header.first(), QString("run"));
        QCOMPARE(curves.rows.size(), window_->store().steps().size() + window_->store().evaluations().size());
        const QStringList lines = curves.csv().split("\r\n");
        QCOMPARE(lines.size(), static_cast<qsizetype>(curves.rows.size()) + 2);
        QCOMPARE(lines[1].split(',')[0], QString("Ring"));
        const Sheet results = panelNamed("results").sheet();
        const auto steps = std::find_if(results.rows.begin(), results.rows.end(),
                                        [](const QStringList& row) { return row[0] == "steps"; });
        QVERIFY(steps != results.rows.end());
        QCOMPARE((*steps)[2], QString("100"));
        menu().copyTable(panelNamed("results"));
        QVERIFY(QGuiApplication::clipboard()->text().contains("\nsteps\t\t100\t"));
    }

    void savedFile_isNamedAfterRunAndView() {
        window_->store().apply(test::RingRun{}.all());
        const QString file = folder_->path("picture.svg");
        const QString proposed = save(file, PictureFormat::Svg);
        QCOMPARE(proposed, QString("ring-of-four-timeline.svg"));
        QCOMPARE(partsOf(folder_->read("picture.svg")).problem, QString());
        QCOMPARE(folder_->session().folder(), QFileInfo(file).absolutePath());
        // The next one has the same format.
        QCOMPARE(save(folder_->path("again.svg"), {}), QString("ring-of-four-timeline.svg"));
    }

    void typedSuffix_decidesTheFormat() {
        SKIP_UNLESS_EXHAUSTIVE();
        window_->store().apply(test::RingRun{}.all());
        save(folder_->path("typed.pdf"), PictureFormat::Svg);
        QVERIFY(folder_->read("typed.pdf").startsWith("%PDF-"));
        save(folder_->path("typed.PNG"), {});
        QVERIFY(!QImage::fromData(folder_->read("typed.png"), "PNG").isNull());
    }

    void chosenKind_isTheSuffixOfTheName_data() {
        QTest::addColumn<QString>("typed");
        QTest::newRow("proposed name") << "";
        QTest::newRow("name without suffix") << "a";
    }
    void chosenKind_isTheSuffixOfTheName() {
        SKIP_UNLESS_SAMPLED(2);
        QFETCH(QString, typed);
        QTimer::singleShot(0, window_.get(), [&] {
            auto* where = qobject_cast<QFileDialog*>(QApplication::activeModalWidget());
            if (!where) return;
            QTest::keyClick(where->findChild<QComboBox*>("fileTypeCombo"), Qt::Key_Down);
            if (!typed.isEmpty()) where->findChild<QLineEdit*>("fileNameEdit")->setText(typed);
            where->findChild<QDialogButtonBox*>()->button(QDialogButtonBox::Save)->click();
        });
        const QString file =
            askWhereToSave(window_.get(), "Save", folder_->path("a.safetensors"),
                           {{"Weights", "safetensors"}, {"ONNX", "onnx"}, {"TorchScript", "pt"}});
        QCOMPARE(QFileInfo(file).fileName(), "a.onnx");
    }

    void tablesAndPictures_areSavedBesideTheLastFile() {
        test::ComparedRun{}.keepIn(window_->kept());
        menu().save(folder_->path("last.csv"), "a");
        QStringList folders;
        const auto look = [&](const std::function<void()>& ask) {
            QTimer::singleShot(0, window_.get(), [&] {
                auto* where = qobject_cast<QFileDialog*>(QApplication::activeModalWidget());
                if (!where) return;
                folders << where->directory().absolutePath() + " " + where->selectedNameFilter();
                where->reject();
            });
            ask();
        };
        look([&] { menu().saveTable(panelNamed("compare")); });
        look([&] { Q_EMIT static_cast<ComparisonPanel*>(panelNamed("compare").widget)->exportWanted(); });
        look([&] {
            Q_EMIT static_cast<ScheduleBoard*>(panelNamed("schedules").widget)->saveWanted("a.svg", "b");
        });
        const QString folder = QFileInfo(folder_->path("last.csv")).absolutePath();
        QCOMPARE(folders,
                 (QStringList{folder + " CSV (*.csv)", folder + " CSV (*.csv)", folder + " SVG (*.svg)"}));
    }

    void fileThatCannotBeWritten_isExplained() {
        QVERIFY(QDir().mkpath(folder_->path("taken.png/inside")));
        menu().save(folder_->path("taken.png"), "bytes");
        QVERIFY(window_->messages().text().contains("taken.png can't be written: "));
        QCOMPARE(QDir(folder_->path("taken.png")).entryList(QDir::NoDotAndDotDot | QDir::AllEntries),
                 QStringList("inside"));
    }

    void chromium_showsTheSameAsThePicture() {
        SKIP_UNLESS_EXHAUSTIVE();
        const QString chromium = QStandardPaths::findExecutable("chromium");
        if (chromium.isEmpty()) QSKIP("needs chromium");
        window_->store().apply(test::RingRun{}.all());
        const ViewPicture picture(panelNamed("timeline"), Focus(), PictureUse::Slide, {});
        folder_->write("a.svg", picture.file(PictureFormat::Svg).toStdString());
        QProcess browser;
        browser.start(chromium, test::drawingFlags(folder_->path("profile"), folder_->path("a.svg"),
                                                   folder_->path("a.png"), {1280, 720}));
        QVERIFY(browser.waitForFinished(120'000));
        const QImage shown(folder_->path("a.png"));
        QCOMPARE(shown.size(), QSize(1280, 720));
        const auto [ink, light] = inkAndLight(shown);
        const auto [ownInk, ownLight] = inkAndLight(picture.image());
        QVERIFY(std::abs(light - ownLight) < 0.03);
        QVERIFY(std::abs(ink - ownInk) < 0.1);
        keep("chromium.png", folder_->read("a.png"));
    }
};

RONDO_TEST(TestViewPicture)

}  // namespace tst_view_picture

#include "tst_view_picture.moc"
