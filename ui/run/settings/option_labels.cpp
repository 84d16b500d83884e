#include "ui/run/settings/option_labels.h"

#include "engine/model/named_models.h"
#include "engine/settings/setting_words.h"
#include "ui/run/settings/large_models.h"

namespace rondo::ui {

QString optionLabel(std::string_view path, std::string_view option) {
    const NamedModel* named = path == kNamedModelPath ? findNamedModel(option) : nullptr;
    return named ? QString::fromUtf8(named->title) : QString::fromStdString(optionName(path, option));
}

QString valueLabel(const FormRow& row, const boost::json::value& value) {
    return value.is_string() && !row.choices.empty() ? optionLabel(row.path, value.get_string())
                                                     : QString::fromStdString(valueName(row, value));
}

QString singularOf(const QString& noun) {
    return QString::fromStdString(singularNoun(noun.toStdString()));
}

}  // namespace rondo::ui
