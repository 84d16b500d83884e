# rondo_tests(<folder> LIBRARIES … [HEADERS …] [HEADERS_OF <target>] [SOURCES …]): the tst_*.cpp of a folder and its
# subfolders are one program, <folder>_tests, which ctest starts once for each of them: `engine_tests tst_dataset`. HEADERS are compiled once
# for all of them; HEADERS_OF shares another target's. QUARTERED: tests that ctest runs in four parts side by side,
# `tst_x 1/4` to `tst_x 4/4`.
set(RONDO_TEST_DEFINITIONS QT_NO_KEYWORDS)
# A header, not a definition for all: only who includes it is compiled anew in another folder.
file(CONFIGURE OUTPUT places.h CONTENT
"#pragma once
#define RONDO_ROOT \"${PROJECT_SOURCE_DIR}\"
#define RONDO_BINARIES \"${PROJECT_BINARY_DIR}/app\"
")
# Tests run briefly, the libraries they call stay as fast as ever.
set(RONDO_TEST_OPTIONS -Og)

set(RONDO_MOC_FOLDER ${CMAKE_CURRENT_BINARY_DIR}/moc)
file(MAKE_DIRECTORY ${RONDO_MOC_FOLDER})
# The conformance suite of networks between ranks: classes in headers, of which each program that runs it compiles the
# moc output.
set(RONDO_CONFORMANCE)
foreach(header messages collectives communicator_conformance)
    rondo_moc(${CMAKE_CURRENT_SOURCE_DIR}/support/conformance/${header}.h ${RONDO_MOC_FOLDER}/moc_${header}.cpp)
    list(APPEND RONDO_CONFORMANCE ${RONDO_MOC_FOLDER}/moc_${header}.cpp)
endforeach()
add_custom_target(conformance_moc DEPENDS ${RONDO_CONFORMANCE})

function(rondo_test name program)
    add_test(NAME ${name} COMMAND ${program} ${ARGN})
    set_tests_properties(${name} PROPERTIES TIMEOUT 300 ENVIRONMENT
        "QT_QPA_PLATFORM=offscreen;TSAN_OPTIONS=suppressions=${CMAKE_CURRENT_SOURCE_DIR}/support/tsan.supp")
endfunction()

function(rondo_tests folder)
    cmake_parse_arguments(ARG "" "HEADERS_OF" "LIBRARIES;HEADERS;SOURCES;QUARTERED" ${ARGN})
    set(program ${folder}_tests)
    file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/${folder}/tst_*.cpp)
    set(moc ${RONDO_MOC_FOLDER}/${folder})
    file(MAKE_DIRECTORY ${moc})
    add_executable(${program} ${sources} support/test_main.cpp ${ARG_SOURCES})
    add_dependencies(${program} conformance_moc)
    target_link_libraries(${program} PRIVATE ${ARG_LIBRARIES} Qt6::Test)
    target_include_directories(${program} PRIVATE ${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR} ${moc})
    target_compile_definitions(${program} PRIVATE ${RONDO_TEST_DEFINITIONS})
    target_compile_options(${program} PRIVATE ${RONDO_TEST_OPTIONS})
    set_target_properties(${program} PROPERTIES UNITY_BUILD ON UNITY_BUILD_BATCH_SIZE 20)
    if(ARG_HEADERS)
        target_precompile_headers(${program} PRIVATE ${ARG_HEADERS})
    else()
        target_precompile_headers(${program} REUSE_FROM ${ARG_HEADERS_OF})
    endif()
    foreach(source ${sources})
        get_filename_component(name ${source} NAME_WE)
        rondo_moc(${source} ${moc}/${name}.moc)
        target_sources(${program} PRIVATE ${moc}/${name}.moc)
        if(name IN_LIST ARG_QUARTERED)
            foreach(part 1 2 3 4)
                rondo_test(${folder}/${name}_${part} ${program} ${name} ${part}/4)
                set_tests_properties(${folder}/${name}_${part} PROPERTIES TIMEOUT 3600 COST 100)  # begins first
            endforeach()
        else()
            rondo_test(${folder}/${name} ${program} ${name})
        endif()
    endforeach()
endfunction()

rondo_tests(engine LIBRARIES rondo_engine ZLIB::ZLIB HEADERS <QTest> <boost/json.hpp> <engine/events/event.h>
    SOURCES ${RONDO_CONFORMANCE})
rondo_tests(tensors LIBRARIES rondo_training HEADERS_OF rondo_training)
# Whole runs need LibTorch when they are linked, not when they are compiled: its headers take four seconds a file.
rondo_tests(training LIBRARIES rondo_engine $<LINK_ONLY:rondo_training> HEADERS_OF engine_tests SOURCES ${RONDO_CONFORMANCE})
rondo_tests(net LIBRARIES rondo_net HEADERS_OF rondo_net SOURCES ${RONDO_CONFORMANCE})
rondo_tests(room LIBRARIES rondo_net $<LINK_ONLY:rondo_room> HEADERS_OF rondo_net)
# Its tests start trainers by the dozen: they are forked from the test, which has their commands and LibTorch.
rondo_tests(app LIBRARIES rondo_engine $<LINK_ONLY:rondo_room> ZLIB::ZLIB HEADERS_OF engine_tests SOURCES
    support/programs/forked_trainer.cpp $<TARGET_OBJECTS:rondo_trainer>)
target_link_libraries(app_tests PRIVATE $<LINK_ONLY:rondo_command_line> ${ONNX_LIBRARY} $<LINK_ONLY:protobuf::libprotobuf>)
foreach(folder tensors training room app)
    rondo_use_stand_ins(${folder}_tests ../app/stand_ins)
endforeach()
add_library(shifted_clock MODULE support/shifted_clock.cpp)
target_link_libraries(shifted_clock PRIVATE ${CMAKE_DL_LIBS})
target_compile_definitions(app_tests PRIVATE RONDO_SHIFTED_CLOCK="$<TARGET_FILE:shifted_clock>")
add_dependencies(app_tests rondo-cli rondo-bench shifted_clock)
if(RONDO_UI)
    rondo_tests(ui LIBRARIES rondo_ui HEADERS_OF rondo_ui)
    rondo_tests(e2e LIBRARIES rondo_ui HEADERS_OF rondo_ui QUARTERED tst_examples_legible tst_example_controls tst_lesson_played)
    rondo_tests(hints LIBRARIES rondo_ui $<LINK_ONLY:rondo_training> HEADERS_OF rondo_ui QUARTERED tst_hints)
    rondo_use_stand_ins(hints_tests ../app/stand_ins)
    set_tests_properties(app/tst_manual e2e/tst_one_verdict PROPERTIES TIMEOUT 600 COST 100)
    # In .ci/nightly, each makes all runs of all lessons, or dozens of whole runs in the window.
    set_tests_properties(app/tst_lesson_claims e2e/tst_example_page PROPERTIES TIMEOUT 3600 COST 100)
    add_dependencies(e2e_tests rondo rondo-cli)
    # Measures, judges nothing: built by name, run by hand.
    foreach(bench bench_timeline bench_window)
        add_executable(${bench} EXCLUDE_FROM_ALL bench/${bench}.cpp)
        target_link_libraries(${bench} PRIVATE rondo_ui)
        target_include_directories(${bench} PRIVATE ${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR})
    endforeach()
    add_dependencies(bench_window rondo-cli)
endif()
foreach(script prepare quick style)
    rondo_test(scripts/test_${script} /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/scripts/test_${script}.py --verbose)
endforeach()
if(RONDO_UI)
    rondo_test(scripts/test_archive /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/scripts/test_archive.py ${PROJECT_BINARY_DIR} --verbose)
endif()
rondo_test(app/test_plan_memory /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/app/test_plan_memory.py ${PROJECT_BINARY_DIR} --verbose)
foreach(script launch script_mistakes script_fidelity grading exercises traces trace_causes mpi homework watch watch_records)
    rondo_test(outside/test_${script} /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/outside/test_${script}.py ${PROJECT_BINARY_DIR} --verbose)
endforeach()
set_tests_properties(app/tst_bench outside/test_watch outside/test_exercises PROPERTIES TIMEOUT 600 COST 100)
# In .ci/nightly, these have many times as many cases.
set_tests_properties(outside/test_trace_causes outside/test_watch_records app/tst_quantize_command PROPERTIES TIMEOUT 3600)
set(RONDO_WEB_TESTS ${CMAKE_CURRENT_SOURCE_DIR}/web)
rondo_test(web/test_page /usr/bin/python3 -B ${RONDO_WEB_TESTS}/test_page.py ${PROJECT_BINARY_DIR} --verbose)
# One short trial, which checks the counts but not the speed.
rondo_test(web/voters /usr/bin/python3 -B ${RONDO_WEB_TESTS}/voters.py ${PROJECT_BINARY_DIR} --trials 1 --seconds 0.5)
rondo_test(web/phones /usr/bin/python3 -B ${RONDO_WEB_TESTS}/phones.py ${PROJECT_BINARY_DIR} --rounds 3)
foreach(script phone_page phone_rounds)
    rondo_test(web/test_${script} /usr/bin/python3 -B ${RONDO_WEB_TESTS}/test_${script}.py ${PROJECT_BINARY_DIR} --verbose)
endforeach()
set_tests_properties(web/test_page web/voters web/phones web/test_phone_page web/test_phone_rounds PROPERTIES SKIP_RETURN_CODE 77)
if(RONDO_UI)
    foreach(script run_page own_lesson course)
        rondo_test(web/test_${script} /usr/bin/python3 -B ${RONDO_WEB_TESTS}/test_${script}.py ${PROJECT_BINARY_DIR} --verbose)
        set_tests_properties(web/test_${script} PROPERTIES SKIP_RETURN_CODE 77)
    endforeach()
    set_tests_properties(web/test_course PROPERTIES TIMEOUT 3600 COST 100)  # .ci/nightly exports and plays all lessons
endif()

set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS slow.txt)
file(STRINGS slow.txt slow_tests REGEX "^[^#]")
foreach(name ${slow_tests})
    if(RONDO_UI OR TEST ${name})  # without the window, some of them do not exist
        set_tests_properties(${name} PROPERTIES LABELS slow)
    endif()
endforeach()
add_subdirectory(fuzz)
