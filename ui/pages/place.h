#pragma once

namespace rondo::ui {

/// The pages of the window, in the order of their keys.
enum class Place { Home, Course, Lab, Planner, Cluster, Class, Runs };

/// True for the places that show a run or its machines. They have the run controls and the side panes.
constexpr bool showsRun(Place place) {
    return place == Place::Lab || place == Place::Class;
}

}  // namespace rondo::ui
