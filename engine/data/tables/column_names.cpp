#include "engine/data/tables/column_names.h"

#include <algorithm>
#include <array>

#include "engine/base/typed_input.h"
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

}  // namespace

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
