# The program `redlock`. It uses only the public headers, like any user of the library. It contains the library, even if
# others use the shared one, so that a single file is enough.
#
# spdlog is used header-only. ThreadSanitizer reports false races for atomics inside the shared spdlog.
#
# All sources but main.cpp are a library, so that tests can call functions without starting the program.
file(GLOB sources CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/*.cpp")
list(REMOVE_ITEM sources "${CMAKE_CURRENT_SOURCE_DIR}/main.cpp")
if(redlock_with_prometheus)
  file(GLOB exporter CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/exporter/*.cpp")
  list(REMOVE_ITEM exporter "${CMAKE_CURRENT_SOURCE_DIR}/exporter/left_out.cpp")
else()
  set(exporter exporter/left_out.cpp)
endif()
if(redlock_with_agent AND redlock_with_prometheus)
  set(agent agent/agent.cpp agent/own_node.cpp agent/metrics.cpp)
elseif(redlock_with_agent)
  set(agent agent/agent.cpp agent/own_node.cpp agent/no_metrics.cpp)
else()
  set(agent agent/left_out.cpp)
endif()
add_library(redlock_cli STATIC ${sources} ${exporter} ${agent})
# Several units, so that a change compiles only a part. The sources with CLI11 or JSON share theirs: these headers are
# slow to compile.
set_target_properties(redlock_cli PROPERTIES UNITY_BUILD_MODE GROUP)
set(index 0)
foreach(source IN LISTS sources exporter agent)
  file(STRINGS "${source}" heavy REGEX "^#include (\"cli/(grammar|json_values).h|<spdlog/)" LIMIT_COUNT 1)
  if(heavy MATCHES "grammar|json|spdlog")
    set(unit ${CMAKE_MATCH_0})
  else()
    math(EXPR unit "${index} / 24")
    math(EXPR index "${index} + 1")
  endif()
  set_source_files_properties("${source}" PROPERTIES UNITY_GROUP ${unit})
endforeach()
target_include_directories(redlock_cli PUBLIC "$<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}/src>")
target_link_libraries(redlock_cli PUBLIC redlock CLI11::CLI11 fmt::fmt spdlog::spdlog_header_only nlohmann_json::nlohmann_json
                                  PRIVATE $<BUILD_INTERFACE:redlock_flags>)
if(redlock_with_prometheus)
  target_link_libraries(redlock_cli PUBLIC redlock_prometheus PkgConfig::prometheus_pull)
endif()
if(redlock_with_agent)
  target_link_libraries(redlock_cli PUBLIC redlock_agent)
endif()
list(JOIN redlock_drivers " " drivers)
target_compile_definitions(redlock_cli PRIVATE "REDLOCK_DRIVERS=\"${drivers}\"")
foreach(driver IN LISTS redlock_drivers)
  target_link_libraries(redlock_cli PUBLIC redlock_${driver})
endforeach()

add_executable(redlock_program main.cpp)
set_target_properties(redlock_program PROPERTIES OUTPUT_NAME redlock)
target_link_libraries(redlock_program PRIVATE redlock_cli redlock_flags)

# Writes the table of options into the pages under docs/; tests/program/cli checks that they are up to date.
if(REDLOCK_BUILD_TESTS)
  file(GLOB pages CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/pages/*.cpp")
  add_executable(redlock_pages ${pages})
  target_link_libraries(redlock_pages PRIVATE redlock_cli redlock_flags)
endif()
