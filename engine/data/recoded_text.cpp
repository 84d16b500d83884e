#include "engine/data/recoded_text.h"

#include <algorithm>
#include <filesystem>

#include "engine/base/text_file.h"
#include "engine/data/data_words.h"

namespace rondo {

std::string RecodedFiles::textOf(const std::string& path, std::string bytes, const std::string& encoding) {
    const bool isRecoded = !isUnicode(bytes);
    std::string text = textFrom(std::move(bytes), encoding);
    if (!isRecoded) return text;
    names.push_back(std::filesystem::path(path).filename().string());
    const auto letter =
        std::ranges::find_if(text, [](char c) { return static_cast<unsigned char>(c) >= 0x80; });
    if (letter == text.end() || !example.empty()) return text;
    constexpr std::string_view kBreaks = " \t\n,;|\"";
    const auto at = static_cast<std::size_t>(letter - text.begin());
    const std::size_t begin = text.find_last_of(kBreaks, at) + 1;
    example = plainCell(std::string_view(text).substr(begin, text.find_first_of(kBreaks, at) - begin));
    return text;
}

void RecodedFiles::add(const RecodedFiles& others) {
    names.insert(names.end(), others.names.begin(), others.names.end());
    if (example.empty()) example = others.example;
}

void RecodedFiles::describeIn(DataSchema& schema, const std::string& encoding) const {
    if (encoding != kDefaultEncoding) schema.encoding = encoding;
    if (names.empty()) return;
    std::string text = listOfNames(names, 3) + (names.size() == 1 ? " is" : " are") +
                       " not Unicode, so Rondo uses the encoding " + plainCell(encoding);
    // Under differential privacy, the word could identify a training row.
    if (!example.empty() && !schema.fromTestRows) text += ", which gives \"" + example + '"';
    if (encoding != kDefaultEncoding) return schema.notes.push_back(text);
    schema.warnings.push_back(text +
                              ". If the letters are wrong, set data.encoding or save the file as UTF-8");
}

}  // namespace rondo
