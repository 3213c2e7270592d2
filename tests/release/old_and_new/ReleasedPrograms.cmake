# The CMakeLists.txt of a tree that has programs of the released version, but not its headers. Its examples and tests
# are compiled against today's installed library, like a user's programs. tests/release/old_and_new/programs.py creates the tree
# and copies this file there.
cmake_minimum_required(VERSION 3.25)
project(released_programs LANGUAGES CXX)

set(CMAKE_CXX_EXTENSIONS OFF)
enable_testing()
find_package(PkgConfig REQUIRED)
find_package(OpenSSL REQUIRED)
find_package(Threads REQUIRED)
pkg_check_modules(hiredis REQUIRED IMPORTED_TARGET hiredis)
find_package(redlock 0.1 CONFIG REQUIRED COMPONENTS async testing)

# The released CMake files expect this target.
add_library(redlock_flags INTERFACE)
target_compile_features(redlock_flags INTERFACE cxx_std_20)
set(REDLOCK_BUILD_EXAMPLES ON)
link_libraries(redlock::async)

add_executable(consumer tests/package/consumer/main.cpp)
target_link_libraries(consumer PRIVATE redlock::testing)
add_test(NAME consumer COMMAND consumer)
add_subdirectory(tests)
add_subdirectory(examples)
