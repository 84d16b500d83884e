# Compiles through ccache, if it is installed, so that checkouts in different folders share their objects.
find_program(CCACHE ccache)
if(CCACHE AND NOT CMAKE_CXX_COMPILER_LAUNCHER)
    # ccache guesses the kind of compiler from its file's name, which tells nothing if that is a script called c++.
    if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
        set(compiler_type CCACHE_COMPILERTYPE=gcc)
    endif()
    # These settings let ccache reuse objects that were compiled with a precompiled header.
    set(CMAKE_CXX_COMPILER_LAUNCHER env CCACHE_SLOPPINESS=pch_defines,time_macros
        CCACHE_BASEDIR=${PROJECT_SOURCE_DIR} CCACHE_NOHASHDIR=1 CCACHE_DEPEND=1 ${compiler_type}
        sh ${CMAKE_CURRENT_LIST_DIR}/without_old_header.sh ${CCACHE})
endif()
if(CCACHE)
    add_compile_options(-fpch-preprocess)  # lets ccache see which precompiled header a source uses
endif()

# Keeps the path of a folder of system headers out of the programs, where __FILE__ would put it. Mapping its absolute path is not
# enough: a precompiled header from ccache has the paths of the checkout that compiled it. Ninja compiles in the build folder, so
# the path can be relative, and is then the same in every checkout.
macro(rondo_hide_include_folder folder)
    set(hidden_folder ${folder})
    if(CMAKE_GENERATOR STREQUAL Ninja)
        file(RELATIVE_PATH hidden_folder ${CMAKE_BINARY_DIR} ${folder})
        list(APPEND CMAKE_CXX_IMPLICIT_INCLUDE_DIRECTORIES ${folder})  # CMake then leaves out the absolute path.
        add_compile_options("SHELL:-isystem '${hidden_folder}'")
    endif()
    add_compile_options(-fmacro-prefix-map=${hidden_folder}=/usr/include)
endmacro()
