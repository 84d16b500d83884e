# Tests for one example, lesson or exercise, such as example/two-racks/claims. Each is a row of a test that walks through all of
# them, so they exist only in ctest's configuration Single, which `tests/run --all PATTERN` chooses.
function(rondo_single_test name)
    add_test(NAME ${name} CONFIGURATIONS Single COMMAND ${ARGN})
    set_tests_properties(${name} PROPERTIES TIMEOUT 900 ENVIRONMENT QT_QPA_PLATFORM=offscreen SKIP_RETURN_CODE 77)
endfunction()

# The names in a folder of `resources` that match a glob.
function(rondo_subjects result folder glob)
    file(GLOB names CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR}/resources/${folder} ${PROJECT_SOURCE_DIR}/resources/${folder}/${glob})
    set(${result} ${names} PARENT_SCOPE)
endfunction()

rondo_subjects(examples runs *.json)
list(REMOVE_ITEM examples presets.json)
list(TRANSFORM examples REPLACE "\\.json$" "")
foreach(name ${examples})
    rondo_single_test(example/${name}/runtimes app_tests tst_every_preset preset_learnsTheSameWeightsInEveryWayOfRunningIt:${name}.json)
    if(RONDO_UI)
        rondo_single_test(example/${name}/claims hints_tests tst_example_claims texts_haveClaims:${name} claims_hold:${name})
        rondo_single_test(example/${name}/controls e2e_tests tst_example_controls alternatives_runAndChangeAResult:${name})
        rondo_single_test(example/${name}/legible e2e_tests tst_examples_legible examples:${name})
    endif()
endforeach()

rondo_subjects(lessons lessons [0-9]*.md)
foreach(file ${lessons})
    get_filename_component(name ${file} NAME_WE)
    rondo_single_test(lesson/${name}/claims app_tests tst_lesson_claims everyClaim_holds:${file})
    if(RONDO_UI)
        rondo_single_test(lesson/${name}/played e2e_tests tst_lesson_played lesson_isPlayedToItsEnd:${file})
        rondo_single_test(lesson/${name}/web
            env RONDO_LESSON=${file} ${RONDO_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/web/test_course.py ${PROJECT_BINARY_DIR})
    endif()
endforeach()

rondo_subjects(exercises exercises *)
foreach(name ${exercises})
    rondo_single_test(exercise/${name}
        ${RONDO_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/outside/test_exercises.py ${PROJECT_BINARY_DIR} Exercises.test_${name})
endforeach()
