#include "ui/pages/lab/outside_job.h"

#include <QBoxLayout>
#include <QFile>

#include "engine/events/recording_ends.h"
#include "ui/kit/widgets.h"

namespace rondo::ui {

OutsideJob::OutsideJob(QString program, RunStore& store, QWidget* parent)
    : QFrame(parent),
      program_(std::move(program)),
      title_(styledLabel({}, TextStyle::Heading)),
      progress_(styledLabel({}, TextStyle::Body)),
      output_(styledLabel({}, TextStyle::Caption)),
      stop_(styledButton(tr("Stop"), ButtonStyle::Secondary)),
      pump_(store) {
    hide();
    setSurface(*this, Surface::Card);
    stop_->setObjectName(QStringLiteral("stopOutsideJob"));
    auto* column = new QVBoxLayout(this);
    column->setSpacing(12);
    column->addStretch(1);
    for (QLabel* label : {title_, progress_, output_}) {
        label->setAlignment(Qt::AlignCenter);
        label->setSizePolicy(QSizePolicy::Ignored, QSizePolicy::Fixed);
        column->addWidget(label);
    }
    column->addWidget(stop_, 0, Qt::AlignHCenter);
    column->addStretch(1);

    constexpr qsizetype kMaxOutputCharacters = 100;
    connect(stop_, &QPushButton::clicked, this, &OutsideJob::stop);
    connect(&process_, &ChildProcess::outputReceived, this, [this](const QByteArray& lines) {
        if (command_.streams) return pump_.feed({lines.constData(), static_cast<std::size_t>(lines.size())});
        progress_->setText(QString::fromUtf8(lines).trimmed().section(u'\n', -1));
    });
    connect(&process_, &ChildProcess::errorOutputReceived, this,
            [this] { output_->setText(process_.lastErrorLine().left(kMaxOutputCharacters)); });
    connect(&process_, &ChildProcess::finished, this, &OutsideJob::onFinished);
}

void OutsideJob::start(const Command& command) {
    cancel();
    command_ = command;
    title_->setText(command.title);
    pump_.restartStream();
    progress_->setText(command.streams ? tr("Waiting for the ranks") : tr("Starting"));
    output_->clear();
    stop_->setText(command.keepsPartialRun ? tr("Stop") : tr("Cancel"));
    const qsizetype dashes = command.arguments.indexOf(u"--"),
                    own = dashes < 0 ? command.arguments.size() : dashes;
    process_.start(program_, command.arguments.first(own) +
                                 QStringList{"--for-window", "--record", command.recording} +
                                 command.arguments.sliced(own));
}

void OutsideJob::stop() {
    if (!running()) return;
    if (command_.keepsPartialRun) return process_.write("stop\n");
    cancel();
    Q_EMIT failed({});
}

void OutsideJob::cancel() {
    if (!running()) return;
    pump_.discardWaiting();
    process_.cancel();
    QFile::remove(command_.recording);
}

void OutsideJob::onFinished(const ChildProcess::Exit& exit) {
    pump_.discardWaiting();
    if (const auto ends = readEnds(command_.recording.toStdString()); ends && ends->started)
        return Q_EMIT recorded(command_.recording);
    QFile::remove(command_.recording);
    const QString why = process_.lastErrorLine().remove(QStringLiteral("rondo-cli: "));
    Q_EMIT failed(why.isEmpty() ? tr("%1 failed: %2.").arg(command_.title, exit.description) : why);
}

}  // namespace rondo::ui
