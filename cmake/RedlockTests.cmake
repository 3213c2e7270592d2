# The functions that add tests. Each test is in exactly one group, which is its label in ctest and decides when
# scripts/test runs it. The target tests_LABEL builds what the tests with a label need, and nothing else.
#
# All functions take:
#   GROUP name            the part of scripts/test that runs it
#   NEEDS target...       further programs that the test starts
#   LABELS label...       `redis`, `postgresql`, `mariadb`: scripts/servers also runs it with other servers of that kind;
#                         `threads`: ThreadSanitizer runs it
#                         `computes`: it keeps a core busy and has no deadline, so it runs at a low priority
#                         `extra`: it is left out without REDLOCK_ALL_TESTS, to keep a user's first run short
#   ENVIRONMENT x=y...
#   SECONDS n             about how long it takes, if that is long: such tests start first and get a longer timeout
#
# Without REDLOCK_ALL_TESTS, only the groups `quick` and `basic` are built and registered. Their tests may need nothing but
# the product's packages, GoogleTest and Python, and must pass without root.
find_package(GTest REQUIRED)
# Debian's packages for Python, such as Selenium, are for Debian's own Python, which may not be the first one in PATH.
find_program(REDLOCK_DEBIAN_PYTHON python3 HINTS /usr/bin)
mark_as_advanced(REDLOCK_DEBIAN_PYTHON)

foreach(group quick basic main search mutants spin fuzz examples outside tools packages builds endurance files deploy windows managers contracts dotnet redis postgresql mariadb threads computes extra)
  add_custom_target(tests_${group})
endforeach()

set(redlock_only_if_tested "")
if(NOT REDLOCK_ALL_TESTS)
  set(redlock_only_if_tested EXCLUDE_FROM_ALL)
  add_custom_target(redlock_default_tests ALL)
  add_dependencies(redlock_default_tests tests_quick tests_basic)
endif()

set(redlock_tests_have_servers ON)
if(REDLOCK_BUILD_TESTS STREQUAL "AUTO" AND NOT REDLOCK_ALL_TESTS)
  find_program(redlock_redis_server redis-server NO_CACHE)
  if(NOT redlock_redis_server)
    message(STATUS "redlock: redis-server is not installed, so the tests with real nodes are left out")
    set(redlock_tests_have_servers OFF)
  endif()
endif()

# Parsing these headers takes longer than compiling a small test. An empty program owns the precompiled header. Its users
# need the same flags, and those that link hiredis get this macro from there.
set(redlock_test_flags $<IF:$<BOOL:${MSVC}>,/Od,-O0> -D_FILE_OFFSET_BITS=64)
file(CONFIGURE OUTPUT "${PROJECT_BINARY_DIR}/tests/precompiled.cpp" CONTENT "int main() {}\n")
add_executable(redlock_precompiled "${PROJECT_BINARY_DIR}/tests/precompiled.cpp")
target_compile_options(redlock_precompiled PRIVATE ${redlock_test_flags})
target_link_libraries(redlock_precompiled PRIVATE GTest::gmock redlock_flags)
target_precompile_headers(redlock_precompiled PRIVATE <gtest/gtest.h> <gmock/gmock.h> <chrono> <filesystem> <fstream> <random> <thread>)
set_target_properties(redlock_precompiled PROPERTIES EXCLUDE_FROM_ALL ON)

macro(_redlock_parse_test flags single several)
  cmake_parse_arguments(PARSE_ARGV 1 ARG "${flags}" "GROUP;SECONDS;${single}" "NEEDS;LABELS;ENVIRONMENT;${several}")
  if(NOT TARGET tests_${ARG_GROUP})
    message(FATAL_ERROR "the test ${name} needs a GROUP; cmake/RedlockTests.cmake lists them")
  endif()
  list(PREPEND ARG_LABELS ${ARG_GROUP})
  if(NOT ARG_SECONDS)
    set(ARG_SECONDS 0)
  endif()
endmacro()

# Lets ctest call `function` of RedlockEntries.cmake. So the entries follow from the tests as they are when ctest runs.
# It reads the variables of _redlock_parse_test().
function(_redlock_entries function)
  if(NOT REDLOCK_ALL_TESTS AND ("extra" IN_LIST ARG_LABELS OR NOT ARG_GROUP MATCHES "^(quick|basic)$"))
    return()
  elseif(NOT redlock_tests_have_servers AND ARG_LABELS MATCHES "basic|redis")
    return()
  endif()
  foreach(label IN LISTS ARG_LABELS)
    foreach(needed IN LISTS ARG_NEEDS)
      add_dependencies(tests_${label} ${needed})
    endforeach()
  endforeach()

  set(stem "${CMAKE_CURRENT_BINARY_DIR}/${name}.entries")
  set(preamble "include([[${PROJECT_SOURCE_DIR}/cmake/RedlockEntries.cmake]])")
  set(entries "${stem}.cmake")
  get_property(is_multi_config GLOBAL PROPERTY GENERATOR_IS_MULTI_CONFIG)
  if(is_multi_config) # each configuration has its own programs
    file(GENERATE OUTPUT "${entries}" CONTENT "${preamble}
redlock_include_configuration([[${stem}]] [[${CMAKE_CONFIGURATION_TYPES}]])\n")
    set(entries "${stem}.$<LOWER_CASE:$<CONFIG>>.cmake")
  endif()
  string(JOIN "]] [[" arguments ${ARGN})
  file(GENERATE OUTPUT "${entries}" CONTENT "${preamble}
set(labels [[${ARG_LABELS}]])\nset(environment [[${ARG_ENVIRONMENT}]])\nset(seconds ${ARG_SECONDS})
set(excluded [[${redlock_excluded_tests}]])
${function}(${name} [[${arguments}]])\n")
  set_property(DIRECTORY APPEND PROPERTY TEST_INCLUDE_FILES "${stem}.cmake")
endfunction()

# redlock_command_test(name COMMAND word...) adds a test that passes if the command exits with 0.
function(redlock_command_test name)
  _redlock_parse_test("" "" COMMAND)
  _redlock_entries(redlock_entry ${ARG_COMMAND})
endfunction()

# redlock_python_test(name FILE path [DEBIAN] [ARGUMENTS word...]) adds a file of tests for Python's unittest.
function(redlock_python_test name)
  _redlock_parse_test(DEBIAN FILE ARGUMENTS)
  set(python "${Python3_EXECUTABLE}")
  if(ARG_DEBIAN)
    set(python "${REDLOCK_DEBIAN_PYTHON}")
  endif()
  list(APPEND ARG_ENVIRONMENT PYTHONDONTWRITEBYTECODE=1
    "PYTHONPATH=${PROJECT_SOURCE_DIR}/scripts:${PROJECT_SOURCE_DIR}/tests/cli/commands") # for `shared` and `support`
  _redlock_entries(redlock_python_entries "${python}" "${CMAKE_CURRENT_SOURCE_DIR}/${ARG_FILE}" ${ARG_ARGUMENTS})
endfunction()

function(_redlock_split_into_units name max_files) # then the sources
  list(LENGTH ARGN count)
  math(EXPR units "(${count} + ${max_files} - 1) / ${max_files}")
  string(MAKE_C_IDENTIFIER "${name}" prefix)
  set(index 0)
  foreach(source IN LISTS ARGN)
    math(EXPR unit "${index} * ${units} / ${count}")
    math(EXPR index "${index} + 1")
    set_source_files_properties("${source}" PROPERTIES UNITY_GROUP ${prefix}_${unit})
  endforeach()
endfunction()

# redlock_test(name [FOLDERS folder...] [SOURCES file...] [WITHOUT regex] LINK target... [OPTIMISED]) adds a GoogleTest
# program of these files and all *.cpp in these folders. Each suite is an entry in ctest.
#
# Tests are compiled without optimisation, unless they compute for long. Files of a program are compiled together, so
# they must not define the same name twice.
function(redlock_test name)
  _redlock_parse_test(OPTIMISED WITHOUT "FOLDERS;SOURCES;LINK")
  add_executable(${name} ${ARG_SOURCES})
  if(ARG_SOURCES)
    set_source_files_properties(${ARG_SOURCES} PROPERTIES UNITY_GROUP sources)
  endif()
  foreach(folder IN LISTS ARG_FOLDERS)
    cmake_path(ABSOLUTE_PATH folder NORMALIZE OUTPUT_VARIABLE directory)
    cmake_path(APPEND directory *.cpp OUTPUT_VARIABLE pattern)
    file(GLOB sources CONFIGURE_DEPENDS "${pattern}")
    if(ARG_WITHOUT)
      list(FILTER sources EXCLUDE REGEX "${ARG_WITHOUT}")
    endif()
    target_sources(${name} PRIVATE ${sources})
    # Twelve files take about 15 s, which is the wait after a change to one of them.
    _redlock_split_into_units("${folder}" 12 ${sources})
  endforeach()
  # Users build only once. Larger units share their templates, which saves a third of the time but takes up to 2 GB each.
  if(redlock_has_ample_memory AND NOT REDLOCK_ALL_TESTS)
    get_target_property(sources ${name} SOURCES)
    _redlock_split_into_units(all 48 ${sources})
  endif()
  set_target_properties(${name} PROPERTIES UNITY_BUILD_MODE GROUP)
  target_link_libraries(${name} PRIVATE ${ARG_LINK} GTest::gmock GTest::gtest_main redlock_flags)
  target_include_directories(${name} PRIVATE "${PROJECT_SOURCE_DIR}")
  if(ARG_OPTIMISED)
    # MSVC refuses to optimize alongside the run-time checks of its Debug configuration.
    target_compile_options(${name} PRIVATE $<IF:$<BOOL:${MSVC}>,$<$<NOT:$<CONFIG:Debug>>:/O1>,-O1>)
  else()
    target_compile_options(${name} PRIVATE ${redlock_test_flags})
    target_precompile_headers(${name} REUSE_FROM redlock_precompiled)
  endif()
  if(ARG_NEEDS)
    add_dependencies(${name} ${ARG_NEEDS})
  endif()
  set(ARG_NEEDS ${name})
  _redlock_entries(redlock_suite_entries ${CMAKE_CROSSCOMPILING_EMULATOR} "$<TARGET_FILE:${name}>")
endfunction()
