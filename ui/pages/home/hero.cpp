#include "ui/pages/home/hero.h"

#include <QBoxLayout>
#include <QDir>
#include <QFileInfo>
#include <QKeyEvent>

#include "engine/results/example_question.h"
#include "engine/settings/run_spec_json.h"
#include "ui/kit/controls.h"
#include "ui/kit/widgets.h"
#include "ui/run/settings/json_paths.h"

namespace rondo::ui {

Hero::Hero(QWidget* parent) : Themed(parent) {
    auto* column = new QVBoxLayout(this);
    column->setContentsMargins({});
    column->addLayout(makeActions());
    column->addWidget(makeRecentRow());
}

QHBoxLayout* Hero::makeActions() {
    auto* row = new QHBoxLayout;
    const auto add = [&](const QString& text, ButtonStyle style, auto signal) {
        QPushButton* button = styledButton(text, style, this);
        button->setProperty("heroAction", true);
        button->installEventFilter(this);
        connect(button, &QPushButton::clicked, this, signal);
        row->addWidget(button);
        return button;
    };
    run_ = add(tr("Run a first example"), ButtonStyle::Primary, &Hero::firstRunWanted);
    add(tr("New experiment"), ButtonStyle::Secondary, &Hero::newExperimentWanted);
    add(tr("New lecture"), ButtonStyle::Secondary, &Hero::newLectureWanted);
    add(tr("Plan a large run"), ButtonStyle::Secondary, &Hero::plannerWanted);
    add(tr("Schedule jobs"), ButtonStyle::Secondary, &Hero::jobsWanted);
    add(tr("Host or join a class"), ButtonStyle::Secondary, &Hero::classWanted);
    row->addStretch();
    return row;
}

QWidget* Hero::makeRecentRow() {
    constexpr int kMaxRecent = 3;
    recentRow_ = new QWidget(this);
    auto* row = new QHBoxLayout(recentRow_);
    row->setContentsMargins({});
    row->addWidget(styledLabel(tr("Recent:"), TextStyle::Caption, recentRow_));
    for (int i = 0; i < kMaxRecent; ++i) {
        QPushButton* link = styledButton({}, ButtonStyle::Link, recentRow_);
        link->installEventFilter(this);
        connect(link, &QPushButton::clicked, this, [this, i] { Q_EMIT recentChosen(recentFiles_.value(i)); });
        row->addWidget(link);
        recentLinks_.push_back(link);
    }
    row->addStretch();
    recentRow_->hide();
    return recentRow_;
}

/// Demos come first, under their questions.
void Hero::setRecent(const QStringList& files) {
    constexpr qint64 kMaxDemoBytes = 1 << 17;
    constexpr qsizetype kMaxName = 22, kMaxRow = 3 * kMaxName;
    QHash<QString, QString> questions;
    for (const QString& file : files) {
        const QFileInfo info(file);
        if (!info.isFile() || info.suffix() != u"json" || info.size() > kMaxDemoBytes) continue;
        if (const auto settings = loadJson(file.toStdString()))
            questions[file] =
                QString::fromStdString(ExampleQuestion::of(valueAt(*settings, "demo")).text).simplified();
    }
    recentFiles_ = files;
    std::ranges::stable_partition(recentFiles_,
                                  [&](const QString& file) { return !questions[file].isEmpty(); });
    for (qsizetype i = 0, room = kMaxRow; QPushButton * link : recentLinks_) {
        const QString file = room < kMaxName ? QString() : recentFiles_.value(i++),
                      question = questions[file];
        const QString name = question.isEmpty() ? QFileInfo(file).completeBaseName() : question;
        const qsizetype letters = question.isEmpty() ? kMaxName : std::min(room, 2 * kMaxName);
        QString shown = name.size() > letters ? name.left(letters - 1) + QStringLiteral("…") : name;
        room -= shown.size();
        link->setText(shown.replace('&', QLatin1String("&&")));
        link->setAccessibleName(tr("Open the recent file %1").arg(name));
        link->setToolTip(plainTip(QDir::toNativeSeparators(file)));
        link->setVisible(!file.isEmpty());
    }
    recentRow_->setVisible(!files.isEmpty());
}

void Hero::themeChanged() {
    layout()->setSpacing(theme().space(2));
    run_->setIcon(icon(QStringLiteral("run"), theme().accentText));
    run_->setIconSize({theme().space(4), theme().space(4)});
}

bool Hero::eventFilter(QObject* watched, QEvent* event) {
    if (event->type() != QEvent::KeyPress) return false;
    const int key = static_cast<QKeyEvent*>(event)->key();
    if (key != Qt::Key_Return && key != Qt::Key_Enter) return false;
    static_cast<QPushButton*>(watched)->click();
    return true;
}

}  // namespace rondo::ui
