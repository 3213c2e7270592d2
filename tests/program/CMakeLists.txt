# Python tests run the program against real servers, like a shell. run/ has the commands that take locks, cli/ the others,
# and what all share.
if(NOT TARGET redlock_program)
  return()
endif()

add_executable(as_root cli/as_root.cpp)
target_link_libraries(as_root PRIVATE redlock_flags)

file(GLOB files CONFIGURE_DEPENDS RELATIVE "${CMAKE_CURRENT_SOURCE_DIR}" cli/test_*.py run/test_*.py)
if(NOT redlock_with_prometheus)
  list(REMOVE_ITEM files cli/test_exporter.py cli/test_story.py)
endif()
foreach(file IN LISTS files)
  string(REGEX REPLACE "/test(.*)\\.py" "\\1" name ${file})
  set(group main)
  if(name STREQUAL "run_shared") # the one test with five nodes before a commit: it takes, waits, shares and releases
    set(group quick)
  endif()
  redlock_python_test(${name} GROUP ${group} SECONDS 20 LABELS redis threads FILE ${file} NEEDS redlock_program redlock_pages as_root clock_shim in_a_process
    ENVIRONMENT "REDLOCK_PROGRAM=$<TARGET_FILE:redlock_program>" "REDLOCK_PAGES=$<TARGET_FILE:redlock_pages>"
    "REDLOCK_TEST_AS_ROOT=$<TARGET_FILE:as_root>" "REDLOCK_TEST_CLOCK_SHIM=$<TARGET_FILE:clock_shim>"
    "REDLOCK_TEST_IN_A_PROCESS=$<TARGET_FILE:in_a_process>" "REDLOCK_TEST_SANITIZER=${REDLOCK_SANITIZE}")
endforeach()

# The agent's many processes take long with sanitizers.
if(redlock_with_agent AND NOT REDLOCK_SANITIZE)
  file(GLOB files CONFIGURE_DEPENDS RELATIVE "${CMAKE_CURRENT_SOURCE_DIR}" agent/test_*.py)
  foreach(file IN LISTS files)
    string(REGEX REPLACE "/test(.*)\\.py" "\\1" name ${file})
    redlock_python_test(${name} GROUP main SECONDS 30 FILE ${file} NEEDS redlock_program
      ENVIRONMENT "REDLOCK_PROGRAM=$<TARGET_FILE:redlock_program>")
  endforeach()
  redlock_python_test(soak_cluster GROUP soak SECONDS 75 FILE agent/soak_cluster.py NEEDS redlock_program
    ENVIRONMENT "REDLOCK_PROGRAM=$<TARGET_FILE:redlock_program>")
  redlock_python_test(soak_holders GROUP soak SECONDS 700 FILE agent/soak_holders.py NEEDS redlock_program
    ENVIRONMENT "REDLOCK_PROGRAM=$<TARGET_FILE:redlock_program>")
  redlock_python_test(soak_long_locks GROUP soak SECONDS 400 FILE agent/soak_long_locks.py NEEDS redlock_program
    ENVIRONMENT "REDLOCK_PROGRAM=$<TARGET_FILE:redlock_program>")
  redlock_python_test(soak_credentials GROUP soak SECONDS 125 FILE agent/soak_credentials.py NEEDS redlock_program
    ENVIRONMENT "REDLOCK_PROGRAM=$<TARGET_FILE:redlock_program>")
endif()
