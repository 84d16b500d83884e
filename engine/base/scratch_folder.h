#pragma once

#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <string>
#include <system_error>

namespace rondo {

/// A new, empty temporary folder, which is removed with its contents when this object is destroyed.
class ScratchFolder {
  public:
    explicit ScratchFolder(const std::string& purpose,
                           const std::filesystem::path& parent = std::filesystem::temp_directory_path())
        : path_(parent / ("rondo-" + purpose + "-XXXXXX")) {
        if (!::mkdtemp(path_.data())) throw std::system_error(errno, std::generic_category(), path_);
    }
    ScratchFolder(const ScratchFolder&) = delete;
    ScratchFolder& operator=(const ScratchFolder&) = delete;
    ~ScratchFolder() {
        std::error_code ignored;
        std::filesystem::remove_all(path_, ignored);
    }

    const std::string& path() const { return path_; }

  private:
    std::string path_;
};

}  // namespace rondo
