find_package(redlock CONFIG REQUIRED COMPONENTS shared async prometheus testing postgresql)
add_executable(consumer_shared ../main.cpp)
target_link_libraries(consumer_shared PRIVATE redlock::async redlock::prometheus redlock::testing)

add_executable(database_shared ../database.cpp)
target_link_libraries(database_shared PRIVATE redlock::redlock redlock::postgresql)
target_link_options(database_shared PRIVATE -Wl,--as-needed -Wl,--gc-sections)
