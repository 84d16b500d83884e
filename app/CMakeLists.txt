# One block a program or library: all sources of its folder. rondo-cli needs no LibTorch, so it answers at once. For commands
# that train, rondo-trainer takes its place; for benchmarks rondo-bench, which app/run doesn't build. These three share
# main.cpp, and carry out different commands.
set(CMAKE_INSTALL_RPATH $ORIGIN/../lib/rondo)
file(GLOB sources CONFIGURE_DEPENDS ssh/*.cpp)
add_library(rondo_ssh STATIC ${sources})
target_link_libraries(rondo_ssh PUBLIC rondo_engine rondo_net)
target_compile_options(rondo_ssh PRIVATE ${RONDO_SMALL_CODE})

file(GLOB sources CONFIGURE_DEPENDS command_line/*.cpp)
add_library(rondo_command_line STATIC ${sources})
target_link_libraries(rondo_command_line PUBLIC rondo_engine rondo_net rondo_ssh CLI11::CLI11)
target_compile_options(rondo_command_line PRIVATE ${RONDO_SMALL_CODE})

file(GLOB sources CONFIGURE_DEPENDS cli/*.cpp)
add_executable(rondo-cli main.cpp ${sources})
target_link_libraries(rondo-cli PRIVATE rondo_command_line)
target_compile_options(rondo-cli PRIVATE ${RONDO_SMALL_CODE})
if(RONDO_GOLD)
    target_link_options(rondo-cli PRIVATE LINKER:--gc-sections,--icf=safe)  # it is half of the wheel's size
endif()
add_dependencies(rondo-cli rondo-trainer)

file(GLOB sources CONFIGURE_DEPENDS room/*.cpp)
add_library(rondo_room STATIC ${sources})
target_link_libraries(rondo_room PUBLIC rondo_training rondo_net)

find_library(ONNX_LIBRARY onnx_proto REQUIRED)  # LibTorch loads it as well
file(GLOB sources CONFIGURE_DEPENDS trainer/*.cpp)
add_library(rondo_trainer OBJECT ${sources})  # apart from main, so that tests can fork trainers from a process of their own
target_link_libraries(rondo_trainer PUBLIC rondo_command_line rondo_room ${ONNX_LIBRARY} protobuf::libprotobuf)
target_compile_definitions(rondo_trainer PRIVATE ONNX_NAMESPACE=onnx ONNX_ML=1)  # as Debian's libonnx was compiled
target_compile_options(rondo_trainer PRIVATE ${RONDO_COLD_CODE})
set_source_files_properties(trainer/onnx_file.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
add_executable(rondo-trainer main.cpp)
target_link_libraries(rondo-trainer PRIVATE rondo_trainer)

file(GLOB sources CONFIGURE_DEPENDS bench/*.cpp)
add_executable(rondo-bench main.cpp ${sources})
target_link_libraries(rondo-bench PRIVATE rondo_command_line rondo_room)

if(RONDO_UI)
    file(GLOB sources CONFIGURE_DEPENDS desktop/*.cpp)
    add_executable(rondo ${sources} command_line/manual_page.cpp command_line/completion.cpp)
    target_link_libraries(rondo PRIVATE rondo_ui CLI11::CLI11)
    target_compile_options(rondo PRIVATE ${RONDO_COLD_CODE})
endif()
set_property(TARGET rondo-trainer rondo-bench APPEND PROPERTY INSTALL_RPATH $ORIGIN/../../lib/rondo)  # from libexec/rondo
rondo_use_stand_ins(rondo-trainer stand_ins)
rondo_use_stand_ins(rondo-bench stand_ins)
