#include "engine/lessons/view_kinds.h"

#include <algorithm>

#include "engine/lessons/lesson.h"

namespace rondo {

const std::vector<ViewKind>& viewKinds() {
    static const std::vector<ViewKind> kinds = [] {
        std::vector<ViewKind> all;
        for (const auto family :
             {timelineKinds, chartKinds, networkKinds, clientKinds, modelKinds, memoryKinds, clusterKinds})
            std::ranges::move(family(), std::back_inserter(all));
        const std::vector<std::string_view> panels(std::begin(kPanelNames), std::end(kPanelNames));
        all.push_back({.name = "panel",
                       .maxRuns = 1,
                       .keys = {{.name = "name", .required = true, .words = panels}, {.name = "setting"}}});
        return all;
    }();
    return kinds;
}

const ViewKind* viewKindNamed(std::string_view name) {
    const auto found = std::ranges::find(viewKinds(), name, &ViewKind::name);
    return found == viewKinds().end() ? nullptr : &*found;
}

ViewKey::Type typeOf(const LessonView& view, const LessonView::Option& option) {
    if (const ViewKind* kind = viewKindNamed(view.kind))
        for (const ViewKey& key : kind->keys)
            if (key.name == option.key) return key.type;
    return ViewKey::Type::Word;
}

}  // namespace rondo
