# Tests of the protocol without a server and without a clock. Except for sim_tables, they link only the core and the
# client, never libuv or hiredis.
redlock_test(scenarios_test GROUP quick FOLDERS scenarios LINK redlock_client)
target_compile_definitions(scenarios_test PRIVATE REDLOCK_SCENARIOS="${CMAKE_CURRENT_SOURCE_DIR}/scenarios")

# The checkers of recorded histories.
redlock_test(verify_test GROUP quick LABELS computes extra FOLDERS verify LINK redlock_verify)

# The simulator.
file(GLOB_RECURSE world_sources CONFIGURE_DEPENDS sim/*.cpp)
file(GLOB sim_tests CONFIGURE_DEPENDS sim/*_test.cpp)
set(run_source "${CMAKE_CURRENT_SOURCE_DIR}/sim/sim_run.cpp")
list(REMOVE_ITEM world_sources ${sim_tests} "${run_source}")
add_library(redlock_sim_world STATIC ${world_sources})
target_include_directories(redlock_sim_world PUBLIC "${PROJECT_SOURCE_DIR}")
target_link_libraries(redlock_sim_world PUBLIC redlock_keeper redlock_record redlock_rules redlock_verify PRIVATE redlock_flags)
add_executable(sim_run "${run_source}")
target_link_libraries(sim_run PRIVATE redlock_sim_world redlock_flags)

# redlock_simulation(name seeds option...) runs the first seeds of one mode. Sanitizers find their errors with a
# third of the seeds.
function(redlock_simulation name seeds)
  if(REDLOCK_SANITIZE)
    math(EXPR seeds "${seeds} / 3")
  endif()
  redlock_command_test(${name} GROUP main LABELS computes SECONDS 10 NEEDS sim_run COMMAND $<TARGET_FILE:sim_run> ${ARGN} --count ${seeds})
endfunction()

# The group `main` has every mode. `scripts/test sweep` tries new seeds.
set(seeds 1000)
if(REDLOCK_SANITIZE)
  set(seeds 300)
endif()
redlock_test(sim_test GROUP main OPTIMISED LABELS computes SECONDS 20 SOURCES ${sim_tests} LINK redlock_sim_world
  ENVIRONMENT REDLOCK_SIM_SEEDS=${seeds})
foreach(mode turns lists isolation cluster restarts agents libraries resumes durable slow)
  redlock_simulation(sim_${mode} 300 --${mode})
endforeach()
foreach(mode agents cluster lists several)
  redlock_simulation(sim_restarts_${mode} 60 --restarts --${mode})
endforeach()
foreach(mode cluster lists several)
  redlock_simulation(sim_cohorts_${mode} 60 --cohorts --${mode})
endforeach()
redlock_simulation(sim_one_shard 300 --one-shard)
redlock_simulation(sim_restarts_one_shard 60 --restarts --one-shard)
redlock_simulation(sim_replicas 300 --replicas)
redlock_simulation(sim_replicas_agents 60 --replicas --agents)
redlock_simulation(sim_replicas_one_shard 64 --replicas --one-shard)
redlock_simulation(sim_development 100 --development)
redlock_simulation(sim_deletions 100 --deletions)
redlock_simulation(sim_ttls_settling 60 --restarts --ttls)
redlock_simulation(sim_ttls_migrating 60 --restarts --ttls --cluster)
redlock_simulation(sim_breaks 200 --breaks --several)
redlock_simulation(sim_breaks_adoptions 100 --breaks --adoptions)
redlock_simulation(sim_adoptions 300 --adoptions)
foreach(mode cluster restarts)
  redlock_simulation(sim_adoptions_${mode} 60 --adoptions --${mode})
endforeach()
redlock_simulation(sim_contention 40 --contention)
redlock_simulation(sim_overload 300 --overload)
redlock_simulation(sim_flood 30 --flood)
redlock_simulation(sim_flood_newcomer 1 --flood --from 1799436447000361) # an unthrottled client's queue outlasts its calls
redlock_simulation(sim_routine 300 --routine)
redlock_simulation(sim_routine_agents 100 --routine --agents)
redlock_simulation(sim_upkeep 100 --upkeep)
redlock_simulation(sim_upkeep_agents 40 --upkeep --agents)
redlock_simulation(sim_rival_votes 1 --slow --from 190172045706205) # nodes fail while a waiter has a key that the holder needs
redlock_simulation(sim_replaced_link 1 --slow --from 190172045700220) # an extension is repeated on a new connection
# Rare situations: a node that settles and then dies, a replaced connection, a second round in the queue, permits that differ,
# two bursts at once, a wait that hears no answer, a network that slows down quickly, a holder's node that dies while a waiter has
# the third key, a try that only a distant node can refuse, and two readers that meet a leftover key.
foreach(seed 6002677 6011055 6041968 6006089 6040987 8027753 10008366 10021527 13007430 13007994 13000736 14020393)
  redlock_simulation(sim_routine_${seed} 1 --routine --from ${seed})
endforeach()
# A take meets a lock of its own agent while a node hangs, a distant node completes a majority, and a take meets the keys
# of rivals that fail, with or without a majority.
foreach(seed 7001434 7003670 9004084 1799414110002916 1799414110009565)
  redlock_simulation(sim_routine_${seed} 1 --routine --agents --from ${seed})
endforeach()
redlock_simulation(sim_lists_agents 60 --lists --agents)
redlock_simulation(sim_cluster_agents 60 --cluster --agents)
set(seeds 30)
if(REDLOCK_ALL_TESTS)
  set(seeds 200)
endif()
redlock_command_test(sim_few_seeds GROUP quick LABELS computes NEEDS sim_run COMMAND $<TARGET_FILE:sim_run> --count ${seeds})

# The simulator for locks in a table. It replaces libuv's loop and the clocks (tables/virtual_loop.h).
file(GLOB tables_sources CONFIGURE_DEPENDS tables/*.cpp)
add_executable(sim_tables ${tables_sources})
target_link_libraries(sim_tables PRIVATE redlock_sql redlock_verify redlock_flags -Wl,--wrap=clock_gettime)
redlock_command_test(sim_tables GROUP main LABELS computes NEEDS sim_tables COMMAND $<TARGET_FILE:sim_tables> --count 300)
redlock_command_test(sim_tables_contention GROUP main LABELS computes NEEDS sim_tables COMMAND $<TARGET_FILE:sim_tables> --contention --count 8)

# The search. With sanitizers it takes ten times as long, and small spaces are enough for the errors that they report.
file(GLOB search_sources CONFIGURE_DEPENDS search/*.cpp)
add_executable(search_run ${search_sources})
set_target_properties(search_run PROPERTIES RUNTIME_OUTPUT_DIRECTORY search OUTPUT_NAME search)
target_include_directories(search_run PRIVATE "${PROJECT_SOURCE_DIR}")
target_link_libraries(search_run PRIVATE redlock_core redlock_flags)
redlock_command_test(search_quick GROUP main LABELS computes SECONDS 15 NEEDS search_run COMMAND $<TARGET_FILE:search_run> --quick)
if(NOT REDLOCK_SANITIZE)
  foreach(half plain guarded)
    redlock_command_test(search_${half} GROUP search LABELS computes SECONDS 200 NEEDS search_run COMMAND $<TARGET_FILE:search_run> --${half})
  endforeach()
  redlock_test(voters_search GROUP search OPTIMISED LABELS computes FOLDERS voters LINK redlock_rules)
endif()

# The search for agents.
file(GLOB agents_sources CONFIGURE_DEPENDS agents/*.cpp)
add_executable(search_agents ${agents_sources})
target_link_libraries(search_agents PRIVATE redlock_sim_world redlock_flags)
redlock_command_test(agent_histories GROUP main LABELS computes NEEDS search_agents COMMAND $<TARGET_FILE:search_agents> histories)
redlock_command_test(search_agents_quick GROUP main LABELS computes NEEDS search_agents COMMAND $<TARGET_FILE:search_agents> 2)
redlock_command_test(search_agents_deep GROUP search LABELS computes SECONDS 200 NEEDS search_agents COMMAND $<TARGET_FILE:search_agents> 3)

# The independent specification. It runs no code of the product, so its result changes only with the models.
if(NOT REDLOCK_SANITIZE)
  redlock_python_test(spin_small GROUP spin LABELS computes SECONDS 20 FILE spin/test_spin.py ARGUMENTS Small)
  redlock_python_test(spin_large GROUP spin LABELS computes SECONDS 80 FILE spin/test_spin.py ARGUMENTS Large)
endif()

# The core, the client, the records of locks and the agent's decisions must use no clock, socket, thread or randomness. The last test shows that
# the check can fail.
set(check -P "${CMAKE_CURRENT_SOURCE_DIR}/purity/check.cmake")
foreach(layer core client storage rules record keeper)
  redlock_command_test(${layer}_is_pure GROUP quick NEEDS redlock_${layer}
    COMMAND ${CMAKE_COMMAND} -DNM=${CMAKE_NM} -DFILES=$<TARGET_FILE:redlock_${layer}> ${check})
endforeach()
add_library(uses_a_clock STATIC purity/uses_a_clock.cpp)
target_link_libraries(uses_a_clock PRIVATE redlock_flags)
redlock_command_test(purity_check_notices GROUP quick NEEDS uses_a_clock
  COMMAND ${CMAKE_COMMAND} -DNM=${CMAKE_NM} -DFILES=$<TARGET_FILE:uses_a_clock> -DEXPECT_IMPURE=ON ${check})

redlock_python_test(sweep GROUP main FILE sim/test_sweep.py)

add_subdirectory(fuzz)
if(REDLOCK_ALL_TESTS AND REDLOCK_BUILD_MUTANTS AND NOT REDLOCK_SANITIZE)
  add_subdirectory(mutants)
endif()
