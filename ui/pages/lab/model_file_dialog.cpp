#include "ui/pages/lab/model_file_dialog.h"

#include <QComboBox>
#include <QDialogButtonBox>
#include <QFileDialog>
#include <QFormLayout>
#include <QLabel>
#include <QLineEdit>
#include <QRegularExpression>
#include <algorithm>

#include "engine/base/shape_words.h"
#include "engine/base/text_file.h"
#include "engine/outside/script/model_conversion.h"
#include "ui/kit/controls.h"
#include "ui/kit/widgets.h"
#include "ui/pages/lab/script_on_disk.h"
#include "ui/run/settings/model_fitting.h"
#include "ui/run/settings/settings_document.h"
#include "ui/views/outside/source_view.h"

namespace rondo::ui {

namespace {

/// False if a parameter other than `self`, `*args` or `**kwargs` has no default value.
bool needsNoArguments(QString parameters) {
    static const QRegularExpression kBrackets(QStringLiteral(R"([[(][^][()]*[])]|#.*)"));
    while (parameters.contains(kBrackets)) parameters.remove(kBrackets);
    return std::ranges::all_of(parameters.split(u','), [](const QString& parameter) {
        const QString name = parameter.trimmed();
        return name.isEmpty() || name == u"self" || name == u"/" || name.startsWith(u'*') ||
               name.contains(u'=');
    });
}

/// The models that a file defines, the most likely first: variables with a model's usual names, functions
/// that return a model, and classes from the last, since blocks come before their model. Whatever needs
/// arguments comes at the end.
QStringList modelsIn(const QString& code) {
    static const QRegularExpression kDefinition(
        QStringLiteral(R"(^(?:(class|def) (\w+)(.*(?:\n(?:[ \t)#].*)?)*+)|(model|net) *=))"),
        QRegularExpression::MultilineOption);
    static const QRegularExpression kBase(QStringLiteral(R"(\A\(.*(?:Module|Sequential))")),
        kParameters(QStringLiteral(R"((?:\A|def __init__)\(((?:[^()]++|\((?1)\))*)\))")),
        kCall(QStringLiteral(R"((?:return|=) +(?:[\w.]+\.)?(\w+)\()"));
    QStringList variables, functions, classes, withArguments, makers{QStringLiteral("Sequential")};
    for (const QRegularExpressionMatch& match : kDefinition.globalMatch(code)) {
        if (!match.captured(4).isEmpty()) {
            variables.prepend(match.captured(4));
            continue;
        }
        const QString name = match.captured(2), body = match.captured(3), call = name + QStringLiteral("()");
        const bool isClass = match.captured(1) == u"class";
        bool makesModel = isClass && body.contains(kBase);
        for (const QRegularExpressionMatch& called : kCall.globalMatch(body))
            makesModel =
                makesModel || (!isClass && body.contains(u"return") && makers.contains(called.captured(1)));
        if (!makesModel) continue;
        makers << name;
        const bool isCallable = needsNoArguments(kParameters.match(isClass ? body.mid(1) : body).captured(1));
        if (isClass)
            (isCallable ? classes : withArguments).prepend(call);
        else if (isCallable && name != u"main")
            functions << call;
    }
    QStringList found = variables + functions + classes + withArguments;
    found.removeDuplicates();
    return found;
}

/// Saved settings may still refer to the weights of an earlier conversion.
QString newFolderFor(const QString& file) {
    const QString stem = ownScriptsFolder() + QStringLiteral("/models/") + QFileInfo(file).completeBaseName();
    QString folder = stem;
    for (int number = 2; QFileInfo::exists(folder); ++number) folder = stem + u'-' + QString::number(number);
    return folder;
}

}  // namespace

void ModelFileDialog::ask(SettingsDocument& document, QWidget& window) {
    const QString file =
        QFileDialog::getOpenFileName(&window, tr("Open a PyTorch model"), {}, tr("Python files (*.py)"));
    if (!file.isEmpty()) (new ModelFileDialog(file, document, window))->open();
}

ModelFileDialog::ModelFileDialog(const QString& file, SettingsDocument& document, QWidget& window)
    : QDialog(&window),
      file_(file),
      document_(document),
      expression_(new QComboBox),
      status_(new QLabel),
      convert_(styledButton(tr("Run the file and convert"), ButtonStyle::Primary)) {
    constexpr std::size_t kMaxBytes = 1'000'000;
    setAttribute(Qt::WA_DeleteOnClose);
    setWindowTitle(tr("Model from %1").arg(QFileInfo(file).fileName()));
    const auto bytes = readBytes(file.toStdString(), kMaxBytes, "a model");
    const QString code = bytes ? QString::fromStdString(textFrom(*bytes)) : QString();
    auto* source = new SourceView;
    expression_->setEditable(true);
    expression_->setCompleter(nullptr);  // it would turn `net` into `Net()`, and swallow Enter
    expression_->setAccessibleName(tr("Model class"));
    expression_->addItems(modelsIn(code));
    expression_->lineEdit()->setPlaceholderText(tr("such as Net() or resnet18(num_classes=10)"));
    status_->setTextFormat(Qt::PlainText);
    status_->setWordWrap(true);
    auto* buttons = new QDialogButtonBox(QDialogButtonBox::Cancel, this);
    buttons->addButton(convert_, QDialogButtonBox::AcceptRole);
    connect(buttons, &QDialogButtonBox::accepted, this, &ModelFileDialog::convert);
    connect(buttons, &QDialogButtonBox::rejected, this, &QDialog::reject);
    auto* form = new QFormLayout(this);
    form->addRow(source);
    form->addRow(tr("&Class"), expression_);
    form->addRow(status_);
    form->addRow(buttons);
    applyTheme(*this);
    source->setPlainText(code);
    resize(window.size() * 0.65);
    expression_->setFocus();
    convert_->setDefault(true);
    convert_->setEnabled(bytes.ok());
    showStatus(bytes ? tr("The file runs with your rights, so convert it only if you trust it. The model "
                          "must accept the samples of your data, whose shape is %1.")
                           .arg(QString::fromStdString(shapeWords(document.readable().data().shape.dims)))
                     : QString::fromStdString(bytes.error()),
               !bytes);
}

void ModelFileDialog::showStatus(const QString& text, bool isProblem) {
    status_->setText(text);
    restyle(*status_, "problem", isProblem);
}

void ModelFileDialog::convert() {
    const ModelSource source{file_.toStdString(), expression_->currentText().trimmed().toStdString(),
                             document_.readable().data().shape};
    if (source.expression.empty())
        return showStatus(tr("Enter the model's class, with its arguments if it needs any."), true);
    convert_->setEnabled(false);
    showStatus(tr("Converting the model…"), false);
    job_.start([source, folder = newFolderFor(file_).toStdString()](
                   const std::stop_token& stop) { return convertModel(source, folder, stop); },
               [this](const Result<RunSpec>& converted) {
                   convert_->setEnabled(true);
                   if (!converted) return showStatus(QString::fromStdString(converted.error()), true);
                   document_.modify("model", [&](RunSpec& spec) {
                       replaceModel(spec, converted->model);
                       spec.weights = converted->weights;
                   });
                   accept();
               });
}

}  // namespace rondo::ui
