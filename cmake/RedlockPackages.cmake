# Debian packages, made by cpack: the library, the files for developers, and the program. Configure with the preset
# `package`, or at least with CMAKE_INSTALL_PREFIX=/usr, since the library folders depend on it.
set(CPACK_GENERATOR DEB)
# To distribute the packages, name yourself as the contact: -D CPACK_PACKAGE_CONTACT="name <address>".
if(NOT CPACK_PACKAGE_CONTACT)
  set(CPACK_PACKAGE_CONTACT "The redlock authors <redlock@localhost>")
endif()
set(CPACK_PACKAGING_INSTALL_PREFIX "${CMAKE_INSTALL_PREFIX}")
set(CPACK_STRIP_FILES ON)
set(CPACK_DEB_COMPONENT_INSTALL ON)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_PACKAGE_CONTROL_STRICT_PERMISSION ON)
# The dependency that Debian's tools add to packages of programs that link libredlock.so.
set(CPACK_DEBIAN_PACKAGE_GENERATE_SHLIBS ON)
set(CPACK_DEBIAN_PACKAGE_GENERATE_SHLIBS_POLICY ">=")

# redlock_package(component NAME name SECTION section TITLE title TEXT contents) makes a package of all files of a
# component.
function(redlock_package component)
  cmake_parse_arguments(ARG "" "NAME;SECTION;TITLE;TEXT" "" ${ARGN})
  string(TOUPPER ${component} upper)
  set(CPACK_DEBIAN_${upper}_PACKAGE_NAME "${ARG_NAME}" PARENT_SCOPE)
  set(CPACK_DEBIAN_${upper}_PACKAGE_SECTION "${ARG_SECTION}" PARENT_SCOPE)
  set(CPACK_DEBIAN_${upper}_DESCRIPTION "distributed lock on a majority of Redis masters (${ARG_TITLE})
A client holds the lock while it has a majority of several independent Redis
masters. So no single Redis is a point of failure.

${ARG_TEXT}" PARENT_SCOPE)
  set(CPACK_COMPONENTS_ALL ${CPACK_COMPONENTS_ALL} ${component} PARENT_SCOPE)
  install(FILES "${PROJECT_BINARY_DIR}/copyright" DESTINATION "${CMAKE_INSTALL_DATAROOTDIR}/doc/${ARG_NAME}" COMPONENT ${component})
  if(redlock_hiredis_object)
    install(FILES /usr/share/doc/libhiredis-dev/copyright DESTINATION "${CMAKE_INSTALL_DATAROOTDIR}/doc/${ARG_NAME}"
      RENAME copyright.hiredis COMPONENT ${component} OPTIONAL)
  endif()
endfunction()

set(CPACK_COMPONENTS_ALL "")
redlock_package(runtime NAME libredlock${redlock_abi} SECTION libs TITLE library TEXT "This package has the shared library.")
redlock_package(development NAME libredlock-dev SECTION libdevel TITLE development
  TEXT "This package has the headers, the static library, the library for unit
tests, and what CMake and pkg-config need to find them.")
set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_DEPENDS "libredlock${redlock_abi} (= ${PROJECT_VERSION}), libexpected-dev, libssl-dev, libuv1-dev (>= 1.40)")
if(redlock_hiredis_library)
  string(APPEND CPACK_DEBIAN_DEVELOPMENT_PACKAGE_DEPENDS ", libhiredis-dev")
endif()
set(suggested "")
if(redlock_with_prometheus)
  list(APPEND suggested prometheus-cpp-dev)
endif()
foreach(driver IN LISTS redlock_drivers)
  string(REGEX REPLACE "^(lib)?([a-z0-9]+)$" "lib\\2-dev" package "${redlock_${driver}_client}")
  list(APPEND suggested ${package})
endforeach()
list(JOIN suggested ", " CPACK_DEBIAN_DEVELOPMENT_PACKAGE_SUGGESTS)
if(REDLOCK_BUILD_CLI)
  # An upgrade of the package keeps the administrator's changes to the settings file.
  file(WRITE "${PROJECT_BINARY_DIR}/conffiles" "/etc/redlock/redlock.conf\n")
  set(CPACK_DEBIAN_TOOLS_PACKAGE_CONTROL_EXTRA "${PROJECT_BINARY_DIR}/conffiles" "${PROJECT_SOURCE_DIR}/deploy/systemd/postinst"
    "${PROJECT_SOURCE_DIR}/deploy/systemd/prerm" "${PROJECT_SOURCE_DIR}/deploy/systemd/postrm")
  # The program loads a database's library only when a URL asks for it. src/databases/on_demand/library.h names the same packages.
  set(package_postgresql "libpq5 (>= 14)")
  set(package_mariadb "libmariadb3")
  set(package_sqlite "libsqlite3-0 (>= 3.37)")
  set(recommended "")
  foreach(driver IN LISTS redlock_drivers)
    list(APPEND recommended "${package_${driver}}")
  endforeach()
  list(JOIN recommended ", " CPACK_DEBIAN_TOOLS_PACKAGE_RECOMMENDS)
  redlock_package(tools NAME redlock SECTION admin TITLE program
    TEXT "This package has the program redlock, which runs commands under a lock and
shows who holds one.")
endif()

# Debian's copyright file needs the licence indented, with a dot on each empty line.
file(READ LICENSE license_text)
string(REGEX REPLACE "^.*authors\n\n" "" license_text "${license_text}")
string(REGEX REPLACE "\n$" "" license_text "${license_text}")
string(REPLACE "\n\n" "\n.\n" license_text "${license_text}")
string(REPLACE "\n" "\n " license_text " ${license_text}")
configure_file(cmake/copyright.in copyright @ONLY)

include(CPack)
