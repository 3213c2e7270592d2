# Counts what the hot path costs, and compares it with recorded.json.
add_executable(hot_path counters.cpp hot_path.cpp loopback.cpp)
target_link_libraries(hot_path PRIVATE redlock_net redlock_flags)
target_include_directories(hot_path PRIVATE "${PROJECT_SOURCE_DIR}")
# The functions of counters.cpp replace functions of libc, so their symbols must be visible.
set_source_files_properties(counters.cpp PROPERTIES COMPILE_OPTIONS -fvisibility=default)
target_link_options(hot_path PRIVATE -Wl,--wrap=clock_gettime)

set(compare FILE compare.py NEEDS hot_path ARGUMENTS $<TARGET_FILE:hot_path>)
redlock_python_test(cost_counts GROUP main ${compare} counts)

# Each compiler generates different instructions. So compare them only in the build that CI tests most.
string(REGEX MATCH "^[0-9]+" compiler_major "${CMAKE_CXX_COMPILER_VERSION}")
set(build "${CMAKE_CXX_COMPILER_ID} ${compiler_major} ${CMAKE_BUILD_TYPE} ${CMAKE_SYSTEM_PROCESSOR}")
if(build STREQUAL "GNU 12 RelWithDebInfo x86_64")
  redlock_python_test(cost_instructions GROUP main LABELS computes ${compare} instructions "${build}")
  add_custom_target(record_cost DEPENDS hot_path VERBATIM
    COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/compare.py" $<TARGET_FILE:hot_path> record "${build}")
endif()

# What an observer costs, with real servers. It is a ratio of two runs, so it needs no recorded figures. On a busy
# machine, every lock would take so long that its count includes a periodic check of the nodes.
if(TARGET redlock_program)
  add_executable(async_pairs async_pairs.cpp)
  target_link_libraries(async_pairs PRIVATE redlock::async redlock_flags)
  redlock_python_test(cost_observer.Timed GROUP tools FILE compare_observer.py NEEDS async_pairs redlock_program
    ARGUMENTS $<TARGET_FILE:async_pairs> $<TARGET_FILE:redlock_program> ENVIRONMENT "REDLOCK_PROGRAM=$<TARGET_FILE:redlock_program>")
endif()
