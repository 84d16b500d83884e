# Compiles through ccache, if it is installed, so that checkouts in different folders share their objects.
find_program(CCACHE ccache)
if(CCACHE AND NOT CMAKE_CXX_COMPILER_LAUNCHER)
    # These settings let ccache reuse objects that were compiled with a precompiled header.
    set(CMAKE_CXX_COMPILER_LAUNCHER env CCACHE_SLOPPINESS=pch_defines,time_macros
        CCACHE_BASEDIR=${PROJECT_SOURCE_DIR} CCACHE_NOHASHDIR=1 CCACHE_DEPEND=1
        sh ${CMAKE_CURRENT_LIST_DIR}/without_old_header.sh ${CCACHE})
endif()
if(CCACHE)
    add_compile_options(-fpch-preprocess)  # lets ccache see which precompiled header a source uses
endif()
