#include "engine/lessons/lecture/lecture_paths.h"

#include <boost/json/serialize.hpp>
#include <filesystem>
#include <map>
#include <regex>

#include "engine/base/json/read_json.h"
#include "engine/base/user_path.h"
#include "engine/events/recording.h"

namespace rondo {

namespace {

std::string portablePath(const std::string& absolute, const std::filesystem::path& folder) {
    const std::filesystem::path path(absolute);
    if (std::string inFolder = relativePath(folder, absolute); inFolder != absolute) return inFolder;
    if (const std::string inHome = relativePath(resolvedPath("~"), absolute); inHome != absolute)
        return "~/" + inHome;
    const auto topOf = [](const std::filesystem::path& place) {
        const std::filesystem::path below = place.relative_path();
        return below.empty() ? below : *below.begin();
    };
    if (!folder.empty() && topOf(path) == topOf(folder)) return path.lexically_relative(folder);
    return sharedPath({}, absolute);
}

/// Remembers the paths of the settings, which may have spaces, to find them again in sentences.
class PathRemover {
  public:
    explicit PathRemover(std::filesystem::path folder) : folder_(std::move(folder)) {}

    void removeFrom(boost::json::value& value) {
        if (auto* text = value.if_string()) *text = cleaned(std::string(*text));
        if (auto* items = value.if_array())
            for (boost::json::value& item : *items) removeFrom(item);
        if (auto* object = value.if_object())
            for (auto& entry : *object) removeFrom(entry.value());
    }

    void removeFrom(Event& event) {
        if (auto* started = std::get_if<RunStarted>(&event)) removeFromJson(started->spec);
        if (auto* branched = std::get_if<RunBranched>(&event)) removeFromJson(branched->parent);
        if (auto* ended = std::get_if<RunEnded>(&event)) removeFromJson(ended->report);
        if (auto* notice = std::get_if<Notice>(&event)) notice->text = cleaned(notice->text);
    }

  private:
    void removeFromJson(std::string& text) {
        boost::json::value value = readJson(text).value;
        const boost::json::value before = value;
        removeFrom(value);
        if (value != before) text = boost::json::serialize(value);
    }

    std::string cleaned(std::string text) {
        if (!text.contains('/')) return text;
        if (text.starts_with('/') && text.rfind('/') > 0) return known_[text] = portablePath(text, folder_);
        for (const auto& [absolute, portable] : known_)
            for (std::size_t at = text.find(absolute); at != std::string::npos;
                 at = text.find(absolute, at + portable.size()))
                text.replace(at, absolute.size(), portable);
        static const std::regex kFolders(R"((^|[\s("'])/([^\s/]{1,255}/)+)");
        return std::regex_replace(text, kFolders, "$1");
    }

    const std::filesystem::path folder_;
    std::map<std::string, std::string, std::greater<>> known_;  ///< a path comes before its folder
};

}  // namespace

boost::json::value withoutAbsolutePaths(boost::json::value settings, const std::string& folder) {
    PathRemover(folder).removeFrom(settings);
    return settings;
}

Problems copyWithoutAbsolutePaths(const std::string& recording, const std::string& copy) {
    auto recorder = Recorder::create(copy, WhenFull::Wait);
    if (!recorder) return recorder.problems();
    PathRemover remover({});  // a recording's paths are not looked for beside it
    const auto end = readEvents(recording, [&](std::vector<Event>& events) {
        for (Event& event : events) remover.removeFrom(event);
        (*recorder)->publish(std::span(events));
        return true;
    });
    (*recorder)->finish();
    if (!end) return end.problems();
    if (end->cut) return {*end->cut};
    if ((*recorder)->failed()) return {{{}, (*recorder)->failure()}};
    return {};
}

}  // namespace rondo
