# What `cmake --install` puts where, in two parts: `worker` trains and needs no window, `desktop` needs the worker. app/package
# makes a Debian package and an archive of each. The programs find each other and their resources by their places in this tree, so it can be
# moved as a whole (engine/base/resources.h).
set(RONDO_INSTALLED ${PROJECT_SOURCE_DIR}/resources/install)

# What comes with a program whose Debian package has that name. The program writes its own page for man(1).
function(rondo_install program part package)
    install(TARGETS ${program} DESTINATION bin COMPONENT ${part})
    set(page ${PROJECT_BINARY_DIR}/app/${program}.1.gz)
    install(CODE "string(TIMESTAMP today %Y-%m-%d UTC)
        execute_process(COMMAND \"$<TARGET_FILE:${program}>\" --manual \${today} COMMAND gzip -9n OUTPUT_FILE \"${page}\"
            COMMAND_ERROR_IS_FATAL ANY)" COMPONENT ${part})
    install(FILES ${page} DESTINATION share/man/man1 COMPONENT ${part})
    install(FILES ${RONDO_INSTALLED}/completion.bash DESTINATION share/bash-completion/completions RENAME ${program}
        COMPONENT ${part})
    install(FILES ${RONDO_INSTALLED}/completion.zsh DESTINATION share/zsh/vendor-completions RENAME _${program}
        COMPONENT ${part})
    install(FILES ${RONDO_INSTALLED}/completion.fish DESTINATION share/fish/vendor_completions.d RENAME ${program}.fish
        COMPONENT ${part})
    set(changelog ${PROJECT_BINARY_DIR}/app/changelog.gz)
    install(CODE "execute_process(COMMAND gzip -9nc \"${RONDO_INSTALLED}/changelog\" OUTPUT_FILE \"${changelog}\"
        COMMAND_ERROR_IS_FATAL ANY)" COMPONENT ${part})
    install(FILES ${RONDO_INSTALLED}/copyright ${changelog} DESTINATION share/doc/${package} COMPONENT ${part})
endfunction()

rondo_install(rondo-cli worker rondo-worker)
install(TARGETS rondo-trainer rondo-bench DESTINATION libexec/rondo COMPONENT worker)
install(FILES ${RONDO_RUNTIME} DESTINATION lib/rondo COMPONENT worker)
set(RONDO_CLI_RESOURCES runs manual jobs python scripts exercises homework)
list(TRANSFORM RONDO_CLI_RESOURCES PREPEND ${PROJECT_SOURCE_DIR}/resources/)
# The ring's script solves an exercise, so no edition for students has it.
set(RONDO_NOT_INSTALLED PATTERN __pycache__ EXCLUDE PATTERN update EXCLUDE PATTERN ring_all_reduce.py EXCLUDE)
install(DIRECTORY ${RONDO_CLI_RESOURCES} ${PROJECT_SOURCE_DIR}/resources/bench ${PROJECT_SOURCE_DIR}/resources/web
        DESTINATION share/rondo COMPONENT worker
        ${RONDO_NOT_INSTALLED} PATTERN tsconfig.json EXCLUDE PATTERN .eslintrc.json EXCLUDE)

# The wheel's package rondo_lab, which is installed only on request (setup/make_wheel.py).
install(TARGETS rondo-cli DESTINATION bin COMPONENT wheel EXCLUDE_FROM_ALL)
install(FILES ${RONDO_RUNTIME} DESTINATION lib/rondo COMPONENT wheel EXCLUDE_FROM_ALL)
install(DIRECTORY ${RONDO_CLI_RESOURCES} ${PROJECT_SOURCE_DIR}/resources/traces DESTINATION share/rondo COMPONENT wheel EXCLUDE_FROM_ALL
        ${RONDO_NOT_INSTALLED} PATTERN images EXCLUDE)
install(DIRECTORY ${RONDO_INSTALLED}/rondo_lab/ DESTINATION . COMPONENT wheel EXCLUDE_FROM_ALL PATTERN __pycache__ EXCLUDE)

if(RONDO_UI)
    rondo_install(rondo desktop rondo)
    install(DIRECTORY ${PROJECT_SOURCE_DIR}/resources/recordings ${PROJECT_SOURCE_DIR}/resources/lessons ${PROJECT_SOURCE_DIR}/resources/traces
            DESTINATION share/rondo COMPONENT desktop)
    install(DIRECTORY ${PROJECT_SOURCE_DIR}/resources/browser DESTINATION share/rondo COMPONENT desktop
            REGEX "__pycache__|\\.json$|\\.d\\.ts$" EXCLUDE)
    install(FILES ${PROJECT_SOURCE_DIR}/resources/glossary.md DESTINATION share/rondo COMPONENT desktop)
    install(FILES ${PROJECT_SOURCE_DIR}/resources/icons/rondo.svg DESTINATION share/icons/hicolor/scalable/apps
        COMPONENT desktop)
    install(FILES ${RONDO_INSTALLED}/rondo.desktop DESTINATION share/applications COMPONENT desktop)
    install(FILES ${RONDO_INSTALLED}/rondo.metainfo.xml DESTINATION share/metainfo RENAME org.rondo.Rondo.metainfo.xml
        COMPONENT desktop)
    install(FILES ${RONDO_INSTALLED}/rondo.mime.xml DESTINATION share/mime/packages RENAME rondo.xml COMPONENT desktop)
endif()

# Shared libraries that the programs are linked with become dependencies by themselves. Named here is what they load at run
# time: LibTorch's fast BLAS, and Qt's plugin for Wayland.
set(CPACK_GENERATOR DEB)
# The packages depend on the libraries of the release that they are built on, so their version names it: 0.2.0+debian12.
cmake_host_system_information(RESULT RONDO_SYSTEM QUERY DISTRIB_INFO)
set(CPACK_DEBIAN_PACKAGE_VERSION ${PROJECT_VERSION}+${RONDO_SYSTEM_ID}${RONDO_SYSTEM_VERSION_ID})
set(CPACK_DEB_COMPONENT_INSTALL ON)
set(CPACK_PACKAGING_INSTALL_PREFIX /usr)
set(CPACK_STRIP_FILES ON)
set(CPACK_PACKAGE_CONTACT "Maintainers of Rondo <maintainers@rondo.invalid>")
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "")  # otherwise the project's would stand above those of both packages
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS_PRIVATE_DIRS ${RONDO_RUNTIME_FOLDER})
set(CPACK_DEBIAN_PACKAGE_SECTION science)
set(CPACK_DEBIAN_WORKER_PACKAGE_NAME rondo-worker)
set(CPACK_DEBIAN_WORKER_PACKAGE_DEPENDS libopenblas0-pthread)
set(CPACK_DEBIAN_WORKER_PACKAGE_RECOMMENDS "openssh-client, bubblewrap")
set(CPACK_DEBIAN_WORKER_PACKAGE_SUGGESTS python3-torch)
set(CPACK_COMPONENT_WORKER_DESCRIPTION "distributed machine learning in a terminal
rondo-cli trains a model with data parallelism, model parallelism or federated
learning, on a simulated cluster, this computer or the machines of a class. It
also predicts, replays, compares and exports runs.")
set(CPACK_DEBIAN_DESKTOP_PACKAGE_NAME rondo)
set(CPACK_DEBIAN_DESKTOP_PACKAGE_DEPENDS "rondo-worker (= ${CPACK_DEBIAN_PACKAGE_VERSION}), qt6-wayland, fonts-inter, fonts-dejavu-core")
set(CPACK_DEBIAN_DESKTOP_PACKAGE_SUGGESTS "tigervnc-standalone-server, novnc, python3-websockify, openbox")  # for --browser
if(Qt6_VERSION VERSION_GREATER_EQUAL 6.8)
    string(APPEND CPACK_DEBIAN_DESKTOP_PACKAGE_DEPENDS ", qt6-svg-plugins")
endif()
set(CPACK_COMPONENT_DESKTOP_DESCRIPTION "desktop lab for distributed machine learning
Choose a strategy such as all-reduce, pipeline parallelism or federated learning,
and watch the loss, the traffic on every link and each worker's timeline, next
to what theory predicts.")
get_cmake_property(CPACK_COMPONENTS_ALL COMPONENTS)
list(REMOVE_ITEM CPACK_COMPONENTS_ALL wheel)
include(CPack)
