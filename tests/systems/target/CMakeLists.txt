# The tests for Windows and macOS. Those with real servers run only under Wine, where Linux provides the servers.
set(lock "${PROJECT_SOURCE_DIR}/tests/lock")
set(support "${PROJECT_SOURCE_DIR}/tests/support")

file(GLOB sources CONFIGURE_DEPENDS "${support}/verify/*.cpp")
add_library(redlock_verify STATIC ${sources})
target_include_directories(redlock_verify PUBLIC "${PROJECT_SOURCE_DIR}")
target_link_libraries(redlock_verify PRIVATE redlock_flags)

redlock_test(core_test GROUP quick FOLDERS ${lock}/core/* ${lock}/client ${lock}/client/* LINK redlock_client redlock_rules redlock_verify)
redlock_test(testing_test GROUP quick FOLDERS ../../testing LINK redlock::testing redlock_asio_flags)

file(GLOB headers CONFIGURE_DEPENDS RELATIVE "${PROJECT_SOURCE_DIR}/include" "${PROJECT_SOURCE_DIR}/include/redlock/*.h")
list(REMOVE_ITEM headers redlock/prometheus.h)
list(JOIN headers ">\n#include <" headers)
file(WRITE "${CMAKE_CURRENT_BINARY_DIR}/every_public_header.h.new" "#include <${headers}>\n")
configure_file("${CMAKE_CURRENT_BINARY_DIR}/every_public_header.h.new" every_public_header.h COPYONLY)
if(REDLOCK_ASIO_INCLUDE)
  redlock_test(public_headers_test GROUP quick OPTIMISED SOURCES public_headers_test.cpp LINK redlock::testing redlock_asio_flags)
  target_include_directories(public_headers_test PRIVATE "${CMAKE_CURRENT_BINARY_DIR}")
endif()

if(NOT CMAKE_CROSSCOMPILING_EMULATOR)
  return()
endif()

foreach(header netinet/in.h poll.h sys/prctl.h sys/socket.h sys/wait.h)
  file(CONFIGURE OUTPUT "posix/${header}" CONTENT "")
endforeach()
set(sources certificates fake_server front redis_servers relay sockets timed transport)
list(TRANSFORM sources REPLACE ".+" "${support}/\\0.cpp")
add_library(redlock_fixtures STATIC ${sources} remote_servers.cpp)
target_include_directories(redlock_fixtures PUBLIC "${PROJECT_SOURCE_DIR}" "${CMAKE_CURRENT_BINARY_DIR}/posix")
target_compile_options(redlock_fixtures PRIVATE -O0 PUBLIC "SHELL:-include ${CMAKE_CURRENT_SOURCE_DIR}/posix_names.h")
target_link_libraries(redlock_fixtures PUBLIC redlock::redlock redlock_external::hiredis OpenSSL::SSL GTest::gtest PRIVATE redlock_flags)

# A line of exclusions.txt names a file or tests.
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS exclusions.txt)
file(STRINGS exclusions.txt exclusions REGEX "^[^# ]")
list(TRANSFORM exclusions REPLACE " .*" "")
set(files ${exclusions})
list(FILTER files INCLUDE REGEX "\\.cpp$")
list(REMOVE_ITEM exclusions ${files})
list(JOIN files "|/" files)
list(JOIN exclusions ":" redlock_excluded_tests)

redlock_test(unit_test GROUP quick FOLDERS ${lock}/config ${lock}/redis ${lock}/net ${lock}/api/blocking WITHOUT "/${files}"
  LINK redlock_fixtures)
redlock_test(redis_test GROUP main FOLDERS ${lock}/api ${lock}/api/guard ${lock}/net/redis ${lock}/c SOURCES windows_test.cpp
  WITHOUT "/${files}" LINK redlock_fixtures redlock_verify)
target_compile_definitions(redis_test PRIVATE REDLOCK_DOCS="${PROJECT_SOURCE_DIR}/docs")
redlock_test(asio_test GROUP main FOLDERS ${lock}/api/asio LINK redlock_fixtures redlock_asio_flags)

add_subdirectory("${PROJECT_SOURCE_DIR}/chaos/adapters/windows" adapter)
