# Tests of the protocol without a server and without a clock. Except for sim_tables, they link only the core and the
# client, never libuv or hiredis.
redlock_test(scenarios_test GROUP quick FOLDERS scenarios LINK redlock_client)
target_compile_definitions(scenarios_test PRIVATE REDLOCK_SCENARIOS="${CMAKE_CURRENT_SOURCE_DIR}/scenarios")

# The simulator.
file(GLOB_RECURSE world_sources CONFIGURE_DEPENDS sim/*.cpp)
file(GLOB sim_tests CONFIGURE_DEPENDS sim/*_test.cpp)
set(run_source "${CMAKE_CURRENT_SOURCE_DIR}/sim/sim_run.cpp")
list(REMOVE_ITEM world_sources ${sim_tests} "${run_source}")
add_library(redlock_sim_world STATIC ${world_sources})
target_include_directories(redlock_sim_world PUBLIC "${PROJECT_SOURCE_DIR}/tests")
target_link_libraries(redlock_sim_world PUBLIC redlock_keeper redlock_record redlock_verify PRIVATE redlock_flags)
add_executable(sim_run "${run_source}")
target_link_libraries(sim_run PRIVATE redlock_sim_world redlock_flags)

# With sanitizers fewer seeds run. Many seeds serve to find faults of the protocol, and other builds run them much faster.
set(seeds 5000)
set(seeds_with_lists 1500)
if(REDLOCK_SANITIZE)
  set(seeds 500)
  set(seeds_with_lists 100)
endif()
redlock_test(sim_test GROUP main OPTIMISED SECONDS 60 SOURCES ${sim_tests} LINK redlock_sim_world ENVIRONMENT REDLOCK_SIM_SEEDS=${seeds})
# Fairness among waiting clients (L5).
redlock_command_test(sim_turns GROUP main SECONDS 15 NEEDS sim_run COMMAND $<TARGET_FILE:sim_run> --turns --count ${seeds_with_lists})
# Clients with different lists of nodes, and nodes that are replaced meanwhile.
redlock_command_test(sim_lists GROUP main SECONDS 20 NEEDS sim_run COMMAND $<TARGET_FILE:sim_run> --lists --count ${seeds_with_lists})
redlock_command_test(sim_isolation GROUP main SECONDS 10 NEEDS sim_run COMMAND $<TARGET_FILE:sim_run> --isolation --count ${seeds_with_lists})
redlock_command_test(sim_cluster GROUP main SECONDS 10 NEEDS sim_run COMMAND $<TARGET_FILE:sim_run> --cluster --count ${seeds_with_lists})
redlock_command_test(sim_restarts GROUP main SECONDS 10 NEEDS sim_run COMMAND $<TARGET_FILE:sim_run> --restarts --count ${seeds_with_lists})
foreach(mode agents cluster lists several)
  redlock_command_test(sim_restarts_${mode} GROUP main SECONDS 5 NEEDS sim_run COMMAND $<TARGET_FILE:sim_run> --restarts --${mode} --count 300)
endforeach()
redlock_command_test(sim_agents GROUP main SECONDS 20 NEEDS sim_run COMMAND $<TARGET_FILE:sim_run> --agents --count ${seeds_with_lists})
redlock_command_test(sim_libraries GROUP main SECONDS 20 NEEDS sim_run
  COMMAND $<TARGET_FILE:sim_run> --libraries --count ${seeds_with_lists})
redlock_command_test(sim_few_seeds GROUP quick NEEDS sim_run COMMAND $<TARGET_FILE:sim_run> --count 200)

# The simulator for locks in a table. It replaces libuv's loop and the clocks (tables/virtual_loop.h).
file(GLOB tables_sources CONFIGURE_DEPENDS tables/*.cpp)
add_executable(sim_tables ${tables_sources})
target_link_libraries(sim_tables PRIVATE redlock_sql redlock_verify redlock_flags -Wl,--wrap=clock_gettime)
redlock_command_test(sim_tables GROUP main SECONDS 5 NEEDS sim_tables COMMAND $<TARGET_FILE:sim_tables> --count ${seeds_with_lists})
redlock_command_test(sim_tables_contention GROUP main NEEDS sim_tables COMMAND $<TARGET_FILE:sim_tables> --contention --count 8)

# The search. With sanitizers it takes ten times as long, and small spaces are enough for the errors that they report.
file(GLOB search_sources CONFIGURE_DEPENDS search/*.cpp)
add_executable(search_run ${search_sources})
set_target_properties(search_run PROPERTIES RUNTIME_OUTPUT_DIRECTORY search OUTPUT_NAME search)
target_include_directories(search_run PRIVATE "${PROJECT_SOURCE_DIR}/tests")
target_link_libraries(search_run PRIVATE redlock_core redlock_flags)
redlock_command_test(search_quick GROUP main SECONDS 15 NEEDS search_run COMMAND $<TARGET_FILE:search_run> --quick)
if(NOT REDLOCK_SANITIZE)
  foreach(half plain guarded)
    redlock_command_test(search_${half} GROUP search SECONDS 200 NEEDS search_run COMMAND $<TARGET_FILE:search_run> --${half})
  endforeach()
  redlock_test(voters_search GROUP search OPTIMISED FOLDERS voters LINK redlock_core)
endif()

# The search for agents.
file(GLOB agents_sources CONFIGURE_DEPENDS agents/*.cpp)
add_executable(search_agents ${agents_sources})
target_link_libraries(search_agents PRIVATE redlock_sim_world redlock_flags)
redlock_command_test(agent_histories GROUP main NEEDS search_agents COMMAND $<TARGET_FILE:search_agents> histories)
redlock_command_test(search_agents_quick GROUP main NEEDS search_agents COMMAND $<TARGET_FILE:search_agents> 2)
redlock_command_test(search_agents_deep GROUP search SECONDS 200 NEEDS search_agents COMMAND $<TARGET_FILE:search_agents> 3)

# The core, the client, the records of locks and the agent's decisions must use no clock, socket, thread or randomness. The last test shows that
# the check can fail.
set(check -P "${CMAKE_CURRENT_SOURCE_DIR}/purity/check.cmake")
foreach(layer core client record keeper)
  redlock_command_test(${layer}_is_pure GROUP quick NEEDS redlock_${layer}
    COMMAND ${CMAKE_COMMAND} -DNM=${CMAKE_NM} -DFILES=$<TARGET_FILE:redlock_${layer}> ${check})
endforeach()
add_library(uses_a_clock STATIC purity/uses_a_clock.cpp)
target_link_libraries(uses_a_clock PRIVATE redlock_flags)
redlock_command_test(purity_check_notices GROUP quick NEEDS uses_a_clock
  COMMAND ${CMAKE_COMMAND} -DNM=${CMAKE_NM} -DFILES=$<TARGET_FILE:uses_a_clock> -DEXPECT_IMPURE=ON ${check})

add_subdirectory(fuzz)
# The source tree of scripts/mutants has a fault already, so the text that a mutant replaces may be missing there.
if(REDLOCK_BUILD_MUTANTS AND NOT REDLOCK_SANITIZE)
  add_subdirectory(mutants)
endif()
