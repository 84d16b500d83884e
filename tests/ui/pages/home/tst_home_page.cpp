// Home and the Course page: cards, progress, thumbnails, search and the keyboard.
#include <QApplication>
#include <QPainter>
#include <QPushButton>
#include <QSignalSpy>
#include <QTest>

#include "engine/lessons/lesson.h"
#include "engine/settings/run_spec_json.h"
#include "tests/support/exhaustive.h"
#include "tests/support/places.h"
#include "tests/support/test_main.h"
#include "tests/support/window/on_screen.h"
#include "tests/support/window/text_audit.h"
#include "ui/pages/home/card_contents.h"
#include "ui/pages/home/course_page.h"
#include "ui/pages/home/home_page.h"

namespace tst_home_page {

using namespace rondo;
using namespace rondo::ui;

const QString kResources = test::sourcePath("resources");

class TestHomePage final : public QObject {
    Q_OBJECT
    QMap<QString, LessonProgress> progress_;
    std::unique_ptr<HomePage> home_;
    const std::vector<Preset> presets_ = listedPresets(), clusters_ = findClusterExamples(kResources);

    static std::vector<Preset> listedPresets() {
        std::vector<Preset> presets = findPresets(kResources + "/runs");
        std::erase_if(presets, [](const Preset& preset) { return !preset.partOf.isEmpty(); });
        return presets;
    }
    ProgressOf progressOf() {
        return [this](const LessonEntry& lesson) { return progress_.value(lesson.name); };
    }
    template <class Page>
    static void show(Page& page, const Theme& theme = Theme::light(), QSize size = {1366, 700}) {
        page.setStyleSheet(windowSheet(theme));
        setTheme(page, theme);
        page.resize(size);
        page.show();
        page.activateWindow();
        QVERIFY(QTest::qWaitForWindowActive(&page));
        QCoreApplication::processEvents();
    }
    /// In reading order.
    static QList<Card*> cardsOf(const QWidget& page) {
        QCoreApplication::processEvents();
        QList<Card*> cards = page.findChildren<Card*>();
        cards.removeIf([](const Card* card) { return !card->isVisible(); });
        std::ranges::sort(cards, {}, [&](const Card* card) {
            const QPoint at = card->mapTo(&page, QPoint());
            return std::pair{at.y(), at.x()};
        });
        return cards;
    }
    QStringList titles() const {
        QStringList all;
        for (const Card* card : cardsOf(*home_)) all << card->text();
        return all;
    }
    static void click(const QWidget& page, const QString& text) {
        for (QAbstractButton* button : page.findChildren<QAbstractButton*>())
            if (button->isVisible() && button->text() == text)
                return QTest::mouseClick(button, Qt::LeftButton);
        QFAIL(qPrintable("no button " + text));
    }
    static void press(Qt::Key key) { QTest::keyClick(QApplication::focusWidget(), key); }

  private Q_SLOTS:
    void init() {
        progress_.clear();
        home_ = std::make_unique<HomePage>(kResources, progressOf());
        show(*home_);
    }
    void cleanup() { home_.reset(); }

    void everyExample_isUnderItsTopic_withASubtitleAndKnownPanels() {
        QStringList seen;
        for (const Topic& topic : presetTopics()) {
            click(*home_, topic.title);
            for (const Card* card : cardsOf(*home_))
                if (!card->content().lesson) seen << card->text();
        }
        QVERIFY(seen.removeOne("Planner"));
        for (const Preset& own : ownCodeExamples(kResources))
            QVERIFY(seen.removeOne(own.title) && QFileInfo::exists(own.file));
        QCOMPARE(seen.size(), std::ssize(presets_) + std::ssize(clusters_));
        for (const Preset& cluster : clusters_)
            QVERIFY(seen.contains(cluster.title) && !cluster.subtitle.isEmpty());
        for (const Preset& preset : presets_) {
            QVERIFY2(seen.contains(preset.title) && !preset.subtitle.isEmpty(), qPrintable(preset.file));
            QVERIFY(std::ranges::count(kGroups, preset.group.toStdString()) == 1);
            for (const QString& panel : preset.show + QStringList{preset.picture})
                QVERIFY2(panel.isEmpty() || std::ranges::count(kPanelNames, panel.toStdString()) == 1,
                         qPrintable(panel));
        }
    }

    void thumbnails_allDiffer() {
        std::vector<QImage> earlier;
        const auto check = [&](const Card::Content& content) {
            const auto subject = content.thumbnail();
            QVERIFY2(subject, qPrintable(content.title));
            QImage image(228, 102, QImage::Format_RGB32);
            image.fill(Qt::white);
            QPainter painter(&image);
            paintThumbnail(painter, image.rect(), *subject, Theme::light());
            painter.end();
            QVERIFY2(std::ranges::count(earlier, image) == 0, qPrintable(content.title));
            earlier.push_back(image);
        };
        for (const Preset& preset : presets_) check(exampleContent(preset));
        for (const Preset& cluster : clusters_) check(exampleContent(cluster));
        earlier.clear();
        const Course course(kResources, progressOf());
        for (std::size_t i = 0; i < course.lessons().size(); ++i)
            check(fullLessonContent(course, i, kResources));
    }

    void mainAction_asksForASimulatedRunInSlowMotion() {
        QSignalSpy wanted(home_.get(), &HomePage::firstRunWanted);
        click(*home_, "Run a first example");
        QCOMPARE(wanted.size(), 1);
        const auto preset = wanted[0][0].value<Preset>();
        QVERIFY(preset.speed > 0 && preset.speed < 1);
        QCOMPARE(loadRunSpec(preset.file.toStdString())->runOn, RunOn::Virtual);
    }

    void course_showsOnlyWhatTheUserHasDone() {
        for (const Card* card : cardsOf(*home_))
            if (const auto& row = card->content().lesson) {
                QVERIFY(!row->finished && row->progress == 0);
                QCOMPARE(row->action, row->number == 1 ? "Start" : "");
            }
        progress_["workers"].finished = true;
        progress_["clients"].page = 2;
        home_->hide();
        home_->show();
        const std::vector<LessonEntry> lessons = findLessons(kResources + "/lessons");
        QVERIFY(titles().contains(lessons[7].title) && !titles().contains(lessons[0].title));

        CoursePage course(kResources, progressOf());
        show(course);
        const QList<Card*> cards = cardsOf(course);
        QCOMPARE(cards.size(), 16 + 11);  // the lessons, then the exercises
        QVERIFY(cards[0]->content().lesson->finished && !cards[1]->content().lesson->finished);
        QCOMPARE(cards[7]->content().lesson->action, "Continue");
        QVERIFY(cards[7]->accessibleDescription().startsWith("Page 3 of "));
        QSignalSpy chosen(&course, &CoursePage::lessonChosen);
        QTest::mouseClick(cards[7], Qt::LeftButton);
        QVERIFY(chosen.size() == 1 && chosen[0][0].toString().endsWith("08-clients.md"));
    }

    void standardTerms_findTheirExamples_data() {
        QTest::addColumn<QString>("title");
        for (const auto& [term, title] : {std::pair{"FedAvg", "FedAvg with non-IID data"},
                                          {"fed avg", "FedAvg with non-IID data"},
                                          {"non IID", "Gossip with non-IID data"},
                                          {"noniid", "FedAvg with non-IID data"},
                                          {"DDP", "Ring all-reduce"},
                                          {"allreduce", "Ring all-reduce"},
                                          {"DP", "Differential privacy"},
                                          {"personalised", "Who gains from taking part?"},
                                          {"personalized", "Who gains from taking part?"},
                                          {"split learning", "Split learning"},
                                          {"dropout", "Dropouts and deadlines"},
                                          {"battery", "Phones that run down"},
                                          {"SSP", "Stragglers and asynchronous SGD"},
                                          {"stale synchronous", "Asynchronous SGD"},
                                          {"stragglers", "Straggler"},
                                          {"secure aggregation", "Secure aggregation"},
                                          {"data parallel", "Ring all-reduce"},
                                          {"Byzantine", "Byzantine clients"},
                                          {"poisoning", "Backdoor attack"},
                                          {"quantization", "On-device inference"},
                                          {"quantisation", "Quantisation and on-device inference"},
                                          {"bubble", "GPipe and 1F1B"},
                                          {"gradient checkpointing", "Activation recomputation"},
                                          {"throughput", "Inference serving"},
                                          {"tensor parallelism", "3D parallelism"},
                                          {"gradient synchronization", "Parameter server"},
                                          {"gradient sync", "Parameter server vs. ring"},
                                          {"summing gradients without a server", "Ring all-reduce"},
                                          {"1f1b", "Pipeline schedules"},
                                          {"batch normalization", "Batch norm vs. group norm"}})
            QTest::newRow(term) << title;
    }
    void standardTerms_findTheirExamples() {
        SKIP_UNLESS_SAMPLED(6);
        QFETCH(QString, title);
        home_->setSearch(QTest::currentDataTag());
        QVERIFY2(titles().mid(0, 10).contains(title), qPrintable(titles().join(", ")));
    }

    void aQuery_needNotMatchWordForWord() {
        for (const auto& [query, title] : {std::pair{"elastic model training", "Elastic training"},
                                           {"asynchronous gradient descent", "Asynchronous SGD"},
                                           {"profiling", "Profiler trace"},
                                           {"mixture of experts", "Expert parallelism"},
                                           {"servers and rings", "Parameter server vs. ring"},
                                           {"how does powersgd save money", "PowerSGD"}}) {
            home_->setSearch(query);
            QVERIFY2(titles().mid(0, 2).contains(title), qPrintable(query + (": " + titles().join(", "))));
        }
    }

    void aMergedExample_isFoundInTheOneThatCoversIt() {
        const std::vector<Preset> all = findPresets(kResources + "/runs");
        for (const Preset& merged : all) {
            if (merged.partOf.isEmpty()) continue;
            const auto covering =
                std::ranges::find(presets_, kResources + "/runs/" + merged.partOf + ".json", &Preset::file);
            QVERIFY2(covering != presets_.end(), qPrintable(merged.partOf));
            home_->setSearch(merged.title);
            QVERIFY2(titles().mid(0, 5).contains(covering->title), qPrintable(merged.title));
        }
    }

    void exercisesAndTheManual_areSearchedToo() {
        QSignalSpy exercise(home_.get(), &HomePage::exerciseChosen),
            section(home_.get(), &HomePage::sectionChosen);
        home_->setSearch("exercise broadcast");
        QVERIFY(home_->openFirstHit() && exercise.size() == 1 && exercise[0][0] == "broadcast");
        home_->setSearch("recovering from a lost worker");
        click(*home_, "Recovering from a lost worker");
        QVERIFY(section.size() == 1 && section[0][0] == "checkpoints-and-recordings.md");
    }

    void everyTitle_isItsOwnFirstHit() {
        QSignalSpy chosen(home_.get(), &HomePage::presetChosen);
        for (const Preset& preset : presets_) {
            home_->setSearch(preset.title);
            QVERIFY(home_->openFirstHit());
            QVERIFY2(!chosen.isEmpty(), qPrintable(preset.title));
            QCOMPARE(chosen.takeLast()[0].value<Preset>().file, preset.file);
        }
    }

    void everyExample_isFoundByItsQuestionAndItsName() {
        for (const Preset& preset : presets_)
            for (const QString& query :
                 {QString::fromStdString(preset.question.text), QFileInfo(preset.file).baseName()}) {
                home_->setSearch(query);
                QVERIFY2(titles().contains(preset.title), qPrintable(query));
            }
    }

    void searchForRemoteWorkers_leadsToTheMachines() {
        QSignalSpy wanted(home_.get(), &HomePage::classWanted);
        for (const char* query : {"remote workers", "Remote worker", "ssh", "other computers"}) {
            home_->setSearch(query);
            QVERIFY2(titles().contains("Machines"), query);
        }
        home_->setSearch("remote workers");
        QVERIFY(home_->openFirstHit() && wanted.size() == 1);
    }

    void searchWithoutExamples_offersTheGlossaryAndOtherQueries() {
        home_->setSearch("label leakage");
        QVERIFY(titles().contains("Label leakage") && titles().contains("Gradient inversion"));
        QSignalSpy term(home_.get(), &HomePage::termChosen),
            suggested(home_.get(), &HomePage::searchSuggested);
        QVERIFY(home_->openFirstHit());
        QVERIFY(term.size() == 1 && term[0][0].toString() == "Label leakage");
        for (const char* nonsense : {"<b>qqq", "?!", "%1 %2 qqq"}) {
            home_->setSearch(nonsense);
            QVERIFY(titles().isEmpty() && !home_->openFirstHit());
        }
        click(*home_, "1F1B");
        QVERIFY(suggested.size() == 1 && titles().contains("GPipe and 1F1B"));
        home_->setSearch("  ");
        QVERIFY(titles().contains("Data parallelism") && !home_->openFirstHit());
    }

    void keyboard_reachesEveryExample_withTenTabStops() {
        home_->focusFirst();
        QWidget* first = QApplication::focusWidget();
        int stops = 0;
        do press(Qt::Key_Tab);
        while (++stops < 100 && QApplication::focusWidget() != first);
        QCOMPARE(stops, 10);
        for (int i = 0; i < 6; ++i) press(Qt::Key_Tab);
        for (const Qt::Key key : {Qt::Key_Right, Qt::Key_Right, Qt::Key_Tab, Qt::Key_Down, Qt::Key_Right})
            press(key);
        QSignalSpy chosen(home_.get(), &HomePage::presetChosen);
        press(Qt::Key_Return);
        QCOMPARE(chosen.size(), 1);
        QCOMPARE(chosen[0][0].value<Preset>().title, "Activation recomputation");
        QWidget* focused = QApplication::focusWidget();
        QCOMPARE(focused->visibleRegion().boundingRect(), focused->rect());
    }

    void recentFiles_areOneClickAway() {
        home_->setRecent({"/runs/For <b>R&D.json"});
        QSignalSpy chosen(home_.get(), &HomePage::recentChosen);
        click(*home_, "For <b>R&&D");
        QVERIFY(chosen.size() == 1 && chosen[0][0] == "/runs/For <b>R&D.json");
    }

    void noText_isElidedOrClipped() {
        SKIP_UNLESS_EXHAUSTIVE();
        progress_["workers"].finished = true;
        progress_["server"].page = 3;
        CoursePage course(kResources, progressOf());
        QStringList problems;
        for (const Theme* theme : {&Theme::light(), &Theme::projector()})
            for (const QSize size : {QSize(1366, 680), QSize(1920, 1000)}) {
                show(course, *theme, size);
                problems << test::textProblems(course);
                home_->hide();
                show(*home_, *theme, size);
                for (const char* query : {"e", "FSDP", ""}) {
                    home_->setSearch(query);
                    QCoreApplication::processEvents();
                    problems << test::textProblems(*home_);
                }
                for (const Topic& topic : presetTopics()) {
                    click(*home_, topic.title);
                    test::settleLayouts();
                    problems << test::textProblems(*home_);
                }
            }
        QVERIFY2(problems.isEmpty(), qPrintable(problems.join('\n')));
    }
};

RONDO_TEST(TestHomePage)

}  // namespace tst_home_page

#include "tst_home_page.moc"
