# Tests of the programs and the harness that a chaos run consists of. With a sanitizer, only the programs are tested;
# the rest is Python.
set(build ENVIRONMENT "CHAOS_BUILD=${PROJECT_BINARY_DIR}")
redlock_python_test(chaos_proxy GROUP tools LABELS threads FILE test_proxy.py NEEDS chaos_proxy ${build})
redlock_python_test(chaos_judge GROUP tools LABELS threads FILE ../judge/test_judge.py NEEDS chaos_judge
  ENVIRONMENT "CHAOS_JUDGE=$<TARGET_FILE:chaos_judge>")
if(NOT TARGET redlock_program)
  return()
endif()

# What chaos/run starts.
add_custom_target(chaos_programs DEPENDS redlock_program chaos_proxy chaos_worker chaos_judge clock_shim)
set(mutants no)
if(TARGET chaos_worker_no_drift)
  set(mutants yes)
  add_dependencies(chaos_programs chaos_worker_no_drift chaos_worker_q_minus_1 chaos_worker_collapsing)
endif()

# Plain processes are killed, and fail over to a stale replica. scripts/test runs the other scenarios and series.
if(NOT REDLOCK_SANITIZE)
  redlock_python_test(chaos_short_run GROUP basic SECONDS 60 FILE test_short_run.py
    NEEDS redlock_program chaos_proxy chaos_worker chaos_judge clock_shim ${build} "CHAOS_CONFIG=$<CONFIG>")
endif()

redlock_python_test(chaos_worker GROUP tools LABELS threads FILE ../worker/test_worker.py NEEDS chaos_programs
  ENVIRONMENT "REDLOCK_PROGRAM=$<TARGET_FILE:redlock_program>" "CHAOS_WORKER=$<TARGET_FILE:chaos_worker>"
  "CHAOS_JUDGE=$<TARGET_FILE:chaos_judge>" CHAOS_MUTANTS=${mutants})
if(NOT REDLOCK_SANITIZE)
  foreach(name harness child cleanup side_by_side cohorts overload)
    redlock_python_test(chaos_${name} GROUP tools FILE test_${name}.py NEEDS chaos_programs ${build})
  endforeach()
  redlock_python_test(chaos_cohort_run GROUP tools FILE test_cohort_run.py NEEDS chaos_programs
    ${build} "CHAOS_WORKER=$<TARGET_FILE:chaos_worker>")
  foreach(name make browser)
    redlock_python_test(chaos_report_${name} GROUP tools DEBIAN FILE ../report/tests/test_${name}.py)
  endforeach()
endif()
