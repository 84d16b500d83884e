#include "engine/training/messages/host_list.h"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <sstream>
#include <stdexcept>
#include <string_view>

#include "engine/base/plain_words.h"

namespace rondo {

namespace {

constexpr std::size_t kMaxDestinationBytes = 255;

[[noreturn]] void refuseListed(std::string_view entry, const std::string& why) {
    throw std::invalid_argument('"' + plainWords(entry, 60) + "\" " + why);
}

void requireListLimit(std::size_t workers) {
    if (workers > kMaxListedWorkers)
        throw std::invalid_argument("the list has more than " + std::to_string(kMaxListedWorkers) +
                                    " workers");
}

/// -1 unless the text consists of up to nine digits.
int listedNumber(std::string_view digits) {
    int number = -1;
    if (digits.size() <= 9 && digits.find_first_not_of("0123456789") == std::string_view::npos)
        std::from_chars(digits.data(), digits.data() + digits.size(), number);
    return number;
}

/// Splits at spaces and commas, except inside brackets and around "=".
std::vector<std::string> entriesOfLine(std::string_view line) {
    std::vector<std::string> entries;
    bool inBrackets = false, separated = true;
    for (const char c : line.substr(0, line.find('#'))) {
        if (std::isspace(static_cast<unsigned char>(c)) || (c == ',' && !inBrackets)) {
            separated = !inBrackets;
            continue;
        }
        if (entries.empty() || (separated && c != '=' && !entries.back().ends_with('=')))
            entries.emplace_back();
        entries.back() += c;
        separated = false;
        inBrackets = c == '[' || (inBrackets && c != ']');
    }
    return entries;
}

void checkDestination(const std::string& name) {
    const std::string host = name.substr(name.rfind('@') + 1);
    const auto isAllowed = [](unsigned char c) {
        return (c < 0x80 && std::isalnum(c)) ||
               std::string_view("._-@:%").find(static_cast<char>(c)) != std::string_view::npos;
    };
    if (host.empty() || host.front() == '-' || name.front() == '-' || name.front() == '@' ||
        !std::ranges::all_of(name, isAllowed))
        refuseListed(name, "is not a machine's name; write it like pc01, user@pc01 or pc[01-20]");
    if (std::ranges::count(host, ':') == 1)
        refuseListed(
            name, "has a colon; write slots=N for several workers, or set a Port in your SSH configuration");
}

void expandRanges(const std::string& entry, std::vector<std::string>& names) {
    const std::size_t open = entry.find('['), close = entry.find(']', open);
    if (std::min(open, entry.size()) > kMaxDestinationBytes)
        refuseListed(entry, "is too long for a machine's name");
    if (close == std::string::npos) {
        checkDestination(entry);
        names.push_back(entry);
        return requireListLimit(names.size());
    }
    std::istringstream ranges(entry.substr(open + 1, close - open - 1) + ',');
    for (std::string range; std::getline(ranges, range, ',');) {
        const std::string from = range.substr(0, range.find('-'));
        const int first = listedNumber(from), last = listedNumber(range.substr(range.find('-') + 1));
        if (first < 0 || last < first)
            refuseListed(entry, "has an invalid range; write it like pc[01-20] or pc[1-4,7]");
        for (int number = first; number <= last; ++number) {
            std::string digits = std::to_string(number);
            digits.insert(0, from.size() - std::min(from.size(), digits.size()), '0');
            expandRanges(std::string(entry).replace(open, close + 1 - open, digits), names);
        }
    }
}

void addListedHosts(std::vector<std::string>& names, int workers, std::vector<ListedHost>& hosts) {
    if (names.empty()) return;
    std::size_t total = names.size() * static_cast<std::size_t>(workers);
    for (const ListedHost& host : hosts) total += static_cast<std::size_t>(host.workers);
    requireListLimit(total);
    for (const std::string& name : names) {
        const auto known = std::ranges::find(hosts, name, &ListedHost::destination);
        if (known == hosts.end())
            hosts.push_back({name, workers});
        else
            known->workers += workers;
    }
    names.clear();
}

void readHostLine(const std::string& line, std::vector<ListedHost>& hosts) {
    std::vector<std::string> names;
    for (const std::string& entry : entriesOfLine(line)) {
        if (entry.starts_with("slots=")) {
            const int workers = listedNumber(entry.substr(entry.find('=') + 1));
            if (workers < 1 || names.empty())
                refuseListed(entry, "must follow a name, with a number of at least 1, as in pc01 slots=2");
            addListedHosts(names, workers, hosts);
        } else if (!entry.starts_with("max_slots=") && !entry.starts_with("max-slots=")) {
            expandRanges(entry, names);
        }
    }
    addListedHosts(names, 1, hosts);
}

}  // namespace

Result<std::vector<ListedHost>> parseHostList(const std::string& text, const std::string& source) {
    std::vector<ListedHost> hosts;
    std::istringstream lines(text);
    int number = 1;
    try {
        for (std::string line; std::getline(lines, line); ++number) readHostLine(line, hosts);
    } catch (const std::invalid_argument& error) {
        return Problem{source + ", line " + std::to_string(number), error.what()};
    }
    if (hosts.empty())
        return Problem{source, "no machine is named; write one per line, like pc01, user@pc01 or pc[01-20]"};
    return hosts;
}

}  // namespace rondo
