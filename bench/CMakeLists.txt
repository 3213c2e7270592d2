# The programs that bench/run starts: the driver for all interfaces of the library and for the floor, which speaks the
# line protocol of arguments.h, and the delay proxy.
set(CMAKE_UNITY_BUILD OFF) # few files, which use the same names for different things
add_library(bench_common STATIC arguments.cpp floor_worker.cpp samples.cpp)
target_link_libraries(bench_common PUBLIC redlock_external::hiredis redlock_external::libuv redlock_flags)
target_include_directories(bench_common PRIVATE "${PROJECT_SOURCE_DIR}")
add_executable(bench_redlock bare/peer.cpp blocking_peer.cpp hold.cpp idle.cpp loop_peer.cpp main.cpp threaded_floor.cpp waiters.cpp)
target_link_libraries(bench_redlock PRIVATE bench_common redlock::redlock)
target_include_directories(bench_redlock PRIVATE "${CMAKE_CURRENT_SOURCE_DIR}")
add_executable(bench_hot_lock hot_lock.cpp)
target_link_libraries(bench_hot_lock PRIVATE redlock::redlock redlock_flags)
foreach(database IN LISTS redlock_drivers)
  target_link_libraries(bench_hot_lock PRIVATE redlock::${database})
  target_sources(bench_redlock PRIVATE bare/${database}.cpp)
  target_link_libraries(bench_redlock PRIVATE redlock::${database} PkgConfig::redlock_${redlock_${database}_client})
endforeach()

add_executable(bench_growth growth.cpp)
target_link_libraries(bench_growth PRIVATE redlock::redlock redlock_flags)
if(TARGET redlock_shared)
  add_dependencies(bench_growth redlock_shared) # for the .NET driver
endif()

add_executable(bench_delay_proxy delay_proxy.cpp)
target_link_libraries(bench_delay_proxy PRIVATE redlock_external::libuv redlock_flags)

# Benchmarks of the state machines and the codec alone. They replace malloc to count allocations, so they are a separate
# program. Without Google Benchmark, the rest of the project still builds.
find_package(benchmark QUIET)
if(benchmark_FOUND)
  add_executable(bench_core core/codec_bench.cpp core/core_bench.cpp core/counting.cpp)
  target_link_libraries(bench_core PRIVATE redlock_core redlock_redis benchmark::benchmark_main redlock_flags)

  add_executable(bench_latency latency_bench.cpp)
  target_link_libraries(bench_latency PRIVATE bench_common redlock::redlock benchmark::benchmark)

  add_custom_target(benchmarks)
  add_dependencies(benchmarks bench_redlock bench_growth bench_delay_proxy bench_core bench_latency redlock_program)
else()
  message(STATUS "bench_core and bench_latency are left out: Google Benchmark is missing (scripts/setup bench)")
endif()

# Runs bench/run and tests its page with very little work, to check that everything runs. Sanitizers change the times.
if(REDLOCK_BUILD_TESTS AND benchmark_FOUND AND NOT REDLOCK_SANITIZE)
  foreach(part tests/test_figures tests/test_processes tests/test_run report/tests/test_make report/tests/test_browser)
    string(REGEX REPLACE ".*test_" "bench_" name "${part}")
    redlock_python_test(${name} GROUP tools DEBIAN FILE ${part}.py
      NEEDS bench_redlock bench_growth bench_delay_proxy bench_core bench_latency redlock_program
      ENVIRONMENT "BENCH_BUILD=${PROJECT_BINARY_DIR}")
  endforeach()
endif()
