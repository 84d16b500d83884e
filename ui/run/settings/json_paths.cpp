#include "ui/run/settings/json_paths.h"

#include <algorithm>
#include <charconv>

namespace rondo::ui {

namespace {

std::string_view takeFirstKey(std::string_view& path) {
    const std::string_view key = path.substr(0, path.find('.'));
    path.remove_prefix(std::min(key.size() + 1, path.size()));
    return key;
}

/// A null pointer if there is no such value.
template <class Value>
Value* findAtPath(Value& root, std::string_view path) {
    Value* place = &root;
    while (place && !path.empty()) {
        const std::string_view key = takeFirstKey(path);
        if (auto* object = place->if_object()) {
            place = object->if_contains(key);
        } else if (auto* items = place->if_array()) {
            std::size_t index = items->size();
            std::from_chars(key.data(), key.data() + key.size(), index);
            place = items->if_contains(index);
        } else {
            return nullptr;
        }
    }
    return place;
}

}  // namespace

boost::json::value valueAt(const boost::json::value& json, std::string_view path) {
    const boost::json::value* place = findAtPath(json, path);
    return place ? *place : boost::json::value();
}

boost::json::value withoutValue(boost::json::value json, std::string_view path) {
    if (boost::json::value* place = findAtPath(json, parentPath(path)))
        if (boost::json::object* object = place->if_object()) object->erase(path.substr(path.rfind('.') + 1));
    return json;
}

std::string_view parentPath(std::string_view path) {
    const std::size_t dot = path.rfind('.');
    return dot == std::string_view::npos ? std::string_view{} : path.substr(0, dot);
}

bool isWithin(std::string_view path, std::string_view group) {
    return path.starts_with(group) && (path.size() == group.size() || path[group.size()] == '.');
}

}  // namespace rondo::ui
