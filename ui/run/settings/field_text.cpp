#include "ui/run/settings/field_text.h"

#include <QRegularExpression>
#include <QStringList>
#include <charconv>
#include <cmath>
#include <utility>

#include "engine/base/typed_input.h"
#include "engine/settings/run_spec_json.h"

namespace rondo::ui {

namespace json = boost::json;

namespace {

/// The number that was typed. Text that is no number, or could mean two different ones, stays text:
/// validation then says so.
json::value numberOf(const std::string& typed, bool isWhole) {
    const TypedNumber number = typedNumber(typed, isWhole);
    if (!number.sure()) return json::value(QString::fromStdString(typed).trimmed().toStdString());
    const char *begin = number.plain.data(), *end = begin + number.plain.size();
    std::int64_t whole = 0;
    if (const auto read = std::from_chars(begin, end, whole); read.ec == std::errc() && read.ptr == end)
        return whole;
    double real = 0;
    std::from_chars(begin, end, real);
    return real;
}

}  // namespace

QString shortCountText(std::int64_t count) {
    for (const auto& [unit, suffix] : {std::pair(1e9, 'B'), {1e6, 'M'}, {1e3, 'k'}})
        if (const double scaled = static_cast<double>(count) / unit; scaled >= 0.9995)
            return QString::number(scaled, 'f', scaled < 9.95 ? 1 : 0) + suffix;
    return QString::number(count);
}

std::optional<double> gigabytesIn(const QString& text) {
    static const QRegularExpression kForm(QStringLiteral(R"(^(.*?)\s*(?:([kmgt])b?)?\s*$)"));
    const QRegularExpressionMatch parts = kForm.match(text.toLower());
    const TypedNumber number = typedNumber(parts.captured(1).toStdString(), false);
    const auto unit = parts.captured(2).isEmpty() ? 2 : QStringLiteral("kmgt").indexOf(parts.captured(2));
    const double gigabytes = number.sure() ? number.value() * std::pow(1e3, unit) / 1e6 : 0;
    return gigabytes >= 1e-6 && gigabytes <= 1e6 ? std::optional(gigabytes) : std::nullopt;
}

QString gigabytesText(double gigabytes) {
    for (const auto& [unit, name] : {std::pair(1.0, " GB"), {1e-3, " MB"}})
        if (gigabytes >= unit) return QString::number(gigabytes / unit) + QLatin1String(name);
    return QString::number(gigabytes * 1e6) + QLatin1String(" kB");
}

QString fieldText(const json::value& value) {
    if (value.is_null()) return {};
    if (value.is_string()) return QString::fromUtf8(value.as_string().c_str());
    if (const json::array* items = value.if_array()) {
        // A pair within a list: "0-1, 1-2".
        QStringList words;
        for (const json::value& item : *items)
            words << (item.is_array() ? fieldText(item).replace(QStringLiteral(", "), QStringLiteral("-"))
                                      : fieldText(item));
        return words.join(QStringLiteral(", "));
    }
    return QString::fromStdString(prettyPrint(value)).trimmed();
}

json::value valueOfText(const FormRow& row, const QString& text) {
    using Editor = FormRow::Editor;
    switch (row.editor) {
        case Editor::OptionalInteger:
        case Editor::OptionalReal:
            if (text.trimmed().isEmpty()) return {};
            return numberOf(text.toStdString(), row.editor == Editor::OptionalInteger);
        case Editor::Integer:
        case Editor::Real:
            return numberOf(text.toStdString(), row.editor == Editor::Integer);
        case Editor::Integers:
        case Editor::Reals: {
            json::array items;
            for (const std::string& entry : typedList(text.toStdString()))
                items.push_back(numberOf(entry, row.editor == Editor::Integers));
            return items;
        }
        case Editor::Texts: {
            json::array items;
            for (const std::string& entry : typedTexts(text.toStdString()))
                if (!entry.empty()) items.emplace_back(entry);
            return items;
        }
        case Editor::Pairs: {
            json::array items;
            for (const std::string& entry : typedList(text.toStdString())) {
                json::array pair;
                for (const QString& number : QString::fromStdString(entry).split('-'))
                    pair.push_back(numberOf(number.toStdString(), true));
                items.push_back(std::move(pair));
            }
            return items;
        }
        default:
            return json::value(text.toStdString());
    }
}

}  // namespace rondo::ui
