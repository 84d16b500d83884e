#include "net/browser/voting_page.h"

#include "engine/base/web_page.h"

namespace rondo::net {

Result<VotingPage> readVotingPage(const std::string& folder) {
    const auto page = readWebPage(folder, "index.html");
    if (!page) return page.problems();
    return VotingPage{std::make_shared<const std::string>(page->html),
                      page->policy + "; frame-ancestors 'none'; require-trusted-types-for 'script'"};
}

}  // namespace rondo::net
