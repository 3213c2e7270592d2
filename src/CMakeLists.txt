# One directory per product. Each has a header of its own name that says what it does and where to start reading.
add_subdirectory(lock)
if(redlock_has_only_lock)
  return()
endif()
add_subdirectory(storage)
add_subdirectory(admin)
add_subdirectory(databases)
add_subdirectory(agent)
redlock_layer(testing testing COLD LINK redlock_url redlock_lock Threads::Threads)
if(redlock_with_prometheus)
  redlock_layer(prometheus prometheus LINK redlock_core PkgConfig::prometheus)
endif()

# The whole library as one static target. cmake/RedlockLibraries.cmake defines the names that users link.
add_library(redlock INTERFACE)
target_link_libraries(redlock INTERFACE redlock_databases redlock_admin redlock_lock)

if(REDLOCK_BUILD_CLI)
  add_subdirectory(cli)
endif()
