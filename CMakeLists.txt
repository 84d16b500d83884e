cmake_minimum_required(VERSION 4.4)
project(rondo VERSION 0.10.0 LANGUAGES CXX DESCRIPTION "A desktop lab for distributed machine learning")

option(RONDO_UI "Build the desktop (needs Qt Widgets and QCustomPlot)" ON)
option(RONDO_TESTS "Build the tests" ON)
option(RONDO_GLOO "Support `run_on: gloo` if LibTorch comes with Gloo's headers and library" ON)
set(RONDO_SANITIZE "" CACHE STRING "Sanitizers, as -fsanitize= takes them: address,undefined or thread")

if(CMAKE_CXX_COMPILER_ID STREQUAL GNU AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 16)
    message(FATAL_ERROR "Rondo needs GCC 16 or newer, but ${CMAKE_CXX_COMPILER} is GCC ${CMAKE_CXX_COMPILER_VERSION}. "
        "Delete ${PROJECT_BINARY_DIR}, and run app/prepare.")
endif()
if(NOT CMAKE_LIBRARY_ARCHITECTURE)
    # CMake does not find Debian's folder of libraries if the compiler's path has a space, as build/toolchain may.
    execute_process(COMMAND ${CMAKE_CXX_COMPILER} -print-multiarch OUTPUT_VARIABLE CMAKE_LIBRARY_ARCHITECTURE
        OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
endif()
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)  # There are none, and the scan would preprocess every source a second time.
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
if(NOT CMAKE_BUILD_TYPE)
    set(CMAKE_BUILD_TYPE Release CACHE STRING "" FORCE)
endif()
include(app/setup/ccache.cmake)
add_compile_options(-Wall -Wextra -Wpedantic -Wno-missing-field-initializers)
# Each test links the engine, most LibTorch as well: binutils' other linker takes a seventh of the time.
include(CheckLinkerFlag)
check_linker_flag(CXX -fuse-ld=gold RONDO_GOLD)
if(RONDO_GOLD)
    add_link_options(-fuse-ld=gold)
endif()
if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
    # Loops over weights are vectorised as at -O3; the rest of -O3 costs a sixth of the build and shows nowhere.
    string(REPLACE "-O3" "-O2 -fvect-cost-model=dynamic" CMAKE_CXX_FLAGS_RELEASE "${CMAKE_CXX_FLAGS_RELEASE}")
    # GCC spends a tenth of its time on garbage collection unless its heap may grow. The value is in kilobytes.
    add_compile_options(--param=ggc-min-heapsize=700000)
endif()
# For code outside the inner loops of training and simulation: -O1 compiles a third faster than -O2.
# At -O1, GCC takes guarded uses of std::optional for uninitialised; the dev preset keeps -O2 and that warning.
set(RONDO_COLD_CODE $<$<CONFIG:Release>:-O1> $<$<AND:$<CONFIG:Release>,$<CXX_COMPILER_ID:GNU>>:-Wno-maybe-uninitialized>)
# The part of that code that is in rondo-cli, and so in the wheel. -Os makes it a third smaller.
set(RONDO_SMALL_CODE ${RONDO_COLD_CODE} $<$<CONFIG:Release>:-Os>)
if(CMAKE_UNITY_BUILD)
    # Every unit instantiates and compiles the same common templates again, so few large units build fastest. Their size is limited
    # by the memory that app/prepare allows for one compiler.
    set(CMAKE_UNITY_BUILD_BATCH_SIZE 40)
    # GCC cannot tell which source an unnamed type belongs to when several are compiled as one.
    add_compile_options(-Wno-subobject-linkage)
endif()
if(CMAKE_SYSTEM_PROCESSOR MATCHES "^(aarch64|arm64)$")
    # Workers must compute the same bits as on x86-64, where char is signed and the compiler fuses no × and + by itself.
    add_compile_options(-fsigned-char -ffp-contract=off -Wno-psabi)
endif()
if(RONDO_SANITIZE)
    add_compile_options(-fsanitize=${RONDO_SANITIZE} -fno-omit-frame-pointer -fno-sanitize-recover=all)
    add_compile_definitions(_GLIBCXX_ASSERTIONS)  # checks the indices of containers and spans, and access to optionals
    add_link_options(-fsanitize=${RONDO_SANITIZE})
endif()

# Programs find libraries outside the system's folders by their RPATH, also once installed. Linking with the final RPATH avoids
# the empty entries that CMake otherwise reserves for it, which the loader would read as the current folder.
set(CMAKE_INSTALL_RPATH_USE_LINK_PATH ON)
set(CMAKE_BUILD_WITH_INSTALL_RPATH ON)
include(app/setup/runtime.cmake)

find_package(Threads REQUIRED)
# Unless the system has a recent Boost, app/prepare unpacks one into build/deps. Linking that one statically keeps the programs
# independent of the folder.
set(RONDO_UNPACKED_BOOST ${PROJECT_SOURCE_DIR}/build/deps/boost/usr)
find_package(Boost 1.81 CONFIG REQUIRED PATHS ${RONDO_UNPACKED_BOOST})
cmake_path(IS_PREFIX RONDO_UNPACKED_BOOST ${Boost_DIR} RONDO_BOOST_IS_UNPACKED)
if(RONDO_BOOST_IS_UNPACKED)
    set(Boost_USE_STATIC_LIBS ON)
    rondo_hide_include_folder(${RONDO_UNPACKED_BOOST}/include)  # Boost's errors contain __FILE__.
endif()
find_package(Boost 1.81 CONFIG REQUIRED COMPONENTS context json)
find_package(ZLIB REQUIRED)
find_package(OpenSSL REQUIRED)
find_package(CLI11 REQUIRED)
find_package(Torch REQUIRED)
if(RONDO_UI)
    find_package(Qt6 6.4 REQUIRED COMPONENTS Core Gui Widgets Svg PrintSupport)
    find_package(QCustomPlotQt6 REQUIRED)
endif()

# moc by itself: CMake's AUTOMOC reads every included header for it, and compiles all it makes once more.
function(rondo_moc source result)
    add_custom_command(OUTPUT ${result} DEPENDS ${source} VERBATIM COMMAND Qt6::moc --no-notes ${source} -o ${result})
endfunction()

# Loading the OpenCV and FFmpeg that Debian 12's LibTorch links takes a third of a program's start. The programs of the build find
# empty stand-ins first, as those of the archives do. `folder` leads from the program to them.
find_program(RONDO_PYTHON3 python3 PATHS /usr/bin NO_DEFAULT_PATH)
if(RONDO_PYTHON3 AND TORCH_INSTALL_PREFIX STREQUAL /usr AND NOT CMAKE_CROSSCOMPILING)
    get_target_property(torch_cpu torch_cpu LOCATION)
    set(stamp ${PROJECT_BINARY_DIR}/app/stand_ins/written)
    add_custom_command(OUTPUT ${stamp} DEPENDS ${torch_cpu} app/setup/stand_ins.py app/setup/bundle.py VERBATIM
        COMMAND ${RONDO_PYTHON3} -B ${PROJECT_SOURCE_DIR}/app/setup/stand_ins.py ${torch_cpu} ${PROJECT_BINARY_DIR}/app/stand_ins
        COMMAND ${CMAKE_COMMAND} -E touch ${stamp})
    add_custom_target(stand_ins DEPENDS ${stamp})
endif()
function(rondo_use_stand_ins program folder)
    if(TARGET stand_ins)
        add_dependencies(${program} stand_ins)
        set_property(TARGET ${program} APPEND PROPERTY INSTALL_RPATH $ORIGIN/${folder})
        target_link_options(${program} PRIVATE LINKER:--disable-new-dtags)  # DT_RUNPATH would not reach LibTorch's own libraries
    endif()
endfunction()

add_subdirectory(engine)
add_subdirectory(net)
if(RONDO_UI)
    add_subdirectory(ui)
endif()
add_subdirectory(app)
include(app/install.cmake)
if(RONDO_TESTS)
    enable_testing()
    find_package(Qt6 6.4 REQUIRED COMPONENTS Core Test)
    add_subdirectory(tests)
endif()

include(app/setup/unity_units.cmake)
rondo_write_unity_units(${PROJECT_SOURCE_DIR})
