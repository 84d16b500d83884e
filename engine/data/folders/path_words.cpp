#include "engine/data/folders/path_words.h"

#include <algorithm>
#include <map>
#include <set>
#include <string_view>
#include <vector>

#include "engine/data/data_words.h"

namespace rondo {

namespace {

constexpr std::string_view kNameSeparators = "._- ,;:()[]{}/+=#@~&|";

struct NameWord {
    std::size_t begin = 0;
    std::string text;
    std::size_t end() const { return begin + text.size(); }
};

std::optional<DataPart> partOfWord(std::string word) {
    std::erase(word, '.');  // sameName() skips the other separators
    if (hasNameAmong(word, {"train", "training", "trainval", "trn"})) return DataPart::Train;
    if (hasNameAmong(word, {"test", "tests", "testing", "tst", "holdout", "heldout", "unseen"}))
        return DataPart::Test;
    if (hasNameAmong(word, {"val", "valid", "validate", "validation", "dev", "eval", "evaluation"}))
        return DataPart::Validation;
    return std::nullopt;
}

FileContent contentOfWord(const std::string& word) {
    if (hasNameAmong(word, {"x", "features", "inputs", "images"})) return FileContent::Features;
    if (hasNameAmong(word, {"y", "label", "labels", "target", "targets"})) return FileContent::Labels;
    return FileContent::Samples;
}

bool isFillerWord(const std::string& word) {
    return hasNameAmong(word, {"data", "dataset", "set", "split", "splits", "seg", "df"});
}

bool isCommonWord(const std::string& word) {
    return hasNameAmong(word, {"global", "server", "common", "shared", "central", "centralized",
                               "centralised", "all", "final", "full", "public"});
}

bool isDigitChar(char c) {
    return c >= '0' && c <= '9';
}
bool isCapital(char c) {
    return c >= 'A' && c <= 'Z';
}
bool isNameSeparator(char c) {
    return kNameSeparators.find(c) != std::string_view::npos;
}

bool beginsWordAt(const std::string& name, std::size_t i) {
    const char before = name[i - 1], here = name[i];
    if (isNameSeparator(before) || isDigitChar(before) != isDigitChar(here)) return true;
    const bool precedesSmall = i + 1 < name.size() && name[i + 1] >= 'a' && name[i + 1] <= 'z';
    return isCapital(here) && (!isCapital(before) || precedesSmall);
}

/// Where a word such as "testdata" or "xtrain" divides; 0 if it is no such compound.
std::size_t jointOfCompound(const std::string& word) {
    constexpr std::size_t kMaxCompound = 24;
    if (isDigitChar(word.front())) return 0;
    const auto isKnown = [](const std::string& other) {
        return isFillerWord(other) || isCommonWord(other) || contentOfWord(other) != FileContent::Samples;
    };
    for (std::size_t joint = 1; joint < word.size() && word.size() <= kMaxCompound; ++joint) {
        const std::string first = word.substr(0, joint), second = word.substr(joint);
        if ((partOfWord(first) && isKnown(second)) || (partOfWord(second) && isKnown(first))) return joint;
    }
    return 0;
}

/// Replaces each byte of a non-breaking space or a dash by a space.
std::string withPlainSeparators(std::string name) {
    for (const std::string_view separator : {"\u00a0", "\u2013", "\u2014"})
        for (auto at = name.find(separator); at != std::string::npos; at = name.find(separator, at))
            name.replace(at, separator.size(), separator.size(), ' ');
    return name;
}

std::string inSmallLetters(std::string word) {
    for (char& c : word) c = isCapital(c) ? static_cast<char>(c - 'A' + 'a') : c;
    return word;
}

/// A word such as "easttest", read as a name with a part at one of its ends.
struct GluedWord {
    std::size_t joint = 0;
    std::string name;
    DataPart part = DataPart::Train;
};

std::vector<GluedWord> gluedReadingsOf(const std::string& word) {
    constexpr std::size_t kMinName = 3, kMaxPart = 10;
    std::vector<GluedWord> readings;
    if (partOfWord(word)) return readings;
    for (std::size_t length = kMaxPart; length > 0; --length) {
        if (length + kMinName > word.size()) continue;
        const std::size_t rest = word.size() - length;
        if (const auto part = partOfWord(word.substr(rest)))
            readings.push_back({rest, inSmallLetters(word.substr(0, rest)), *part});
        if (const auto part = partOfWord(word.substr(0, length)))
            readings.push_back({length, inSmallLetters(word.substr(length)), *part});
    }
    return readings;
}

std::vector<NameWord> wordsInPathName(const std::string& written) {
    const std::string name = withPlainSeparators(written);
    std::vector<NameWord> plain, words;
    for (std::size_t i = 0; i < name.size(); ++i) {
        if (isNameSeparator(name[i])) continue;
        if (plain.empty() || beginsWordAt(name, i)) plain.push_back({i, {}});
        plain.back().text += name[i];
    }
    for (const NameWord& word : plain) {
        // Names are compared without separators, so "held_out" and "train_val" are words too.
        const std::size_t from = words.empty() ? word.begin : words.back().begin;
        if (const std::string both = name.substr(from, word.end() - from);
            from < word.begin && partOfWord(both)) {
            words.back().text = both;
            continue;
        }
        const std::size_t joint = partOfWord(word.text) ? 0 : jointOfCompound(word.text);
        if (joint > 0) words.push_back({word.begin, word.text.substr(0, joint)});
        words.push_back({word.begin + joint, word.text.substr(joint)});
    }
    return words;
}

/// Also removes one separator beside the word.
std::string withoutWord(std::string name, const NameWord& word) {
    name.erase(word.begin, word.text.size());
    const std::size_t beside = word.begin > 0 ? word.begin - 1 : 0;
    if (beside < name.size() && isNameSeparator(name[beside])) name.erase(beside, 1);
    return name;
}

}  // namespace

std::vector<std::string> withGluedPartsSeparated(std::vector<std::string> paths) {
    std::map<std::string, std::set<std::optional<DataPart>>> partsOfName;
    for (const std::string& path : paths)
        for (const NameWord& word : wordsInPathName(path)) {
            partsOfName[inSmallLetters(word.text)].insert(std::nullopt);
            for (const GluedWord& glued : gluedReadingsOf(word.text))
                partsOfName[glued.name].insert(glued.part);
        }
    const auto isConfirmed = [&](const GluedWord& glued) { return partsOfName.at(glued.name).size() > 1; };
    for (std::string& path : paths) {
        std::size_t inserted = 0;
        for (const NameWord& word : wordsInPathName(path)) {
            const std::vector<GluedWord> readings = gluedReadingsOf(word.text);
            if (const auto glued = std::ranges::find_if(readings, isConfirmed); glued != readings.end())
                path.insert(word.begin + glued->joint + inserted++, 1, '_');
        }
    }
    return paths;
}

NameMeaning meaningOfName(const std::string& name, bool isFolder) {
    NameMeaning meaning{.withoutPart = name};
    bool namesTraining = false;
    const std::vector<NameWord> words = wordsInPathName(name);
    for (std::size_t i = 0; i < words.size(); ++i) {
        NameWord word = words[i];
        const auto part = partOfWord(word.text);
        if (!part) continue;
        if (i + 1 < words.size() && words[i + 1].begin == word.end() && isFillerWord(words[i + 1].text))
            word.text += words[i + 1].text;                                   // such as TrainSet
        if (isFolder && namesTraining && part != DataPart::Train) return {};  // such as train_test_split
        namesTraining |= part == DataPart::Train;
        meaning = {.part = part, .beginsWithPart = word.begin == 0, .withoutPart = withoutWord(name, word)};
    }
    meaning.withoutContent = meaning.withoutPart;
    for (const NameWord& word : wordsInPathName(meaning.withoutPart)) {
        if (contentOfWord(word.text) == FileContent::Samples) continue;
        meaning.content = contentOfWord(word.text);
        meaning.withoutContent = withoutWord(meaning.withoutPart, word);
    }
    return meaning;
}

NameMeaning earlierMeaningOfName(const std::string& name) {
    NameMeaning meaning{.withoutPart = name};
    for (std::size_t begin = 0; begin < name.size();) {
        const std::size_t end = std::min(name.find_first_of("._- ", begin), name.size());
        const NameWord word{begin, name.substr(begin, end - begin)};
        if (hasNameAmong(word.text, {"train", "training", "test", "testing", "validation"}))
            meaning = {.part = partOfWord(word.text), .withoutPart = withoutWord(name, word)};
        begin = end + 1;
    }
    meaning.withoutContent = meaning.withoutPart;
    return meaning;
}

std::string keyOfName(const std::string& name) {
    std::string key;
    for (NameWord word : wordsInPathName(name)) {
        if (isFillerWord(word.text)) continue;
        word.text = inSmallLetters(word.text);
        word.text.erase(0, std::min(word.text.find_first_not_of('0'), word.text.size() - 1));
        key += (key.empty() ? "" : " ") + word.text;
    }
    return key;
}

std::string numbersInKey(const std::string& key) {
    std::string numbers;
    for (const NameWord& word : wordsInPathName(key))
        if (isDigitChar(word.text.front())) numbers += (numbers.empty() ? "" : " ") + word.text;
    return numbers;
}

bool meansAllClients(const std::string& key) {
    return std::ranges::all_of(wordsInPathName(key), isCommonWord, &NameWord::text);
}

}  // namespace rondo
