# Builds the order service: within redlock's own build, or alone with an installed redlock:
#   cmake -B build examples/order_service && cmake --build build
cmake_minimum_required(VERSION 3.25)
project(order_service LANGUAGES CXX)

if(NOT TARGET redlock::redlock)
  find_package(redlock 0.2 CONFIG REQUIRED OPTIONAL_COMPONENTS prometheus sqlite postgresql mariadb)
endif()
find_package(PkgConfig REQUIRED)
find_package(Threads REQUIRED)
pkg_check_modules(httplib QUIET IMPORTED_TARGET cpp-httplib)
pkg_check_modules(sqlite3 QUIET IMPORTED_TARGET sqlite3)
find_package(nlohmann_json QUIET)
if(NOT httplib_FOUND OR NOT sqlite3_FOUND OR NOT nlohmann_json_FOUND)
  message(STATUS "order_service: left out; it needs libcpp-httplib-dev, nlohmann-json3-dev and libsqlite3-dev")
  return()
endif()

add_executable(order_service main.cpp options.cpp server.cpp routes.cpp page.cpp views.cpp metrics.cpp order.cpp shop.cpp
  sale.cpp switches.cpp tables.cpp database/database.cpp database/sqlite.cpp)

# The files of the page become a part of the program, so that there is nothing to install beside it.
file(GLOB page CONFIGURE_DEPENDS "page/*")
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${page})
set(files "")
foreach(path IN LISTS page)
  cmake_path(GET path FILENAME name)
  file(READ "${path}" text)
  string(APPEND files "{\"${name}\", R\"page(${text})page\"},\n")
endforeach()
file(CONFIGURE OUTPUT page_files.cpp @ONLY CONTENT [[
#include "page.h"
const std::vector<shop::PageFile> shop::kPageFiles{@files@};
]])
target_sources(order_service PRIVATE "${CMAKE_CURRENT_BINARY_DIR}/page_files.cpp")
target_include_directories(order_service PRIVATE "${CMAKE_CURRENT_SOURCE_DIR}")

target_compile_features(order_service PRIVATE cxx_std_20)
target_link_libraries(order_service PRIVATE redlock::redlock PkgConfig::httplib PkgConfig::sqlite3
  nlohmann_json::nlohmann_json Threads::Threads)
if(TARGET redlock::prometheus)
  target_compile_definitions(order_service PRIVATE ORDER_SERVICE_METRICS)
  target_link_libraries(order_service PRIVATE redlock::prometheus)
endif()
# The locks may be in a database as well: REDLOCK_NODES then has its URL.
foreach(database sqlite postgresql mariadb)
  if(TARGET redlock::${database})
    target_link_libraries(order_service PRIVATE redlock::${database})
  endif()
endforeach()
if(TARGET redlock_flags) # the warnings of redlock's own build
  target_link_libraries(order_service PRIVATE redlock_flags)
endif()

# The other databases are optional.
foreach(database postgresql mariadb)
  set(module libpq)
  if(database STREQUAL mariadb)
    set(module libmariadb)
  endif()
  pkg_check_modules(${module} QUIET IMPORTED_TARGET ${module})
  if(${module}_FOUND)
    string(TOUPPER ${database} name)
    target_sources(order_service PRIVATE database/${database}.cpp)
    target_compile_definitions(order_service PRIVATE ORDER_SERVICE_${name})
    target_link_libraries(order_service PRIVATE PkgConfig::${module})
  else()
    message(STATUS "order_service: without ${database}; that needs ${module}-dev")
  endif()
endforeach()
