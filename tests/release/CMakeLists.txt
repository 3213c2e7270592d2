# Tests of what is released: its files, what it costs, and how it gets on with earlier versions. Sanitizers change all
# of these.
if(REDLOCK_SANITIZE)
  return()
endif()
add_subdirectory(cost)
add_subdirectory(package)

redlock_python_test(manual_claims GROUP quick FILE test_claims.py)
redlock_python_test(install_arguments GROUP quick FILE test_install.py)
redlock_python_test(plain_cmake GROUP main LABELS computes SECONDS 60 FILE test_plain_cmake.py)
redlock_python_test(side_effects GROUP main FILE test_side_effects.py)
redlock_python_test(setup GROUP main FILE test_setup.py)
redlock_python_test(gate GROUP main FILE test_gate.py)
redlock_python_test(release_refusals GROUP quick FILE test_refusals.py)

if(TARGET redlock_program)
  add_subdirectory(stored)
  redlock_python_test(on_demand GROUP main FILE test_on_demand.py NEEDS redlock_program
    ARGUMENTS $<TARGET_FILE:redlock_program> ${redlock_drivers})
endif()
# `scripts/test files` lets scripts/release fill this directory first.
redlock_python_test(release_files GROUP files FILE test_files.py ARGUMENTS "${PROJECT_SOURCE_DIR}/build/dist/test")

redlock_python_test(portable GROUP builds LABELS computes SECONDS 200 FILE test_portable.py ARGUMENTS "${PROJECT_SOURCE_DIR}")

redlock_python_test(old_and_new_checks GROUP tools FILE old_and_new/test_crowd.py)
