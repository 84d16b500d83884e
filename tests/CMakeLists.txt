# rondo_tests(<folder> LIBRARIES … [HEADERS …] [HEADERS_OF <target>] [SOURCES …]): the tst_*.cpp of a folder and its
# subfolders are one program, <folder>_tests, which ctest starts once for each of them: `engine_tests tst_dataset`. HEADERS are compiled once
# for all of them; HEADERS_OF shares another target's.
set(RONDO_TEST_DEFINITIONS QT_NO_KEYWORDS)
set(CMAKE_INSTALL_RPATH ${RONDO_RUNTIME_FOLDER})
# Absolute paths in a command keep ccache from reusing its result in another checkout. Qt Test adds two for QFINDTESTDATA.
get_target_property(definitions Qt6::Test INTERFACE_COMPILE_DEFINITIONS)
list(FILTER definitions EXCLUDE REGEX QT_TESTCASE_)
set_property(TARGET Qt6::Test PROPERTY INTERFACE_COMPILE_DEFINITIONS ${definitions})
add_library(test_places STATIC support/places.cpp)
target_include_directories(test_places PUBLIC ${PROJECT_SOURCE_DIR})
target_compile_definitions(test_places PRIVATE RONDO_SOURCE_FOLDER="${PROJECT_SOURCE_DIR}" RONDO_BUILD_FOLDER="${PROJECT_BINARY_DIR}")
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

# The time limit only ends a test that hangs, so it allows for `tests/run --all` on a busy machine.
function(rondo_test name program)
    add_test(NAME ${name} COMMAND ${program} ${ARGN})
    set_tests_properties(${name} PROPERTIES TIMEOUT 900 ENVIRONMENT
        "QT_QPA_PLATFORM=offscreen;TSAN_OPTIONS=suppressions=${CMAKE_CURRENT_SOURCE_DIR}/support/tsan.supp")
endfunction()

# rondo_scripts(<folder> <name>… [ARGUMENTS …]): tests in Python, which take the build folder as their first argument.
set(RONDO_PYTHON /usr/bin/python3 -B)
function(rondo_scripts folder)
    cmake_parse_arguments(ARG "" "" "ARGUMENTS" ${ARGN})
    foreach(name ${ARG_UNPARSED_ARGUMENTS})
        rondo_test(${folder}/${name} ${RONDO_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/${folder}/${name}.py ${PROJECT_BINARY_DIR} ${ARG_ARGUMENTS})
    endforeach()
endfunction()

function(rondo_tests folder)
    cmake_parse_arguments(ARG "" "HEADERS_OF" "LIBRARIES;HEADERS;SOURCES" ${ARGN})
    set(program ${folder}_tests)
    file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/${folder}/tst_*.cpp)
    set(moc ${RONDO_MOC_FOLDER}/${folder})
    file(MAKE_DIRECTORY ${moc})
    add_executable(${program} ${sources} support/test_main.cpp ${ARG_SOURCES})
    add_dependencies(${program} conformance_moc)
    target_link_libraries(${program} PRIVATE ${ARG_LIBRARIES} test_places Qt6::Test)
    target_include_directories(${program} PRIVATE ${moc})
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
        rondo_test(${folder}/${name} ${program} ${name})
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
if(CMAKE_CXX_COMPILER_ID STREQUAL GNU AND CMAKE_SYSTEM_PROCESSOR STREQUAL x86_64)
    foreach(folder tensors net room)
        # -O2 implies these, and GCC ignores a precompiled header that differs in them.
        target_compile_options(${folder}_tests PRIVATE "$<$<CONFIG:Release>:-munroll-only-small-loops;-mvzeroupper>")
    endforeach()
endif()
foreach(folder tensors training room app)
    rondo_use_stand_ins(${folder}_tests ../app/stand_ins)
endforeach()
foreach(preload shifted_clock stuck_thread warm_trainer)
    add_library(${preload} MODULE support/${preload}.cpp)
    target_link_libraries(${preload} PRIVATE ${CMAKE_DL_LIBS})
endforeach()
add_dependencies(app_tests rondo-cli rondo-bench shifted_clock)
# The GPU trainer with a stand-in for the GPU.
add_executable(stand_in_trainer support/stand_in_device.cpp ../app/gpu_trainer/main.cpp)
target_link_libraries(stand_in_trainer PRIVATE rondo_trainer)
target_compile_options(stand_in_trainer PRIVATE ${RONDO_TEST_OPTIONS})
rondo_use_stand_ins(stand_in_trainer ../app/stand_ins)
if(RONDO_UI)
    rondo_tests(ui LIBRARIES rondo_ui HEADERS_OF rondo_ui)
    rondo_tests(e2e LIBRARIES rondo_ui HEADERS_OF rondo_ui)
    rondo_tests(hints LIBRARIES rondo_ui $<LINK_ONLY:rondo_training> HEADERS_OF rondo_ui)
    rondo_use_stand_ins(hints_tests ../app/stand_ins)
    add_dependencies(e2e_tests rondo rondo-cli)
    add_dependencies(hints_tests rondo-cli)
    file(GLOB sources CONFIGURE_DEPENDS journeys/probe/*.cpp)
    add_library(window_probe MODULE ${sources})
    find_library(XCB_LIBRARY xcb REQUIRED)
    target_include_directories(window_probe PRIVATE ${PROJECT_SOURCE_DIR})
    target_link_libraries(window_probe PRIVATE Qt6::Widgets Qt6::Test ${XCB_LIBRARY})
    foreach(journey GettingStarted FeaturedExamples)
        rondo_test(journeys/${journey} ${RONDO_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/journeys/test_first_minutes.py ${PROJECT_BINARY_DIR} ${journey})
    endforeach()
    foreach(journey OwnRun Pipelines Convergence PhoneRehearsal)
        rondo_test(journeys/${journey} ${RONDO_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/journeys/test_walkthroughs.py ${PROJECT_BINARY_DIR} ${journey})
    endforeach()
    rondo_scripts(journeys test_lecture test_own_demo test_study test_client_tables test_own_model test_classroom test_this_pc test_sites test_map
        test_dialogs test_browser test_own_schedule test_prices test_every_control test_kept_models test_private_class)
    rondo_scripts(scripts test_archive ARGUMENTS --verbose)
    rondo_scripts(web test_run_page test_own_lesson test_edited_lesson test_course test_slides ARGUMENTS --verbose)
    # Measures, judges nothing: built by name, run by hand.
    foreach(bench bench_studies bench_timeline bench_window)
        add_executable(${bench} EXCLUDE_FROM_ALL bench/${bench}.cpp)
        target_link_libraries(${bench} PRIVATE rondo_ui test_places)
    endforeach()
    target_link_libraries(bench_studies PRIVATE Qt6::Test)
    add_dependencies(bench_studies rondo-cli)
    add_dependencies(bench_window rondo-cli)
endif()
foreach(script ccache ci_run prepare quick run_scripts style)
    rondo_test(scripts/test_${script} ${RONDO_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/scripts/test_${script}.py --verbose)
endforeach()
rondo_scripts(journeys test_remote_workers ARGUMENTS --verbose)
rondo_scripts(gpu test_training test_routing ARGUMENTS --verbose)
rondo_scripts(app test_plan_memory ARGUMENTS --verbose)
rondo_scripts(outside test_launch test_script_mistakes test_script_fidelity test_grading test_exercises test_traces test_trace_causes
    test_mpi test_homework test_watch test_watch_records test_shared_budget test_client_data test_folder_layouts test_private_data
    test_link_verdicts test_private_samples test_private_cells test_encrypted_class test_stated_epsilon test_grading_sandbox test_models test_running_statistics
    test_site_rounds test_local_steps test_studies test_table_choices test_honest_scores test_data_as_saved test_leaving test_lasting_numbers
    test_image_inputs test_regression test_gloo_check test_worker_threads test_stuck_workers test_stored_files test_good_models
    test_best_model test_hold_out test_durable_studies ARGUMENTS --verbose)
rondo_scripts(web test_page test_phone_page test_phone_rounds ARGUMENTS --verbose)
# One short trial, which checks the counts but not the speed.
rondo_scripts(web voters ARGUMENTS --trials 1 --seconds 0.5)
rondo_scripts(web phones ARGUMENTS --rounds 3)

# Sets properties of the tests whose names match. Without the window, some tests do not exist.
function(rondo_test_properties pattern)
    get_directory_property(names TESTS)
    list(FILTER names INCLUDE REGEX "^(${pattern})$")
    set_tests_properties(${names} PROPERTIES ${ARGN})
endfunction()
rondo_test_properties("web/.*" SKIP_RETURN_CODE 77)
# These walk through all examples, lessons, exercises or commands, so they start first.
rondo_test_properties(".*/(tst_example.*|tst_demo_lessons|tst_lesson_(played|claims)|tst_manual|test_course|test_exercises|test_trace_causes|test_every_control|FeaturedExamples)"
    TIMEOUT 3600 COST 100)
# These start many processes, or wait for the product's own timeouts.
rondo_test_properties("room/tst_stalled_links|app/tst_bench|outside/test_(watch|stuck_workers)" COST 200)
# These keep two cores busy, so fewer tests run beside them.
rondo_test_properties("journeys/(OwnRun|Convergence|test_(lecture|own_demo|browser))|app/tst_(explain|bench|manual)|gpu/test_routing"
    PROCESSORS 2 COST 300)
include(single_subjects.cmake)
add_subdirectory(fuzz)
