find_package(redlock CONFIG REQUIRED COMPONENTS shared async prometheus testing postgresql mariadb sqlite)
add_executable(consumer_shared ../main.cpp)
target_link_libraries(consumer_shared PRIVATE redlock::async redlock::prometheus redlock::testing)

add_executable(database_shared ../database.cpp)
target_link_libraries(database_shared PRIVATE redlock::redlock redlock::postgresql)
target_link_options(database_shared PRIVATE -Wl,--as-needed -Wl,--gc-sections)

# Each other driver must bring the libraries that it needs, too.
add_library(without_driver OBJECT ../database.cpp)
target_link_libraries(without_driver PUBLIC redlock::redlock)
foreach(driver mariadb sqlite)
  add_executable(only_${driver})
  target_link_libraries(only_${driver} PRIVATE without_driver redlock::${driver})
endforeach()
