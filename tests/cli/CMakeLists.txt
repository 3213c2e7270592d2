# Tests of the CLI. The Python tests run it against real servers, like a shell. run/ has the commands that take locks, and
# commands/ the others and what all tests share.
if(NOT TARGET redlock_program)
  return()
endif()

redlock_test(cli_test GROUP quick LABELS threads FOLDERS . LINK redlock_cli)
redlock_test(supervision_test GROUP main OPTIMISED LABELS computes FOLDERS run LINK redlock_cli)

file(GLOB files CONFIGURE_DEPENDS RELATIVE "${CMAKE_CURRENT_SOURCE_DIR}" commands/test_*.py run/test_*.py)
if(NOT redlock_with_prometheus)
  list(REMOVE_ITEM files commands/test_exporter.py commands/test_story.py)
endif()
foreach(file IN LISTS files)
  string(REGEX REPLACE "/test(.*)\\.py" "\\1" name ${file})
  string(REGEX REPLACE "^commands" cli name ${name})
  set(group main)
  set(labels redis threads)
  set(seconds 20)
  if(name STREQUAL "run_shared") # the one test with five nodes before a commit: it takes, waits, shares and releases
    set(group quick)
  elseif(name MATCHES "^(cli_commands|run_run|run_lost|run_several)$")
    set(group basic)
  elseif(name STREQUAL "run_three_hosts")
    set(group endurance)
    set(labels "")
  elseif(name STREQUAL "cli_documented_failovers")
    set(group endurance)
    set(labels "")
    set(seconds 330)
  elseif(name MATCHES "^(cli_documented_setup|cli_forecast|cli_standby|run_moving|run_election|run_wait_settling)$")
    set(seconds 60)
  endif()
  redlock_python_test(${name} GROUP ${group} SECONDS ${seconds} LABELS ${labels} FILE ${file} NEEDS redlock_program redlock_pages as_root clock_shim in_a_process
    ENVIRONMENT "REDLOCK_PROGRAM=$<TARGET_FILE:redlock_program>" "REDLOCK_PAGES=$<TARGET_FILE:redlock_pages>"
    "REDLOCK_TEST_AS_ROOT=$<TARGET_FILE:as_root>" "REDLOCK_TEST_CLOCK_SHIM=$<TARGET_FILE:clock_shim>"
    "REDLOCK_TEST_IN_A_PROCESS=$<TARGET_FILE:in_a_process>" "REDLOCK_TEST_SANITIZER=${REDLOCK_SANITIZE}")
endforeach()
