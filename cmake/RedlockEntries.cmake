# Makes the entries of ctest while ctest starts. RedlockTests.cmake writes the calls, and sets `labels`, `environment`
# and `seconds` before each.
#
# A suite or class whose name ends in Timed depends on a real deadline. It gets the label `timed`, and runs alone.
include_guard(GLOBAL)

# Without `ctest -C`, this takes the first configuration, as `cmake --build` does.
function(redlock_include_configuration stem configurations)
  list(GET configurations 0 chosen)
  if(CTEST_CONFIGURATION_TYPE)
    set(chosen "${CTEST_CONFIGURATION_TYPE}")
  endif()
  string(TOLOWER "${chosen}" suffix)
  if(NOT EXISTS "${stem}.${suffix}.cmake")
    message(FATAL_ERROR "this build has no configuration ${chosen}, only ${configurations}")
  endif()
  include("${stem}.${suffix}.cmake")
endfunction()

function(redlock_entry name)
  add_test("${name}" ${ARGN})
  set(alone FALSE)
  if(name MATCHES "Timed$")
    set(alone TRUE)
    list(APPEND labels timed)
  endif()
  # The timeout only ends tests that hang, so it leaves long tests room for a slow machine.
  set(timeout 900)
  if(labels MATCHES computes)
    set(timeout 3600) # it gets only the processor time that other tests leave
  endif()
  if(seconds)
    math(EXPR timeout "${timeout} + 3 * ${seconds}")
  endif()
  set_tests_properties("${name}" PROPERTIES LABELS "${labels}" ENVIRONMENT "${environment}" RUN_SERIAL ${alone} TIMEOUT ${timeout})
  if(seconds AND NOT alone)
    set_tests_properties("${name}" PROPERTIES COST ${seconds})
  endif()
endfunction()

# A file exits with 77 if the machine lacks what it needs, and says what. For other programs, 77 is a failure.
function(redlock_python_entries name python file)
  file(STRINGS "${file}" timed REGEX "^class [A-Za-z]*Timed\\(")
  if(timed)
    redlock_entry(${name}.Timed "${python}" "${file}" ${ARGN} -k Timed.)
    list(APPEND environment REDLOCK_TEST_SKIP_TIMED=1)
  endif()
  redlock_entry(${name} "${python}" "${file}" ${ARGN})
  set_tests_properties(${name} PROPERTIES SKIP_RETURN_CODE 77)
endfunction()

# REDLOCK_TEST_WITHOUT and `excluded` leave out tests, by patterns of GoogleTest.
function(redlock_suite_entries name) # then the program, perhaps after its emulator
  set(without "-$ENV{REDLOCK_TEST_WITHOUT}")
  if(excluded)
    string(APPEND without ":${excluded}")
  endif()
  execute_process(COMMAND ${ARGN} --gtest_list_tests "--gtest_filter=*${without}" OUTPUT_VARIABLE listed RESULT_VARIABLE status ERROR_QUIET)
  string(REGEX MATCHALL "\n[A-Za-z0-9_/]+\\." suites "\n${listed}")
  if(NOT status EQUAL 0 OR NOT suites) # not built, or broken: this entry then fails, and shows why
    redlock_entry(${name} ${ARGN})
    return()
  endif()
  foreach(suite IN LISTS suites)
    string(REGEX REPLACE "[\n.]" "" suite "${suite}")
    redlock_entry(${name}.${suite} ${ARGN} "--gtest_filter=${suite}.*${without}")
  endforeach()
endfunction()
