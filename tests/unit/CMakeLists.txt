# Tests that need no server. Each folder tests the folder of src with the same name.

# The layers without input and output, with a program of their own: mutants of the core then compile nothing else.
redlock_test(core_test GROUP quick LABELS computes FOLDERS core/* client client/nodes record verify LINK redlock_client redlock_record redlock_verify)

redlock_test(keeper_test GROUP quick FOLDERS keeper LINK redlock_keeper)

# Layers with threads.
redlock_test(threads_test GROUP quick LABELS threads FOLDERS uv blocking testing
  LINK redlock::testing redlock::redlock PkgConfig::hiredis)

redlock_test(unit_test GROUP quick FOLDERS options redis sql admin LINK redlock::redlock PkgConfig::hiredis)

# It replaces operator new to count allocations.
redlock_test(memory_test GROUP quick OPTIMISED LABELS computes FOLDERS memory LINK redlock_redis)

if(redlock_with_agent)
  redlock_test(agent_test GROUP quick FOLDERS agent LINK redlock_agent)
endif()
if(TARGET redlock_program)
  redlock_test(cli_test GROUP quick LABELS threads FOLDERS cli LINK redlock_cli)
  redlock_test(supervision_test GROUP main OPTIMISED LABELS computes FOLDERS cli/run LINK redlock_cli)
endif()
if(redlock_with_prometheus)
  redlock_test(prometheus_test GROUP quick LABELS threads FOLDERS prometheus WITHOUT /sample.cpp LINK redlock::prometheus)
  # Another implementation of the format reads what this program prints.
  add_executable(prometheus_sample prometheus/sample.cpp)
  target_link_libraries(prometheus_sample PRIVATE redlock::prometheus redlock_flags)
  redlock_python_test(prometheus_text GROUP quick FILE prometheus/test_text.py NEEDS prometheus_sample
    ARGUMENTS $<TARGET_FILE:prometheus_sample>)
endif()
