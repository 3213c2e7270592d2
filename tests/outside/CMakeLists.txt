# Tests with software of others: clients of Redis from npm and NuGet, a browser, nginx and Prometheus. And the examples,
# which run as processes.
if(REDLOCK_BUILD_EXAMPLES AND REDLOCK_ASIO_INCLUDE)
  find_package(nlohmann_json REQUIRED)
  set(examples example_coroutine example_cron_job example_hold example_leader example_own_loop example_sell
    example_timed_lockable example_trace example_readme example_readme_here example_guide_order
    example_guide_result example_guide_kinds example_guide_test example_asio_service)
  if(redlock_with_prometheus)
    list(APPEND examples example_metrics)
  else()
    set(without WITHOUT /metrics_test.cpp)
  endif()
  redlock_test(examples_test GROUP main LABELS redis threads FOLDERS examples ${without} NEEDS ${examples}
    LINK redlock_fixtures redlock_verify nlohmann_json::nlohmann_json)
  target_include_directories(examples_test PRIVATE "${PROJECT_SOURCE_DIR}")
  target_compile_definitions(examples_test PRIVATE REDLOCK_EXAMPLES="${PROJECT_BINARY_DIR}/examples"
    REDLOCK_EXAMPLES_SOURCE="${PROJECT_SOURCE_DIR}/examples")
endif()

# The order service with real lock nodes, and with each database. The tests read the database with the service's own
# classes.
set(tests_order_service ${REDLOCK_BUILD_EXAMPLES})
foreach(module cpp-httplib sqlite3 libpq libmariadb)
  pkg_check_modules(${module} QUIET IMPORTED_TARGET ${module})
  if(tests_order_service AND NOT ${module}_FOUND)
    message(STATUS "redlock: ${module} is not installed, so the tests of the order service are left out")
    set(tests_order_service OFF)
  endif()
endforeach()
if(tests_order_service)
  set(service "${PROJECT_SOURCE_DIR}/examples/order_service")
  redlock_test(order_service_test GROUP outside SECONDS 30 LABELS redis postgresql mariadb FOLDERS order_service NEEDS order_service
    LINK redlock_fixtures PkgConfig::cpp-httplib PkgConfig::sqlite3 PkgConfig::libpq PkgConfig::libmariadb)
  file(GLOB sources CONFIGURE_DEPENDS "${service}/database/*.cpp")
  target_sources(order_service_test PRIVATE ${sources})
  target_include_directories(order_service_test PRIVATE "${service}")
  target_compile_definitions(order_service_test PRIVATE ORDER_SERVICE_POSTGRESQL ORDER_SERVICE_MARIADB
    ORDER_SERVICE_HAS_METRICS=$<BOOL:${redlock_with_prometheus}>
    ORDER_SERVICE="${PROJECT_BINARY_DIR}/examples/order_service/order_service")
endif()

if(NOT TARGET redlock_program)
  return()
endif()
set(program "REDLOCK_PROGRAM=$<TARGET_FILE:redlock_program>")

if(tests_order_service)
  # A small sale with the balancer, faults, and missing safeguards; and the page in a browser.
  set(sale GROUP outside SECONDS 60 NEEDS redlock_program order_service ENVIRONMENT "REDLOCK_BUILD=${PROJECT_BINARY_DIR}")
  redlock_python_test(order_service_run FILE order_service/test_run.py ${sale})
  if(NOT REDLOCK_SANITIZE)
    redlock_python_test(order_service_page FILE order_service/test_page.py DEBIAN ${sale})
  endif()
endif()

# The rest is the same for each build, or has nothing for a sanitizer to check.
if(REDLOCK_SANITIZE)
  return()
endif()

if(REDLOCK_BUILD_EXAMPLES)
  redlock_python_test(demo GROUP examples SECONDS 20 FILE examples/test_demo.py NEEDS redlock_program example_sell
    ENVIRONMENT "REDLOCK_BUILD=${PROJECT_BINARY_DIR}")
  redlock_python_test(payments_example GROUP main FILE examples/test_payments.py NEEDS redlock_program example_guide_payments
    ENVIRONMENT "${program}" "PAYMENTS=$<TARGET_FILE:example_guide_payments>")
endif()
if(TARGET redlock_shared)
  redlock_python_test(services GROUP outside FILE examples/test_services.py NEEDS redlock_program ENVIRONMENT "${program}")
  redlock_python_test(c_examples GROUP main FILE examples/test_c.py NEEDS redlock_program redlock_shared
    ENVIRONMENT "${program}" "REDLOCK_LIBRARIES=$<TARGET_FILE_DIR:redlock_shared>")
endif()
# `redlock release` waits one second, and a new Garnet takes about fifty times longer than usual for its first hand-over.
redlock_python_test(garnet.Timed GROUP examples FILE clients/test_garnet.py NEEDS redlock_program
  ENVIRONMENT "${program}" "REDLOCK_CLIENTS_DIR=${CMAKE_CURRENT_BINARY_DIR}/packages")
if(redlock_with_agent)
  redlock_python_test(agent_clients GROUP outside SECONDS 300 FILE clients/test_clients.py NEEDS redlock_program
    ENVIRONMENT "${program}" "REDLOCK_CLIENTS_DIR=${CMAKE_CURRENT_BINARY_DIR}/packages")
  redlock_python_test(agent_php_and_python GROUP outside SECONDS 30 FILE clients/test_php_and_python.py NEEDS redlock_program
    ENVIRONMENT "${program}" "REDLOCK_CLIENTS_DIR=${CMAKE_CURRENT_BINARY_DIR}/packages")
  redlock_python_test(agent_frameworks GROUP outside FILE clients/test_frameworks.py NEEDS redlock_program
    ENVIRONMENT "${program}" "REDLOCK_CLIENTS_DIR=${CMAKE_CURRENT_BINARY_DIR}/packages")
  redlock_python_test(agent_redisson GROUP outside SECONDS 90 FILE clients/test_redisson.py NEEDS redlock_program
    ENVIRONMENT "${program}")
  redlock_python_test(agent_order_service GROUP outside SECONDS 250 FILE clients/test_order_service.py NEEDS redlock_program
    ENVIRONMENT "${program}")
endif()

# The alerts and the dashboard of docs/operate/monitoring, on a real Prometheus that reads from real programs.
if(TARGET PkgConfig::redlock_prometheus_pull)
  add_executable(monitoring_workload monitoring/workload.cpp)
  set_target_properties(monitoring_workload PROPERTIES RUNTIME_OUTPUT_DIRECTORY monitoring)
  target_link_libraries(monitoring_workload PRIVATE redlock::prometheus redlock::redlock PkgConfig::redlock_prometheus_pull
    redlock_flags)
  foreach(part rules dashboard)
    redlock_python_test(monitoring_${part} GROUP outside FILE monitoring/test_${part}.py NEEDS redlock_program monitoring_workload
      ENVIRONMENT "${program}" "REDLOCK_WORKLOAD=$<TARGET_FILE:monitoring_workload>")
  endforeach()
endif()
