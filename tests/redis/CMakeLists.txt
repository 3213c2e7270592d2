# Tests against real and scripted Redis servers.
redlock_test(redis_test GROUP main SECONDS 10 LABELS redis threads FOLDERS api transport guard admin NEEDS static_end clock_shim
  LINK redlock_fixtures redlock_verify)
target_compile_definitions(redis_test PRIVATE REDLOCK_DOCS="${PROJECT_SOURCE_DIR}/docs"
  REDLOCK_STATIC_END="$<TARGET_FILE:static_end>" REDLOCK_CLOCK_SHIM="$<TARGET_FILE:clock_shim>")
target_link_options(redis_test PRIVATE LINKER:--wrap=uv_run) # api/lent_loop_test.cpp counts who runs the loop

# The scripts on the nodes, and the simulator's model of them beside a real server.
redlock_test(scripts_test GROUP main SECONDS 40 LABELS redis FOLDERS scripts NEEDS clock_shim LINK redlock_fixtures redlock_sim_world)
target_compile_definitions(scripts_test PRIVATE REDLOCK_TRANSCRIPTS="${CMAKE_CURRENT_SOURCE_DIR}/scripts/transcripts"
  REDLOCK_CLOCK_SHIM="$<TARGET_FILE:clock_shim>")
redlock_command_test(model_and_server_long GROUP seeds LABELS computes SECONDS 60 NEEDS scripts_test
  ENVIRONMENT REDLOCK_TRUTH_STEPS=40000 REDLOCK_TRUTH_SEED=2 COMMAND $<TARGET_FILE:scripts_test> --gtest_filter=ModelAndServer.*)

# The header of examples/ that drives a client's loop from GLib.
pkg_check_modules(glib REQUIRED IMPORTED_TARGET glib-2.0)
redlock_test(other_loops_test GROUP main LABELS redis FOLDERS other_loops LINK redlock_fixtures PkgConfig::glib)
target_include_directories(other_loops_test PRIVATE "${PROJECT_SOURCE_DIR}")

redlock_test(asio_test GROUP main LABELS threads FOLDERS asio LINK redlock_fixtures redlock_asio_flags)
redlock_test(boost_asio_test GROUP packages FOLDERS asio LINK redlock_fixtures)
target_compile_definitions(boost_asio_test PRIVATE REDLOCK_BOOST_ASIO=1)
set_target_properties(boost_asio_test PROPERTIES EXCLUDE_FROM_ALL ON) # only `scripts/setup all` installs Boost
