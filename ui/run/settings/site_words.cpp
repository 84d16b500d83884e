#include "ui/run/settings/site_words.h"

#include <algorithm>

#include "ui/kit/number_text.h"
#include "ui/tr.h"

namespace rondo::ui {

QStringList siteWordings(std::span<const SiteSpec> sites) {
    const auto [slowest, fastest] = std::ranges::minmax_element(sites, {}, &SiteSpec::gbitPerS);
    const QString count = countedText(std::ssize(sites), tr("1 site"), tr("%1 sites"));
    const QString lowest = gigabitsText(slowest->gbitPerS);
    if (sites.size() == 1) return {tr("%1, %2 uplink").arg(count, lowest), count};
    if (slowest->gbitPerS == fastest->gbitPerS) return {tr("%1, %2 uplinks").arg(count, lowest), count};
    return {tr("%1, uplinks of %2 to %3").arg(count, lowest, gigabitsText(fastest->gbitPerS)),
            tr("%1, uplinks from %2").arg(count, lowest), count};
}

}  // namespace rondo::ui
