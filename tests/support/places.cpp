#include "tests/support/places.h"

#include <mutex>
#include <set>
#include <string>

namespace rondo::test {
namespace {

const char* internedPath(const std::string& folder, const std::string& relative) {
    static std::mutex mutex;
    static std::set<std::string> paths;
    const std::scoped_lock lock(mutex);
    return paths.insert(relative.empty() ? folder : folder + "/" + relative).first->c_str();
}

}  // namespace

const char* sourcePath(const char* relative) {
    return internedPath(RONDO_SOURCE_FOLDER, relative);
}

const char* buildPath(const char* relative) {
    return internedPath(RONDO_BUILD_FOLDER, relative);
}

}  // namespace rondo::test
