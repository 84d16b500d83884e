file(GLOB_RECURSE headers CONFIGURE_DEPENDS *.h)
file(GLOB_RECURSE RONDO_UI_SOURCES CONFIGURE_DEPENDS *.cpp)
# What moc makes of a header is compiled beside the source of the same name, which includes the same headers.
foreach(header ${headers})
    file(RELATIVE_PATH name ${CMAKE_CURRENT_SOURCE_DIR} ${header})
    cmake_path(REPLACE_EXTENSION name moc.cpp)
    set(result ${CMAKE_CURRENT_BINARY_DIR}/moc/${name})
    cmake_path(GET result PARENT_PATH folder)
    file(MAKE_DIRECTORY ${folder})
    rondo_moc(${header} ${result})
    cmake_path(REPLACE_EXTENSION header cpp OUTPUT_VARIABLE source)
    list(FIND RONDO_UI_SOURCES ${source} place)
    math(EXPR place "${place} + 1")  # of a header without a source: at the front
    list(INSERT RONDO_UI_SOURCES ${place} ${result})
endforeach()

add_library(rondo_ui STATIC ${RONDO_UI_SOURCES} ${PROJECT_SOURCE_DIR}/resources/rondo.qrc)
set_target_properties(rondo_ui PROPERTIES AUTORCC ON UNITY_BUILD_BATCH_SIZE 80)
# A frame's time goes to Qt's painter, not to this code.
target_compile_options(rondo_ui PRIVATE ${RONDO_COLD_CODE})
find_library(QRENCODE_LIBRARY qrencode REQUIRED)
find_library(GIF_LIBRARY gif REQUIRED)
find_library(POPPLER_LIBRARY poppler-qt6 REQUIRED)
target_link_libraries(rondo_ui PUBLIC rondo_engine Qt6::Widgets Qt6::Svg QCustomPlotQt6::QCustomPlotQt6
    PRIVATE ${GIF_LIBRARY} ${POPPLER_LIBRARY} ${QRENCODE_LIBRARY})
# LibTorch and Qt's lower-case macros can't share a file; nothing here includes Torch, and no file relies on the macros.
target_compile_definitions(rondo_ui PUBLIC QT_NO_KEYWORDS)
# What nearly every source includes, and no more: templates of unused headers would be instantiated in each.
target_precompile_headers(rondo_ui PRIVATE <QAction> <QComboBox> <QLabel> <QMenu> <QPainter> <QToolButton>
    <ui/run/store/run_store.h>)
