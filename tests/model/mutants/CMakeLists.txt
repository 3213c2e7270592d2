# The mutants of *.toml that name a finder are all in one copy of the pure layers, which is compiled once.
# `--break NAME` activates one.
set(layers lock/core lock/client lock/redis storage/core admin/rules databases/record agent/keeper databases/sql)
set(copy "${CMAKE_CURRENT_BINARY_DIR}/mutated")
set(generator "${PROJECT_SOURCE_DIR}/scripts/shared/mutants.py")
list(TRANSFORM layers REPLACE ".+" "${PROJECT_SOURCE_DIR}/src/\\0/*" OUTPUT_VARIABLE patterns)
file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${patterns})
file(GLOB tables CONFIGURE_DEPENDS *.toml)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${sources} ${tables} "${generator}")
execute_process(COMMAND "${Python3_EXECUTABLE}" "${generator}" "${PROJECT_SOURCE_DIR}" "${copy}" ${layers}
  COMMAND_ERROR_IS_FATAL ANY)
# The copy leaves out a mutant whose quoted text has changed, so that the build still works. This test reports it.
redlock_command_test(mutants_apply GROUP quick ENVIRONMENT PYTHONDONTWRITEBYTECODE=1
  COMMAND "${Python3_EXECUTABLE}" "${PROJECT_SOURCE_DIR}/scripts/mutants" --check)

list(FILTER sources INCLUDE REGEX "\\.cpp$")
list(FILTER sources EXCLUDE REGEX "/src/lock/redis/") # the simulator uses only some of its headers
string(REPLACE "${PROJECT_SOURCE_DIR}/src/" "${copy}/src/" sources "${sources}")
set(sql_sources ${sources})
list(FILTER sql_sources INCLUDE REGEX "/src/databases/sql/")
list(REMOVE_ITEM sources ${sql_sources})
add_library(redlock_mutated_core STATIC ${sources})
target_compile_options(redlock_mutated_core PUBLIC "SHELL:-include ${CMAKE_CURRENT_SOURCE_DIR}/mutant.h")
target_include_directories(redlock_mutated_core PUBLIC "${copy}" "${copy}/src" "${PROJECT_SOURCE_DIR}/include")
target_link_libraries(redlock_mutated_core PUBLIC tl::expected PRIVATE redlock_flags)

add_library(redlock_mutated_world OBJECT ${world_sources})
add_executable(sim_mutants $<TARGET_OBJECTS:redlock_mutated_world> "${run_source}")
add_executable(search_mutants ${search_sources})
add_executable(search_agents_mutants $<TARGET_OBJECTS:redlock_mutated_world> ${agents_sources})
foreach(program redlock_mutated_world sim_mutants search_mutants search_agents_mutants)
  target_compile_definitions(${program} PRIVATE REDLOCK_SIM_BREAKS)
  target_link_libraries(${program} PRIVATE redlock_mutated_core redlock_verify redlock_flags)
endforeach()

# Only the layer sql is mutated here, and only in its .cpp files.
add_library(redlock_mutated_sql STATIC ${sql_sources})
target_compile_options(redlock_mutated_sql PUBLIC "SHELL:-include ${CMAKE_CURRENT_SOURCE_DIR}/mutant.h")
target_include_directories(redlock_mutated_sql PUBLIC "${copy}")
target_link_libraries(redlock_mutated_sql PUBLIC redlock_net redlock_record redlock_url PRIVATE redlock_flags)
add_executable(sim_tables_mutants ${tables_sources})
target_compile_definitions(sim_tables_mutants PRIVATE REDLOCK_SIM_BREAKS)
target_link_libraries(sim_tables_mutants PRIVATE redlock_mutated_sql redlock_verify redlock_flags -Wl,--wrap=clock_gettime)

# redlock_finder_test(finder what option... FAULT option...) adds a test in which the finder (such as sim or search)
# must find a violation. It also asks for a control: without the options after FAULT, the finder must find nothing.
function(redlock_finder_test finder what)
  cmake_parse_arguments(ARG "" "" FAULT ${ARGN})
  set(options ${ARG_UNPARSED_ARGUMENTS})
  if(finder STREQUAL "search")
    list(APPEND options --expect-violation)
  elseif(finder MATCHES "^sim" AND NOT options MATCHES "--expect")
    message(FATAL_ERROR "${what}: without --expect, the test would pass if the simulator finds nothing")
  endif()
  redlock_command_test(${finder}_finds_${what} GROUP mutants LABELS computes NEEDS ${finder}_mutants
    COMMAND $<TARGET_FILE:${finder}_mutants> ${options} ${ARG_FAULT})

  # The groups `main` and `search` already search each space without a fault.
  if(finder MATCHES "^search" AND NOT options MATCHES "--calls")
    return()
  endif()
  # Tests that differ only in what they expect, or in their number of seeds, share a control.
  string(JOIN " " control ${finder} ${options})
  string(REGEX MATCH " --count [0-9]+" count "${control}")
  string(REGEX REPLACE " --(count |expect |expect-)[^ ]+" "" control "${control}")
  set_property(DIRECTORY APPEND PROPERTY controls "${control}")
  set_property(DIRECTORY APPEND PROPERTY "runs of ${control}" "${control}${count}")
endfunction()
function(redlock_must_find finder mutant)
  redlock_finder_test(${finder} ${mutant} ${ARGN} FAULT --break ${mutant})
endfunction()
include("${copy}/tests.cmake")

# The correct core, with nodes that an option of the model breaks.
redlock_finder_test(search settling-a-tick-short --space loss FAULT --settle-ticks 3)
redlock_finder_test(search settling-begun-again-shorter --space alarm FAULT --restart-shorter)
redlock_finder_test(search a-reader-that-ends-all-shares --calls 1,1,1 --readers 3 --nodes 1 --ticks 6 FAULT --first-share-ends-all)
redlock_finder_test(search clocks-unread-while-idle --space silent-clock FAULT --unread)
redlock_finder_test(search check-before-vote --space apart FAULT --check-first)
redlock_finder_test(sim half-a-settling --count 2000 --expect-two-holders FAULT --settle-percent 50)
redlock_finder_test(sim no-guard --count 500 --expect-two-holders FAULT --unguarded)
redlock_finder_test(sim_tables clock-older-than-row --count 5000 --expect S2 FAULT --early-clock)
redlock_finder_test(sim_tables cleanup-of-a-granted-row --count 5000 --expect S FAULT --blind-cleanup)
redlock_finder_test(sim partial-syncs-uncounted --replicas --from 4 --stride 32 --count 200 --expect S1 FAULT --only-full-syncs)
# A known limit of the protocol: after CONFIG RESETSTAT, new links restore the recorded count before any client looks.
redlock_finder_test(sim link-count-restored --replicas --from 2 --stride 32 --count 200 --expect S1 FAULT --restored-count)
# A known limit of the protocol: fencing tokens lose their order if nodes forget them and the nodes' clocks are too far
# apart.
redlock_finder_test(sim clocks-too-far-apart --count 10000 --expect S5 FAULT --apart-percent 150)

# Without a mutant, the copy must behave like the original.
redlock_command_test(control_search GROUP mutants LABELS computes NEEDS search_mutants COMMAND $<TARGET_FILE:search_mutants> --quick)
redlock_command_test(control_histories GROUP mutants LABELS computes NEEDS search_agents_mutants
  COMMAND $<TARGET_FILE:search_agents_mutants> histories)

# Each control runs as many seeds as the longest of its tests. These are the simulator's long runs.
get_directory_property(controls controls)
list(REMOVE_DUPLICATES controls)
foreach(control IN LISTS controls)
  get_directory_property(runs "runs of ${control}")
  list(SORT runs COMPARE NATURAL)
  list(GET runs -1 options)
  separate_arguments(options)
  list(POP_FRONT options finder)
  string(REGEX REPLACE " -*" "_" name "control ${control}")
  redlock_command_test(${name} GROUP mutants LABELS computes SECONDS 200 NEEDS ${finder}_mutants
    COMMAND $<TARGET_FILE:${finder}_mutants> ${options})
endforeach()

redlock_python_test(sim_shrinks_what_it_finds GROUP mutants LABELS computes FILE ../sim/replays.py NEEDS sim_mutants
  ARGUMENTS $<TARGET_FILE:sim_mutants> --break restart-unseen --count 2000 --expect-two-holders)
