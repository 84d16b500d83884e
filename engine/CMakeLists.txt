# Two targets, one direction: everything a viewer needs (settings, events, data, network model, cost formulas) stays
# free of LibTorch, so that the window is painted before 290 shared libraries are loaded; training adds LibTorch.
set(RONDO_FOLDERS_WITH_TORCH training/tensors training/gpu training/ranks training/gradient_inversion training/coordinator comm/gloo
    training/live training/serving_ranks training/serving_run)
file(GLOB_RECURSE RONDO_ENGINE_SOURCES CONFIGURE_DEPENDS *.cpp)
set(RONDO_TRAINING_SOURCES)
foreach(folder ${RONDO_FOLDERS_WITH_TORCH})
    file(GLOB sources CONFIGURE_DEPENDS ${folder}/*.cpp)
    list(APPEND RONDO_TRAINING_SOURCES ${sources})
endforeach()
# These folders read settings and files, and write results. They are part of rondo_engine, but are optimised less.
file(GLOB_RECURSE RONDO_COLD_SOURCES CONFIGURE_DEPENDS spec/*.cpp stored/*.cpp settings/*.cpp lessons/*.cpp results/*.cpp studies/*.cpp
    account/*.cpp diagnosis/*.cpp explanation/*.cpp preview/*.cpp exports/*.cpp
    estimate/memory/*.cpp training/branch/*.cpp training/checkpoint/*.cpp training/messages/*.cpp shared_cluster/report/*.cpp
    outside/exercise/*.cpp)
list(REMOVE_ITEM RONDO_ENGINE_SOURCES ${RONDO_TRAINING_SOURCES} ${RONDO_COLD_SOURCES})

# Gloo must be the one that this LibTorch was built with, so it is looked for beside LibTorch only.
find_path(GLOO_INCLUDE_DIR gloo/context.h PATHS ${TORCH_INSTALL_PREFIX}/include NO_DEFAULT_PATH)
find_library(GLOO_LIBRARY gloo PATHS ${TORCH_INSTALL_PREFIX} PATH_SUFFIXES lib/${CMAKE_LIBRARY_ARCHITECTURE} lib NO_DEFAULT_PATH)
if(RONDO_GLOO AND GLOO_INCLUDE_DIR AND GLOO_LIBRARY)
    list(FILTER RONDO_TRAINING_SOURCES EXCLUDE REGEX "/gloo_absent.cpp$")
    set(RONDO_GLOO_LIBRARIES ${GLOO_LIBRARY})
else()
    message(STATUS "Building without Gloo: `run_on: gloo` will not be available")
    list(FILTER RONDO_TRAINING_SOURCES EXCLUDE REGEX "/(cancellable_wait|gloo_(lane|network|peers|rendezvous)).cpp$")
endif()

find_library(ZIP_LIBRARY zip REQUIRED)  # libzip's own package for CMake needs programs of another Debian package
find_library(UTF8PROC_LIBRARY utf8proc REQUIRED)
find_library(GLPK_LIBRARY glpk REQUIRED)
find_library(SIMDJSON_LIBRARY simdjson REQUIRED)
find_path(DATE_INCLUDE_DIR date/date.h REQUIRED)
find_package(JPEG REQUIRED)
find_package(PNG REQUIRED)
find_library(WEBP_LIBRARY webp REQUIRED)
find_library(WEBP_DEMUX_LIBRARY webpdemux REQUIRED)
add_library(rondo_engine_cold OBJECT ${RONDO_COLD_SOURCES})
add_library(rondo_engine STATIC ${RONDO_ENGINE_SOURCES} $<TARGET_OBJECTS:rondo_engine_cold>)
foreach(target rondo_engine rondo_engine_cold)
    target_include_directories(${target} PUBLIC ${PROJECT_SOURCE_DIR})
    target_link_libraries(${target} PUBLIC Boost::json Boost::context Threads::Threads PRIVATE ZLIB::ZLIB OpenSSL::Crypto
        ${ZIP_LIBRARY} ${UTF8PROC_LIBRARY} ${GLPK_LIBRARY} ${SIMDJSON_LIBRARY} JPEG::JPEG PNG::PNG ${WEBP_DEMUX_LIBRARY} ${WEBP_LIBRARY})
    # Generated data must be the same to the last bit on every machine, also where the compiler could fuse × and +.
    target_compile_options(${target} PRIVATE -ffp-contract=off)
    # With a section for each function, the linker can drop what rondo-cli never calls.
    target_compile_options(${target} PRIVATE -ffunction-sections)
    target_precompile_headers(${target} PRIVATE <boost/json.hpp> <engine/events/event.h>)
endforeach()
target_compile_options(rondo_engine_cold PRIVATE ${RONDO_SMALL_CODE})
# A new version recompiles only this source.
set_source_files_properties(base/version.cpp PROPERTIES COMPILE_DEFINITIONS RONDO_VERSION="${PROJECT_VERSION}" SKIP_PRECOMPILE_HEADERS ON)
# These options let the compiler vectorise the pen's loops. They change no result.
set_source_files_properties(data/generated/digits.cpp PROPERTIES COMPILE_OPTIONS "-fno-math-errno;-fno-trapping-math" SKIP_PRECOMPILE_HEADERS ON)
# stb_image relies on signed integers that wrap around.
set_source_files_properties(data/images/image_bmp_gif.cpp PROPERTIES COMPILE_OPTIONS -fwrapv SKIP_PRECOMPILE_HEADERS ON)
# GCC takes a guarded variable in date.h for uninitialised.
set_source_files_properties(data/cells/local_date.cpp PROPERTIES COMPILE_OPTIONS $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>
    SKIP_PRECOMPILE_HEADERS ON)
# These libraries' headers define macros with common names, which must not reach other sources.
set_source_files_properties(base/platform/tcp_state.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)  # <linux/tcp.h> clashes with glibc
set_source_files_properties(data/images/image_jpeg.cpp data/images/image_png.cpp data/cells/local_date.cpp data/cells/leaf.cpp
    base/text_file.cpp outside/profiler/trace_stream.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

# Headers of LibTorch that nothing else needs.
set_source_files_properties(training/tensors/torch_script.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
add_library(rondo_training STATIC ${RONDO_TRAINING_SOURCES})
target_link_libraries(rondo_training PUBLIC rondo_engine ${TORCH_LIBRARIES} PRIVATE ${RONDO_GLOO_LIBRARIES} ${CMAKE_DL_LIBS})
target_include_directories(rondo_training SYSTEM PUBLIC ${TORCH_INCLUDE_DIRS})
# Its tests use Qt, which wants -fPIC, and a precompiled header serves only sources with the same option.
set_target_properties(rondo_training PROPERTIES POSITION_INDEPENDENT_CODE ON UNITY_BUILD_BATCH_SIZE 26)
target_compile_options(rondo_training PRIVATE -fno-semantic-interposition)
# Its rounding must be that of LibTorch's own operations.
set_source_files_properties(training/tensors/fused_updates.cpp PROPERTIES COMPILE_OPTIONS "-ffp-contract=off;-fno-trapping-math;-fno-math-errno"
    SKIP_PRECOMPILE_HEADERS ON)
target_precompile_headers(rondo_training PRIVATE <engine/training/tensors/torch.h> <boost/json.hpp> <engine/events/event.h>)
