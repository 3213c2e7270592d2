# The folders are named for what their tests need; cmake/RedlockTests.cmake has the functions that add tests.
add_subdirectory(support)
add_subdirectory(unit)
add_subdirectory(model)
add_subdirectory(redis)
add_subdirectory(databases)
add_subdirectory(program)
add_subdirectory(outside)
add_subdirectory(release)
