#include "ui/views/classroom/join_dialog.h"

#include <QAction>
#include <QCheckBox>
#include <QDialogButtonBox>
#include <QFileDialog>
#include <QFontDatabase>
#include <QFormLayout>
#include <QLabel>
#include <QLineEdit>
#include <QMenu>
#include <QProgressBar>
#include <QPushButton>
#include <QSysInfo>
#include <QVBoxLayout>
#include <algorithm>
#include <utility>

#include "engine/base/gpu_trainer_path.h"
#include "ui/kit/controls.h"
#include "ui/kit/widgets.h"
#include "ui/views/classroom/join_words.h"

namespace rondo::ui {

JoinDialog::JoinDialog(JoinProcess::Role role, const JoinPlace& known, const Theme& theme, QWidget* parent)
    : QDialog(parent), role_(role) {
    const bool worker = role_ == JoinProcess::Role::Worker;
    setObjectName(QStringLiteral("joinDialog"));
    setWindowTitle(worker ? tr("Join a class") : tr("Watch a class"));
    auto* column = new QVBoxLayout(this);
    column->setContentsMargins(18, 16, 18, 14);
    column->setSpacing(12);
    auto* what = new QLabel(worker ? tr("This computer will be a worker in the class. Enter the address and "
                                        "code that the host shows.")
                                   : tr("Watch the class's runs without taking part. Enter the address and "
                                        "code that the host shows."));
    what->setWordWrap(true);
    what->setProperty("muted", true);
    column->addWidget(what);
    column->addLayout(makeForm(known, theme));
    column->addStretch(1);
    QFrame* warning = surfaceFrame(Surface::Warning);
    error_ = styledLabel({}, TextStyle::Title);
    error_->setObjectName(QStringLiteral("joinTrouble"));
    error_->setWordWrap(true);
    (new QVBoxLayout(warning))->addWidget(error_);
    progress_ = styledLabel({}, TextStyle::Body);
    progress_->setWordWrap(true);
    busy_ = new QProgressBar;
    busy_->setRange(0, 0);
    busy_->setTextVisible(false);
    busy_->setAccessibleName(tr("Connecting"));
    for (QWidget* part : std::initializer_list<QWidget*>{warning, progress_, busy_}) {
        column->addWidget(part);
        part->hide();
    }
    column->addWidget(makeButtons());
    // The dialog grows with its content, so the text sets its width.
    what->setMinimumWidth(theme.fontPixels * 34);
    column->setSizeConstraint(QLayout::SetMinimumSize);
    for (const Field& field : {address_, code_, fingerprint_, name_, data_}) {
        field.edit->ensurePolished();
        field.edit->setMinimumHeight(field.edit->sizeHint().height());
    }

    for (const Field& field : {address_, code_, fingerprint_, name_, data_})
        connect(field.edit, &QLineEdit::textChanged, this, &JoinDialog::judge);
    connect(address_.edit, &QLineEdit::textChanged, this, &JoinDialog::takeApart);
    judge();
    QLineEdit* first = judgeAddress(known.address).entry == Entry::Right ? code_.edit : address_.edit;
    first->setFocus();
    first->selectAll();
}

QFormLayout* JoinDialog::makeForm(const JoinPlace& known, const Theme& theme) {
    form_ = new QFormLayout;
    form_->setFieldGrowthPolicy(QFormLayout::ExpandingFieldsGrow);
    form_->setHorizontalSpacing(12);
    form_->setVerticalSpacing(10);
    address_ = addField(*form_, tr("&Address"), known.address, "joinAddress");
    address_.edit->setPlaceholderText(QStringLiteral("wss://192.168.1.20:7077"));
    code_ = addField(*form_, tr("&Code"), known.code, "joinCode");
    code_.edit->setPlaceholderText(QStringLiteral("K7M-Q2X-ABCDE-FGHJK"));
    QFont large = QFontDatabase::systemFont(QFontDatabase::FixedFont);
    large.setPixelSize(theme.fontPixels * 8 / 5);
    code_.edit->setFont(large);
    // The window's style sheet gives all text one size.
    code_.edit->setStyleSheet(
        QStringLiteral("font-family: monospace; font-size: %1px;").arg(large.pixelSize()));
    fingerprint_ = addField(*form_, tr("&Fingerprint"), known.fingerprint, "joinFingerprint");
    fingerprint_.edit->setPlaceholderText(tr("64 hexadecimal digits, or a file with them"));
    name_ = addField(*form_, tr("&Name"), known.name, "joinName");
    name_.edit->setPlaceholderText(QSysInfo::machineHostName());
    data_ = addField(*form_, tr("&Own data"), known.data, "joinData");
    data_.edit->setPlaceholderText(tr("none"));
    auto* browse = new QAction(QIcon(icon(QStringLiteral("open"), theme.mutedText)),
                               tr("Choose a file or folder"), this);
    data_.edit->addAction(browse, QLineEdit::TrailingPosition);
    auto* menu = new QMenu(this);
    for (const bool file : {true, false})
        menu->addAction(file ? tr("File…") : tr("Folder…"), this, [this, file] {
            const QString path =
                file ? QFileDialog::getOpenFileName(this, tr("Own data"), data_.edit->text())
                     : QFileDialog::getExistingDirectory(this, tr("Own data"), data_.edit->text());
            if (!path.isEmpty()) data_.edit->setText(path);
        });
    connect(browse, &QAction::triggered, menu, [menu] { menu->popup(QCursor::pos()); });
    if (role_ == JoinProcess::Role::Worker && !gpuTrainerPath().empty()) {
        gpu_ = new QCheckBox(tr("Offer this computer's &GPU"));
        gpu_->setObjectName(QStringLiteral("joinGpu"));
        gpu_->setToolTip(tr("Runs whose Device is GPU (CUDA) then train on it"));
        gpu_->setChecked(known.gpu);
        form_->addRow(QString(), gpu_);
    }
    plain_ = new QCheckBox(tr("The class is not &encrypted"));
    plain_->setObjectName(QStringLiteral("joinPlain"));
    plain_->setToolTip(tr("Anyone on the network can then read what this computer sends and receives"));
    plain_->setChecked(known.plain);
    connect(plain_, &QCheckBox::toggled, this, &JoinDialog::judge);
    form_->addRow(QString(), plain_);
    if (role_ == JoinProcess::Role::Viewer)
        for (const int row : {3, 4}) form_->setRowVisible(row, false);
    return form_;
}

QDialogButtonBox* JoinDialog::makeButtons() {
    auto* buttons = new QDialogButtonBox(QDialogButtonBox::Cancel, this);
    accept_ = buttons->addButton(role_ == JoinProcess::Role::Worker ? tr("Join") : tr("Watch"),
                                 QDialogButtonBox::AcceptRole);
    accept_->setObjectName(QStringLiteral("joinAccept"));
    accept_->setProperty("accent", "true");
    accept_->setDefault(true);
    QPushButton* cancel = buttons->button(QDialogButtonBox::Cancel);
    cancel->setIcon({});
    // Return in a field must never press it, even while the other button is disabled.
    cancel->setAutoDefault(false);
    connect(buttons, &QDialogButtonBox::accepted, this, &JoinDialog::submitted);
    connect(buttons, &QDialogButtonBox::rejected, this, &QDialog::reject);
    return buttons;
}

JoinDialog::Field JoinDialog::addField(QFormLayout& form, const QString& label, const QString& text,
                                       const char* name) {
    Field field{new QLineEdit(text), new QLabel};
    field.edit->setObjectName(QLatin1String(name));
    field.edit->setMaxLength(512);
    field.words->setTextFormat(Qt::PlainText);
    field.words->setProperty("muted", true);
    auto* both = new QWidget;
    auto* column = new QVBoxLayout(both);
    column->setContentsMargins(0, 0, 0, 0);
    column->setSpacing(2);
    column->addWidget(field.edit);
    column->addWidget(field.words);
    auto* title = new QLabel(label);
    title->setBuddy(field.edit);
    form.addRow(title, both);
    return field;
}

void JoinDialog::takeApart(const QString& typed) {
    const JoinLine line = readJoinLine(typed);
    if (line.empty()) return;
    address_.edit->setText(line.address);
    if (!line.code.isEmpty()) code_.edit->setText(line.code);
    plain_->setChecked(line.plain);
}

void JoinDialog::follow(JoinProcess& process) {
    process_ = &process;
    connect(process_, &JoinProcess::changed, this, &JoinDialog::showProcess, Qt::UniqueConnection);
    showError({});
    showProcess();
}

void JoinDialog::showProcess() {
    if (!process_) return;
    switch (process_->state()) {
        case JoinProcess::State::Joined:
            process_ = nullptr;
            return accept();
        case JoinProcess::State::Dialling:
            // An automatic retry leaves the error on the screen and the fields open.
            return setWaiting(error_->text().isEmpty());
        case JoinProcess::State::Lost:
        case JoinProcess::State::Away:
            break;
    }
    showError(joinErrorText(*process_));
    if (!isWrongCode(*process_)) return;
    refusedCode_ = code_.edit->text();
    judge();
    code_.edit->setFocus();
    code_.edit->selectAll();
}

void JoinDialog::showError(const QString& text) {
    refusedCode_.clear();
    error_->setText(text);
    error_->parentWidget()->setVisible(!text.isEmpty());
    setAccessibleDescription(text);
    setWaiting(false);
}

void JoinDialog::setWaiting(bool on) {
    waiting_ = on;
    progress_->setText(tr("Waiting for the host at %1 to respond.").arg(place().address));
    progress_->setVisible(on);
    busy_->setVisible(on);
    judge();
    fitHeight();
}

void JoinDialog::reject() {
    if (JoinProcess* attempt = std::exchange(process_, nullptr)) attempt->leave();
    QDialog::reject();
}

/// The minimum size doesn't count the further lines of wrapped text.
void JoinDialog::fitHeight() {
    layout()->activate();
    resize(width(), std::max(height(), layout()->totalHeightForWidth(width())));
}

void JoinDialog::judge() {
    const bool secure = !plain_->isChecked();
    if (form_->isRowVisible(2) != secure) {
        form_->setRowVisible(2, secure);
        fitHeight();
    }
    plain_->setEnabled(!waiting_);
    const std::pair<const Field&, Judged> all[] = {
        {address_, judgeAddress(address_.edit->text())},
        {code_, judgeCode(code_.edit->text(), !secure)},
        {fingerprint_, secure ? judgeFingerprint(fingerprint_.edit->text()) : Judged{Entry::Right, {}}},
        {name_, judgeName(name_.edit->text())},
        {data_, judgeFolder(data_.edit->text())},
    };
    bool right = true;
    for (const auto& [field, judged] : all) {
        const bool refused =
            field.edit == code_.edit && !refusedCode_.isEmpty() && field.edit->text() == refusedCode_;
        const bool wrong = judged.entry == Entry::Wrong || refused;
        const QString words = refused ? tr("The host did not accept this code") : judged.words;
        right = right && judged.entry == Entry::Right;
        // Colour is not the only sign.
        field.words->setText(wrong ? QStringLiteral("✗ ") + words : words);
        field.edit->setAccessibleDescription(words);
        field.edit->setReadOnly(waiting_);
        restyle(*field.words, "problem", wrong);
        restyle(*field.words, "muted", !wrong);
        restyle(*field.edit, "fault", wrong);
    }
    accept_->setEnabled(right && !waiting_);
}

bool JoinDialog::complete() const {
    return accept_->isEnabled();
}

JoinPlace JoinDialog::place() const {
    JoinPlace place;
    place.address = socketAddressOf(address_.edit->text());
    place.code = code_.edit->text().trimmed();
    place.plain = plain_->isChecked();
    if (!place.plain) place.fingerprint = fingerprint_.edit->text().trimmed();
    place.gpu = gpu_ && gpu_->isChecked();
    place.name = name_.edit->text().trimmed();
    place.data = data_.edit->text().trimmed();
    if (place.name.isEmpty() && role_ == JoinProcess::Role::Worker) place.name = QSysInfo::machineHostName();
    return place;
}

}  // namespace rondo::ui
