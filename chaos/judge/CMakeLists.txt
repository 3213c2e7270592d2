# The judge does not use the library: it reads events and writes a verdict. It shares its checkers with tests/support/verify.
if(NOT TARGET redlock_verify)
  message(STATUS "chaos_judge is not built: it needs REDLOCK_BUILD_TESTS")
  return()
endif()
find_package(fmt REQUIRED)
find_package(nlohmann_json REQUIRED)

file(GLOB sources CONFIGURE_DEPENDS "*.cpp")
add_executable(chaos_judge ${sources})
target_link_libraries(chaos_judge PRIVATE redlock_verify tl::expected fmt::fmt nlohmann_json::nlohmann_json redlock_flags)
target_include_directories(chaos_judge PRIVATE "${PROJECT_SOURCE_DIR}/include")
