#include "ui/views/panels/race_panel.h"

#include <QBuffer>
#include <QComboBox>
#include <QFileDialog>
#include <QFileInfo>
#include <QHBoxLayout>
#include <QImage>
#include <QLabel>
#include <QMenu>
#include <QPushButton>
#include <QSignalBlocker>
#include <QToolButton>
#include <QVBoxLayout>
#include <algorithm>

#include "engine/algorithms/pipeline/schedule_csv.h"
#include "engine/algorithms/pipeline/schedule_svg.h"
#include "engine/base/text_file.h"
#include "ui/kit/controls.h"
#include "ui/kit/number_text.h"
#include "ui/kit/replay_bar.h"
#include "ui/kit/save_file.h"
#include "ui/views/panels/race_setup.h"
#include "ui/views/schedules/schedule_view.h"
#include "ui/views/schedules/schedule_words.h"

namespace rondo::ui {

namespace {

constexpr int kPictureWidth = 1400;
constexpr std::size_t kMaxImportedBytes = 1'000'000;  // more would take too long to show

}  // namespace

RacePanel::RacePanel(QWidget* parent)
    : Themed(parent),
      numbers_(
          textButton(this, tr("Settings"), tr("Choose the schedules, stages, micro-batches and pass times"))),
      byHand_(textButton(this, tr("Custom"), tr("Write your own schedule"))),
      replay_(new ReplayBar(this)),
      duration_(new QComboBox(this)),
      train_(new QPushButton(tr("Train"), this)),
      import_(textButton(this, tr("Import…"), tr("Compare a schedule from a CSV file in PyTorch's format"))),
      save_(textButton(this, tr("Export…"),
                       tr("Save a schedule as an SVG or PNG image, or as a CSV file in PyTorch's format"))),
      enlarge_(textButton(this, tr("Enlarge"), tr("Give the schedules more room"))),
      setup_(new RaceSetup(this)),
      view_(new ScheduleView(this)),
      note_(new QLabel(this)),
      verdict_(new QLabel(this)),
      saveMenu_(new QMenu(this)) {
    setObjectName(QStringLiteral("sidePanel"));
    setAttribute(Qt::WA_StyledBackground);
    setAccessibleName(tr("Comparison of pipeline schedules"));
    setFocusProxy(view_);
    for (QToolButton* one : {numbers_, byHand_, enlarge_}) one->setCheckable(true);
    numbers_->setChecked(true);
    dressControls();
    layOut();
    connectAll();
    applyTheme(*this);
}

void RacePanel::dressControls() {
    replay_->setToolTip(tr("Play the schedules from the current time (Return)"));
    train_->setToolTip(
        tr("Train the run's model with each schedule, in simulated time, and compare the runs"));
    note_->setProperty("muted", true);
    note_->hide();
    for (QLabel* line : {note_, verdict_}) {
        line->setTextFormat(Qt::PlainText);
        line->setWordWrap(true);
        line->setContentsMargins(10, 1, 8, 3);
    }
    verdict_->setToolTip(weightsReason());
    for (const int seconds : {5, 10, 20, 60}) duration_->addItem(tr("in %1 s").arg(seconds), seconds);
    duration_->setCurrentIndex(1);
    duration_->setAccessibleName(tr("Playback duration"));
    duration_->setToolTip(tr("How long the playback of the slowest schedule takes"));
    save_->setPopupMode(QToolButton::InstantPopup);
    save_->setMenu(saveMenu_);
}

void RacePanel::layOut() {
    auto* bar = new QHBoxLayout;
    bar->setContentsMargins(8, 0, 8, 2);
    bar->setSpacing(4);
    for (QToolButton* one : {numbers_, byHand_}) bar->addWidget(one);
    bar->addSpacing(12);
    bar->addWidget(replay_, 1);
    bar->addWidget(duration_);
    bar->addSpacing(12);
    bar->addWidget(train_);
    for (QToolButton* one : {import_, save_, enlarge_}) bar->addWidget(one);
    auto* row = new QHBoxLayout;
    row->setContentsMargins(0, 0, 0, 0);
    row->setSpacing(0);
    row->addWidget(setup_);
    row->addWidget(view_, 1);
    auto* all = new QVBoxLayout(this);
    all->setContentsMargins(0, 0, 0, 0);
    all->setSpacing(0);
    all->addLayout(bar);
    all->addLayout(row, 1);
    all->addWidget(verdict_);
    all->addWidget(note_);
}

void RacePanel::connectAll() {
    connect(setup_, &RaceSetup::changed, this, &RacePanel::follow);
    connect(setup_, &RaceSetup::pageChanged, this, [this] {
        pageChosen_ = true;
        const bool hand = setup_->page() == RaceSetup::Page::ByHand;
        byHand_->setChecked(hand);
        numbers_->setChecked(!hand);
        showPages();
    });
    connect(numbers_, &QToolButton::clicked, this, [this](bool on) {
        pageChosen_ = true;
        byHand_->setChecked(false);
        setup_->setPage(RaceSetup::Page::Numbers);
        numbers_->setChecked(on);
        showPages();
    });
    connect(byHand_, &QToolButton::clicked, this, [this](bool on) {
        pageChosen_ = true;
        numbers_->setChecked(false);
        setup_->setPage(RaceSetup::Page::ByHand);
        byHand_->setChecked(on);
        showPages();
    });
    connect(replay_, &ReplayBar::moved, this, [this](double position) {
        view_->setClock(position * view_->end());
        if (!replay_->playing() || position == 1) say();
    });
    connect(view_, &ScheduleView::playWanted, this, [this] {
        if (replay_->isEnabled()) replay_->toggle();
    });
    connect(view_, &ScheduleView::clockTaken, this, [this] {
        replay_->holdAt(view_->end() > 0 ? view_->clock() / view_->end() : 1);
        say();
    });
    connect(view_, &ScheduleView::menuWanted, this, [this](int racer, QPoint at) {
        QMenu menu(this);
        fillSaveMenu(menu, racer);
        menu.exec(at);
    });
    connect(saveMenu_, &QMenu::aboutToShow, this, [this] {
        saveMenu_->clear();
        fillSaveMenu(*saveMenu_, -1);
    });
    connect(import_, &QToolButton::clicked, this, [this] {
        const QString file = QFileDialog::getOpenFileName(this, tr("Import schedule"), {},
                                                          tr("Schedules (*.csv *.txt);;All files (*)"));
        if (!file.isEmpty()) importFile(file);
    });
    connect(train_, &QPushButton::clicked, this, &RacePanel::train);
    connect(enlarge_, &QToolButton::toggled, this, &RacePanel::enlargeWanted);
}

void RacePanel::themeChanged() {
    fitToSize();
}

void RacePanel::mirror(const RacePanel& shown) {
    exported_ = true;
    fitToSize();
    view_->showWholeFormulas();
    if (shown.stale_) {  // it has not computed its schedules, because it was never in front
        setup_->setSettings(shown.setup_->settings());
        setup_->setPreview(shown.preview_);
        follow();
    } else {
        view_->mirror(*shown.view_);
        verdict_->setText(shown.verdict_->text());
    }
    setup_->hide();
    note_->hide();
}

QSize RacePanel::pictureSize() const {
    const int wide = std::max(width(), view_->minimumSizeHint().width());
    return {view_->minimumSizeHint().width(),
            view_->comfortableHeight() + 2 * theme().fontPixels + verdict_->heightForWidth(wide)};
}

QSize RacePanel::minimumSizeHint() const {
    return {std::max(layout()->itemAt(0)->minimumSize().width(), 48 * theme().fontPixels),
            8 * theme().fontPixels};
}

void RacePanel::setPreview(const ResolvedRun& next) {
    preview_ = next;
    // Computing schedules takes long: hidden, this is put off until it is shown.
    if (isVisible())
        setup_->setPreview(next);
    else
        stale_ = true;
}

void RacePanel::resizeEvent(QResizeEvent*) {
    duration_->setVisible(width() >= 52 * theme().fontPixels);
    fitToSize();
}

void RacePanel::fitToSize() {
    const bool high = height() >= 17 * theme().fontPixels;
    // The schedules show their places and times anyway.
    verdict_->setVisible(high || exported_);
    if (pageChosen_ || exported_) return;
    numbers_->setChecked(high && width() >= 80 * theme().fontPixels);
    showPages();
}

void RacePanel::showEvent(QShowEvent* event) {
    if (stale_) {
        setup_->setPreview(preview_);
        follow();
    }
    QWidget::showEvent(event);
}

void RacePanel::setInvites(bool toRun) {
    train_->setVisible(toRun);
}

void RacePanel::showPages() {
    setup_->setVisible(numbers_->isChecked() || byHand_->isChecked());
}

void RacePanel::follow() {
    stale_ = false;
    const RaceSettings& settings = setup_->settings();
    std::vector<Racer> racers;
    racers.reserve(settings.racers.size());
    for (const ScheduleChoice choice : settings.racers) racers.push_back(Racer::of(choice, settings));
    QString problem;
    for (const Racer& racer : racers)
        if (racer.choice == ScheduleChoice::Hand) problem = racer.problem;
    if (!settings.order.empty() && problem.isEmpty())
        problem = Racer::of(ScheduleChoice::Hand, settings).problem;
    setup_->setProblem(problem);
    showRacers(std::move(racers));
}

void RacePanel::showRacers(std::vector<Racer> racers) {
    QStringList notes;
    for (const Racer& racer : racers) notes << theoryWords(racer);
    const QString scope =
        setup_->settings().run ? tr(" These times leave out the optimiser step.") : QString();
    verdict_->setText((finishWords(racers) + scope + QLatin1Char(' ') + weightsWords(racers)).trimmed());
    view_->setRacers(std::move(racers));
    view_->setNotes(notes);
    replay_->reset([this] { return duration_->currentData().toDouble(); });
    for (QWidget* control : std::initializer_list<QWidget*>{replay_, save_, train_})
        control->setEnabled(view_->end() > 0);
    fitToSize();
    say();
}

void RacePanel::train() {
    std::vector<RunSpec> runs;
    for (const Racer& racer : view_->racers())
        if (racer.ok()) runs.push_back(raceSpec(preview_.spec(), setup_->settings(), racer.choice));
    Q_EMIT trainingWanted(runs);
}

void RacePanel::showNote(const QString& words) {
    note_->setText(words);
    note_->setVisible(!words.isEmpty());
}

void RacePanel::say() {
    QStringList told{verdict_->text()};
    for (const Racer& racer : view_->racers()) {
        if (!racer.ok()) {
            told << racer.name + QStringLiteral(": ") + racer.problem;
            continue;
        }
        const StageMoment total = racer.track.total(view_->clock());
        told << tr("%1 after %2: bubble %3, stored activations %4, peak %5.")
                    .arg(racer.name, durationText(view_->clock()), percentText(total.bubble()),
                         activationsText(total.held), activationsText(total.peak))
             << theoryWords(racer);
    }
    view_->setAccessibleDescription(told.join(QLatin1Char('\n')));
}

QString RacePanel::words() const {
    return verdict_->text();
}

void RacePanel::fillSaveMenu(QMenu& menu, int racer) {
    const auto& racers = view_->racers();
    for (int i = 0; i < static_cast<int>(racers.size()); ++i) {
        if ((racer >= 0 && i != racer) || !racers[static_cast<std::size_t>(i)].ok()) continue;
        const QString name = racers[static_cast<std::size_t>(i)].name;
        connect(menu.addAction(tr("%1 as SVG…").arg(name)), &QAction::triggered, this,
                [this, i, name] { Q_EMIT saveWanted(fileNameFor(name) + QStringLiteral(".svg"), svg(i)); });
        connect(menu.addAction(tr("%1 as PNG…").arg(name)), &QAction::triggered, this,
                [this, i, name] { Q_EMIT saveWanted(fileNameFor(name) + QStringLiteral(".png"), png(i)); });
        const Racer& one = racers[static_cast<std::size_t>(i)];
        if (!isSynchronous(one.choice)) continue;  // the format cannot express a schedule without flushes
        connect(menu.addAction(tr("%1 as PyTorch CSV…").arg(name)), &QAction::triggered, this,
                [this, name, schedule = one.schedule] {
                    Q_EMIT saveWanted(fileNameFor(name) + QStringLiteral(".csv"),
                                      QByteArray::fromStdString(*toCsv(schedule)));
                });
    }
    if (!menu.isEmpty()) menu.addSeparator();
    menu.addActions(actions());
}

void RacePanel::importFile(const QString& file) {
    const QString name = QFileInfo(file).fileName();
    const Result<std::string> text = readTextFile(file.toStdString(), kMaxImportedBytes, "a schedule");
    const Result<ImportedSchedule> imported = text ? importSchedule(*text) : text.problems();
    if (!imported)
        return showNote(tr("Could not import %1: %2").arg(name, QString::fromStdString(imported.error())));
    setup_->adopt(imported->schedule);
    QStringList words{tr("Imported %1 as the Custom schedule.").arg(name)};
    for (const std::string& note : imported->notes) words << QString::fromStdString(note);
    showNote(words.join(QLatin1Char(' ')));
}

QByteArray RacePanel::svg(int place) const {
    const Racer& racer = view_->racers()[static_cast<std::size_t>(place)];
    const QString title =
        tr("%1, %2, %3")
            .arg(racer.name, countedText(racer.schedule.stageCount(), tr("1 stage"), tr("%1 stages")),
                 countedText(racer.schedule.microBatches, tr("1 micro-batch"), tr("%1 micro-batches")));
    return QByteArray::fromStdString(svgOf(racer.schedule, racer.played, title.toStdString()));
}

QByteArray RacePanel::png(int place) const {
    ScheduleView alone;
    setTheme(alone, theme());
    alone.setRacers({view_->racers()[static_cast<std::size_t>(place)]});
    QBuffer png;
    png.open(QIODevice::WriteOnly);
    alone.picture(kPictureWidth, 2).save(&png, "PNG");
    return png.data();
}

}  // namespace rondo::ui
