# cmake/RedlockTests.cmake has the functions that add tests.
if(NOT redlock_is_linux)
  add_subdirectory(systems/target)
  return()
endif()
add_subdirectory(support)

# Each of these tests the product in the directory of src with the same name.
add_subdirectory(lock)
add_subdirectory(admin)
if(REDLOCK_ALL_TESTS)
  add_subdirectory(databases)
endif()
add_subdirectory(agent)
add_subdirectory(cli)
add_subdirectory(prometheus)
redlock_test(testing_test GROUP quick LABELS threads FOLDERS testing LINK redlock::testing redlock_asio_flags)

# These test several products together.
add_subdirectory(model)
if(REDLOCK_ALL_TESTS)
  add_subdirectory(outside)
  add_subdirectory(release)
  add_subdirectory(deploy)
  add_subdirectory(systems)
endif()
