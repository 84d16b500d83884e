#include "engine/base/web_page.h"

#include <openssl/evp.h>
#include <openssl/sha.h>

#include <array>
#include <fstream>
#include <optional>
#include <sstream>
#include <string_view>

namespace rondo {

namespace {

/// A tag that links a file, and the element that holds the file's contents instead.
struct InlinedTag {
    std::string_view start, element;
    std::string hashes;
};

std::optional<std::string> pageFile(const std::string& path) {
    const std::ifstream file(path, std::ios::binary);
    std::ostringstream text;
    if (!file || !(text << file.rdbuf())) return std::nullopt;
    return text.str();
}

/// Leaves out indentation, empty lines and comments, which are a quarter of a script.
std::string compacted(const std::string& source) {
    std::string kept;
    std::istringstream lines(source);
    bool inComment = false;
    for (std::string line; std::getline(lines, line);) {
        line.erase(0, line.find_first_not_of(' '));
        const std::size_t end = line.find("*/");
        if (inComment || (line.starts_with("/**") && (end == std::string::npos || end + 2 == line.size())))
            inComment = end == std::string::npos;
        else if (!line.empty() && !line.starts_with("//"))
            kept.append(line, 0, line.find("  // ")).append("\n");
    }
    return kept;
}

std::string policyHashOf(const std::string& text) {
    std::array<unsigned char, SHA256_DIGEST_LENGTH> digest{};
    SHA256(reinterpret_cast<const unsigned char*>(text.data()), text.size(), digest.data());
    std::array<unsigned char, 64> encoded{};
    const int size = EVP_EncodeBlock(encoded.data(), digest.data(), static_cast<int>(digest.size()));
    return " 'sha256-" + std::string(encoded.begin(), encoded.begin() + size) + "'";
}

}  // namespace

Result<WebPage> readWebPage(const std::string& folder, const std::string& name) {
    const auto unreadable = [&](const std::string& file) {
        return Problem{folder + "/" + file, "can't be read; reinstall Rondo"};
    };
    const auto index = pageFile(folder + "/" + name);
    if (!index) return unreadable(name);
    InlinedTag script{"<script src=\"", "script"}, style{"<link rel=\"stylesheet\" href=\"", "style"};
    std::ostringstream html;
    std::istringstream lines(*index);
    for (std::string line; std::getline(lines, line);) {
        InlinedTag& tag = line.starts_with(script.start) ? script : style;
        if (!line.starts_with(tag.start)) {
            html << line << '\n';
            continue;
        }
        const std::string linked =
            line.substr(tag.start.size(), line.find('"', tag.start.size()) - tag.start.size());
        const auto contents = pageFile(std::string(folder).append("/").append(linked));
        if (!contents) return unreadable(linked);
        const std::string inlined = compacted(*contents);
        html << '<' << tag.element << '>' << inlined << "</" << tag.element << ">\n";
        tag.hashes += policyHashOf(inlined);
    }
    return WebPage{html.str(), "default-src 'none'; script-src" +
                                   (script.hashes.empty() ? " 'none'" : script.hashes) + "; style-src" +
                                   style.hashes + "; img-src data:; base-uri 'none'; form-action 'none'"};
}

}  // namespace rondo
