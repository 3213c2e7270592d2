# Tests of administration. Those in commands/ use real servers.
redlock_test(admin_test GROUP quick FOLDERS . LINK redlock::redlock)
redlock_test(admin_commands_test GROUP main SECONDS 10 LABELS redis threads FOLDERS commands NEEDS clock_shim LINK redlock_fixtures)
target_compile_definitions(admin_commands_test PRIVATE REDLOCK_DOCS="${PROJECT_SOURCE_DIR}/docs"
  REDLOCK_CLOCK_SHIM="$<TARGET_FILE:clock_shim>")
# These have a program of their own, because break/break_driver.cpp replaces the clocks.
redlock_test(break_test GROUP quick LABELS extra FOLDERS break nodes LINK redlock::redlock)
target_link_options(break_test PRIVATE LINKER:--wrap=uv_run,--wrap=connect)
