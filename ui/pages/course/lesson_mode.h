#pragma once

namespace rondo::ui {

/// What the page of a lesson is shown for.
enum class LessonMode {
    Studying,
    Editing,     ///< with the strip of pages, and with fields for the title and the text
    Presenting,  ///< with narration
    Printing     ///< as it is presented, without anything to operate
};

}  // namespace rondo::ui
