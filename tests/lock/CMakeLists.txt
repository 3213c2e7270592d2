# Tests of the quorum lock.

# Without optimization, these exhaustive tests would take longer than all other default tests together.
if(NOT REDLOCK_ALL_TESTS)
  string(JOIN : redlock_excluded_tests CutConnection.TenThousandCycles* FencingOrder.TokensGrowForAll* FencedAcquire.EveryVector*
    NodeUrl.AnyWrongByte* Attempt.DecidesAsEarly*)
endif()

# ---- without a server

# The layers without input and output have their own executable, so that mutants of the core compile nothing else.
redlock_test(core_test GROUP quick LABELS computes FOLDERS core/* client client/calls client/flow client/links client/votes
  ../admin/rules LINK redlock_client redlock_rules redlock_verify)
redlock_test(threads_test GROUP quick LABELS threads FOLDERS os net api/blocking LINK redlock::lock redlock_external::hiredis)
redlock_test(unit_test GROUP quick FOLDERS config redis LINK redlock::redlock redlock_external::hiredis)
redlock_test(settings_test GROUP quick FOLDERS settings LINK redlock_fixtures redlock_external::libuv)
redlock_test(no_databases_test GROUP quick FOLDERS config/no_databases LINK redlock::lock)
# It replaces operator new to count allocations.
redlock_test(memory_test GROUP quick OPTIMISED LABELS computes extra FOLDERS redis/memory LINK redlock_redis)

# ---- with real and scripted Redis servers

set(only_with_fast_paths "")
if(REDLOCK_GENERIC_POSIX)
  set(only_with_fast_paths WITHOUT /lent_loop_test.cpp)
endif()
redlock_test(redis_test GROUP basic SECONDS 10 LABELS redis threads FOLDERS api api/guard c net/redis NEEDS static_end clock_shim
  ${only_with_fast_paths} LINK redlock_fixtures redlock_verify)
target_compile_definitions(redis_test PRIVATE REDLOCK_DOCS="${PROJECT_SOURCE_DIR}/docs"
  REDLOCK_STATIC_END="$<TARGET_FILE:static_end>" REDLOCK_CLOCK_SHIM="$<TARGET_FILE:clock_shim>")
if(NOT REDLOCK_GENERIC_POSIX)
  target_link_options(redis_test PRIVATE LINKER:--wrap=uv_run) # api/lent_loop_test.cpp counts who runs the loop
endif()

# Distant nodes and short waits, for which the library must be optimized.
if(TARGET redlock_program)
  redlock_test(network_test GROUP main SECONDS 30 FOLDERS api/network NEEDS redlock_program LINK redlock_fixtures)
  target_compile_definitions(network_test PRIVATE REDLOCK_PROGRAM="$<TARGET_FILE:redlock_program>")
endif()

# The scripts on the nodes, and the simulator's model of them alongside a real server.
redlock_test(scripts_test GROUP main SECONDS 40 LABELS redis FOLDERS redis/scripts redis/scripts/load NEEDS clock_shim
  LINK redlock_fixtures redlock_sim_world redlock_storage_redis)
target_compile_definitions(scripts_test PRIVATE REDLOCK_TRANSCRIPTS="${CMAKE_CURRENT_SOURCE_DIR}/redis/scripts/transcripts"
  REDLOCK_CLOCK_SHIM="$<TARGET_FILE:clock_shim>")
# The server's clock decides which keys expire, so the seed does not fix this run.
redlock_command_test(model_and_server_long GROUP search LABELS computes SECONDS 60 NEEDS scripts_test
  ENVIRONMENT REDLOCK_TRUTH_STEPS=40000 REDLOCK_TRUTH_SEED=2 COMMAND $<TARGET_FILE:scripts_test> --gtest_filter=ModelAndServer.*)

# The header of examples/ that drives a client's loop from GLib.
pkg_check_modules(glib QUIET IMPORTED_TARGET glib-2.0)
if(glib_FOUND)
  redlock_test(other_loops_test GROUP main LABELS redis FOLDERS api/other_loops LINK redlock_fixtures PkgConfig::glib)
elseif(REDLOCK_ALL_TESTS)
  message(STATUS "redlock: libglib2.0-dev is not installed, so other_loops_test is left out")
endif()

if(REDLOCK_ASIO_INCLUDE)
  redlock_test(asio_test GROUP main LABELS threads FOLDERS api/asio LINK redlock_fixtures redlock_asio_flags)
endif()
redlock_test(boost_asio_test GROUP packages FOLDERS api/asio LINK redlock_fixtures)
target_compile_definitions(boost_asio_test PRIVATE REDLOCK_BOOST_ASIO=1)
set_target_properties(boost_asio_test PROPERTIES EXCLUDE_FROM_ALL ON) # only `scripts/setup all` installs Boost
