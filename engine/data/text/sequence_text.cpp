#include "engine/data/text/sequence_text.h"

#include <algorithm>
#include <charconv>

#include "engine/base/result.h"
#include "engine/base/text.h"

namespace rondo {

namespace {

constexpr std::int64_t kLineOfText = 40;

}  // namespace

SequenceText::SequenceText(const DataSpec& data, std::u32string alphabet) : alphabet_(std::move(alphabet)) {
    if (const auto* task = std::get_if<SequencesData>(&data)) task_ = *task;
}

std::vector<std::uint8_t> SequenceText::read(std::string_view text) const {
    if (task_) return readTask(text);
    if (text.empty()) throw BadInput(Problem{"", "Type a prompt for the model to continue."});
    std::vector<std::uint8_t> symbols;
    while (!text.empty()) {
        const char32_t character = takeCharacter(text);
        auto place = alphabet_.find(character);
        if (place == std::u32string::npos) place = alphabet_.find(kNoCharacter);
        if (place == std::u32string::npos) {
            std::string unknown;
            appendCharacter(unknown, character);
            throw BadInput(Problem{"", "“" + unknown + "” is not in the model's vocabulary."});
        }
        symbols.push_back(static_cast<std::uint8_t>(place));
    }
    return symbols;
}

std::vector<std::uint8_t> SequenceText::readTask(std::string_view text) const {
    const std::string expected = "expected " + counted(task_->length, "number") + " from 0 to " +
                                 std::to_string(task_->symbols - 1) + ", such as 3 1 4";
    std::vector<std::uint8_t> symbols;
    const char* at = text.data();
    const char* const end = at + text.size();
    const auto isNumber = [](char c) { return c >= '0' && c <= '9'; };
    while (at != end) {
        if (*at == ' ' || *at == ',') {
            ++at;
            continue;
        }
        // With ten symbols or fewer each digit is one, so that 314 is 3 1 4.
        const char* const last = task_->symbols <= 10 ? at + 1 : std::find_if_not(at, end, isNumber);
        int value = -1;
        const auto [rest, error] = std::from_chars(at, last, value);
        if (!isNumber(*at) || error != std::errc() || value >= task_->symbols)
            throw BadInput(Problem{"", "“" + std::string(text) + "”: " + expected + "."});
        symbols.push_back(static_cast<std::uint8_t>(value));
        at = rest;
    }
    if (static_cast<std::int64_t>(symbols.size()) != task_->length)
        throw BadInput(Problem{"", counted(symbols.size(), "number") + ", " + expected + "."});
    symbols.push_back(static_cast<std::uint8_t>(task_->symbols));
    return symbols;
}

std::string SequenceText::write(const std::vector<std::uint8_t>& symbols) const {
    std::string text;
    for (const std::uint8_t symbol : symbols) {
        if (task_)
            text += (text.empty() ? "" : " ") + std::to_string(symbol);
        else
            appendCharacter(text, symbol < alphabet_.size() ? alphabet_[symbol] : kNoCharacter);
    }
    return text;
}

std::int64_t SequenceText::continuation() const {
    return task_ ? task_->length : kLineOfText;
}

}  // namespace rondo
