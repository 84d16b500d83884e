#include "engine/training/checkpoint/checkpoint_notes.h"

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <filesystem>

#include "engine/base/json/read_json.h"
#include "engine/training/checkpoint/weights_file.h"

namespace rondo {

namespace {

constexpr const char* kHeldEntry = "rondo_held";

std::string heldText(const boost::json::value& entry, const char* key) {
    const boost::json::value* found = entry.is_object() ? entry.get_object().if_contains(key) : nullptr;
    return found && found->is_string() ? std::string(found->get_string()) : std::string();
}

std::vector<HeldCheckpoint> heldCheckpointsIn(const std::string& text, const std::filesystem::path& file) {
    const JsonText read = readJson(text);
    if (!read || !read.value.is_array()) return {};
    std::vector<HeldCheckpoint> held;
    for (const boost::json::value& entry : read.value.get_array()) {
        const std::string name = heldText(entry, "file");
        if (name.contains('/') || !name.starts_with(file.stem().string() + "-step-")) continue;
        held.push_back({(file.parent_path() / name).string(), heldText(entry, "sha256"),
                        testScoreFrom(heldText(entry, "best"))});
    }
    return held;
}

}  // namespace

CheckpointMetadata toMetadata(const CheckpointNotes& notes) {
    CheckpointMetadata metadata;
    if (notes.best) metadata[kBestScoreEntry] = toText(*notes.best);
    boost::json::array held;
    for (const HeldCheckpoint& checkpoint : notes.held)
        held.push_back(
            boost::json::object{{"file", std::filesystem::path(checkpoint.file).filename().string()},
                                {"sha256", checkpoint.checksum},
                                {"best", checkpoint.best ? toText(*checkpoint.best) : ""}});
    if (!held.empty()) metadata[kHeldEntry] = boost::json::serialize(held);
    return metadata;
}

CheckpointNotes checkpointNotesIn(const std::string& file) {
    const Result<TensorFile> opened = TensorFile::open(file);
    if (!opened) return {};
    CheckpointNotes notes{.best = bestScoreIn(*opened)};
    if (const auto held = opened->metadata().find(kHeldEntry); held != opened->metadata().end())
        notes.held = heldCheckpointsIn(held->second, file);
    return notes;
}

}  // namespace rondo
