#pragma once

#include "ui/run/settings/settings_document.h"
#include "ui/run/sources/run_controller.h"
#include "ui/run/store/focus.h"

namespace rondo::ui {

/// What an edit on the picture reads and changes.
struct EditContext {
    const RunStore& store;
    Focus& focus;
    RunController& controller;
    SettingsDocument& document;

    /// True if this window's own run is in progress, so that faults can be injected into it.
    bool isLive() const { return controller.source() == RunController::Source::Live && controller.busy(); }
    /// True if the worker or server at a place in the picture is in the run now. Clients always are.
    bool isPresent(int place) const {
        return clientsOf(store.spec()) || store.places().rankAt(place, store.duration()).value != kNone;
    }
};

}  // namespace rondo::ui
