# Programs that cause faults in a deployment, and check that the library survives them; see README.md. chaos/run starts
# them all.
find_package(CLI11 REQUIRED)
find_package(fmt REQUIRED)

add_executable(chaos_proxy proxy/main.cpp proxy/commands.cpp proxy/door.cpp proxy/line.cpp)
target_include_directories(chaos_proxy PRIVATE "${CMAKE_CURRENT_SOURCE_DIR}")
target_link_libraries(chaos_proxy PRIVATE redlock_flags PkgConfig::libuv CLI11::CLI11 fmt::fmt)

add_subdirectory(worker)
add_subdirectory(judge)
if(REDLOCK_BUILD_TESTS)
  add_subdirectory(tests)
endif()
