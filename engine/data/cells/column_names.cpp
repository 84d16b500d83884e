#include "engine/data/cells/column_names.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <vector>

#include "engine/base/typed_input.h"
#include "engine/data/cells/categories.h"
#include "engine/data/data_words.h"

namespace rondo {

namespace {

bool namesOneOf(const std::string& name, std::initializer_list<const char*> things) {
    constexpr std::array kEndings{"", " id", " name", " no", " nr", " nbr", " num", " number", " code", "#"};
    return std::ranges::any_of(things, [&](const char* thing) {
        return std::ranges::any_of(
            kEndings, [&](const char* ending) { return sameName(name, std::string(thing) + ending); });
    });
}

using NameWords = std::vector<std::string>;

/// Splits at punctuation, at digits, and before a capital that follows a small letter.
NameWords wordsOfName(const std::string& name) {
    NameWords words(1);
    unsigned char last = 0;
    for (const unsigned char letter : name) {
        const bool separates = letter < 0x80 && std::isalpha(letter) == 0;
        if (separates || (std::islower(last) != 0 && std::isupper(letter) != 0)) words.emplace_back();
        if (!separates) words.back() += static_cast<char>(letter);
        last = letter;
    }
    std::erase(words, std::string());
    return words;
}

bool isWordForSurname(const std::string& word) {
    return hasNameAmong(
        word, {"surname", "forename", "firstname", "lastname", "fullname", "nickname", "username", "initials",
               "prénom", "apellido", "apellidos", "cognome", "vorname", "nachname"});
}

/// The noun that a name is about: "patient" for "Patient ID" and "name of the patient", "name" for "Last
/// name".
std::string headOfName(const std::string& name) {
    NameWords words = wordsOfName(name);
    const bool hasWordForName =
        std::erase_if(words, [](const std::string& word) {
            return isWordForSurname(word) || hasNameAmong(word, {"name", "names", "nom", "nombre", "nome"});
        }) > 0;
    std::erase_if(words, [](const std::string& word) {
        return hasNameAmong(word, {"id", "no", "nr", "number", "code", "full", "first", "middle", "last",
                                   "given", "family", "maiden", "of", "the", "s"});
    });
    if (words.empty()) return hasWordForName ? "name" : "";
    const std::string head = foldedSpelling(words.back());
    return head.ends_with("name") ? head.substr(0, head.size() - 4) : head;
}

}  // namespace

bool isNamedLikeDataSubject(const std::string& name) {
    return hasNameAmong(
        headOfName(name),
        {"name", "patient", "paciente", "participant", "volunteer", "person", "individual", "respondent",
         "user", "customer", "student", "pupil", "employee", "applicant", "passenger", "guest", "member"});
}

bool isNamedLikePerson(const std::string& name) {
    return isNamedLikeDataSubject(name) || std::ranges::any_of(wordsOfName(name), isWordForSurname) ||
           hasNameAmong(
               headOfName(name),
               {"subject", "client",    "speaker", "writer", "player",    "doctor",   "physician", "surgeon",
                "nurse",   "therapist", "teacher", "author", "owner",     "contact",  "driver",    "manager",
                "agent",   "buyer",     "seller",  "sender", "recipient", "reviewer", "operator",  "parent",
                "mother",  "father",    "child",   "spouse", "guardian",  "kin",      "by",        "who"});
}

bool isNamedLikeId(const std::string& name) {
    return name.ends_with("Id") || name.ends_with("ID") || name.ends_with("_id") || name.ends_with(" id") ||
           hasNameAmong(name, {"id", "index", "idx", "no", "no.", "nr", "nr.", "s.no", "sno", "serial", "row",
                               "#", "row number", "rownames", "obs", "level_0"});
}

bool isNamedLikeSubject(const std::string& name) {
    return namesOneOf(name, {"patient", "subject", "participant", "volunteer", "person", "individual", "user",
                             "customer", "student", "speaker", "writer", "player", "animal", "specimen",
                             "engine", "machine", "unit", "recording", "session"});
}

bool isNamedLikeClient(const std::string& name) {
    return namesOneOf(name, {"client", "site", "hospital", "clinic", "centre", "center", "institution",
                             "user", "subject", "device", "station", "school", "store", "farm"});
}

bool isNamedLikeQuantity(const std::string& name) {
    return hasNameAmong(
        name, {"age", "amount", "count", "days", "duration", "height", "hours", "income", "minutes", "points",
               "price", "quantity", "salary", "score", "total", "weight", "year", "years"});
}

bool isNamedLikeDate(const std::string& name) {
    return hasNameAmong(name, {"date", "datetime", "timestamp", "unix", "unix time"});
}

bool isNamedLikeTime(const std::string& name) {
    return hasNameAmong(
        name, {"t", "time", "elapsed", "second", "minute", "hour", "day", "week", "month", "year", "cycle"});
}

bool isNamedLikeCounter(const std::string& name) {
    return isNamedLikeId(name) ||
           namesOneOf(name, {"record", "rec", "entry", "seq", "sequence", "serial", "ticket", "invoice",
                             "case", "sample", "row", "line", "number"});
}

}  // namespace rondo
