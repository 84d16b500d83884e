#include "engine/training/messages/host_list.h"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <set>
#include <sstream>
#include <stdexcept>
#include <string_view>
#include <utility>

#include "engine/base/plain_words.h"

namespace rondo {

namespace {

constexpr std::size_t kMaxDestinationBytes = 255;
/// A member's name has up to 64 bytes, which must include the number of its slot.
constexpr std::size_t kMaxListedNameBytes = 50;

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
        refuseListed(name, "has a colon; write pc01:4 for four workers, or pc01 port=2222 for an SSH port");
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

/// Names of one line, and the options that follow them.
struct ListedGroup {
    std::vector<std::string> names;
    int workers = 1, port = 0;
    std::string user;
    bool hasOptions = false;
};

void addListedHosts(const ListedGroup& group, std::vector<ListedHost>& hosts) {
    if (group.names.empty()) return;
    std::size_t total = group.names.size() * static_cast<std::size_t>(group.workers);
    for (const ListedHost& host : hosts) total += static_cast<std::size_t>(host.workers);
    requireListLimit(total);
    for (const std::string& name : group.names) {
        const bool addsUser = !group.user.empty() && name.find('@') == std::string::npos;
        ListedHost host{addsUser ? group.user + '@' + name : name, group.workers, group.port};
        checkDestination(host.destination);
        const auto known = std::ranges::find_if(hosts, [&](const ListedHost& other) {
            return other.destination == host.destination && other.port == host.port;
        });
        if (known != hosts.end()) {
            known->workers += host.workers;
            continue;
        }
        nameApartFrom(host, hosts);
        hosts.push_back(std::move(host));
    }
}

void readListedOption(const std::string& entry, ListedGroup& group) {
    static const std::set<std::string> kSlots{"slots", "cpu", "count"};
    // These limit oversubscription, or place MPI's processes on cores and interfaces.
    static const std::set<std::string> kIgnored{"max_slots", "slots_max", "max_cpu", "cpu_max",
                                                "max_count", "count_max", "binding", "ifhn"};
    std::string key = entry.substr(0, entry.find('='));
    std::ranges::replace(key, '-', '_');
    const std::string value = entry.substr(key.size() + 1);
    const int number = listedNumber(value);
    if (kIgnored.contains(key)) return;
    if (kSlots.contains(key)) {
        if (number < 1 || group.names.empty())
            refuseListed(entry, "must follow a name, with a number of at least 1, as in pc01 slots=2");
        group.workers = number;
    } else if (key == "port") {
        if (number < 1 || number > 65535 || group.names.empty())
            refuseListed(entry, "must follow a name, with a number from 1 to 65535, as in pc01 port=2222");
        group.port = number;
    } else if ((key == "user" || key == "username") && !value.empty() && !group.names.empty()) {
        group.user = value;
    } else {
        refuseListed(entry,
                     "is not a known option; a machine's name may be followed by slots=, port= and user=");
    }
    group.hasOptions = true;
}

/// The 4 of MPICH's pc01:4, or 0. An IPv6 address has several colons.
int slotsAfterColon(const std::string& entry) {
    if (std::ranges::count(entry, ':') != 1) return 0;
    const int slots = listedNumber(entry.substr(entry.find(':') + 1));
    return slots >= 1 && slots <= kMaxListedWorkers ? slots : 0;
}

void readHostLine(const std::string& line, std::vector<ListedHost>& hosts) {
    ListedGroup group;
    bool inBinding = false;  // its value may have commas, as in binding=user:0,1
    for (const std::string& entry : entriesOfLine(line)) {
        if (entry.find('=') != std::string::npos) {
            readListedOption(entry, group);
            inBinding = entry.starts_with("binding=");
            continue;
        }
        if (inBinding) continue;
        const int slots = slotsAfterColon(entry);
        if (group.hasOptions || slots > 0) addListedHosts(std::exchange(group, {}), hosts);
        expandRanges(slots > 0 ? entry.substr(0, entry.find(':')) : entry, group.names);
        if (slots == 0) continue;
        group.workers = slots;
        group.hasOptions = true;
    }
    addListedHosts(group, hosts);
}

}  // namespace

std::string ListedHost::label() const {
    return port == 0 ? destination : destination + " port=" + std::to_string(port);
}

std::string ListedHost::workerName(int slot) const {
    return slot == 0 ? name : name + " (" + std::to_string(slot + 1) + ")";
}

void nameApartFrom(ListedHost& host, std::span<const ListedHost> others) {
    const auto isTaken = [&] { return std::ranges::count(others, host.name, &ListedHost::name) > 0; };
    host.name = host.destination.substr(host.destination.rfind('@') + 1, kMaxListedNameBytes);
    if (isTaken()) host.name = host.label().substr(0, kMaxListedNameBytes);
    if (isTaken()) host.name += " #" + std::to_string(others.size() + 1);
}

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
