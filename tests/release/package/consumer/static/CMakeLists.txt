find_package(redlock CONFIG REQUIRED COMPONENTS static async prometheus testing postgresql)
add_executable(consumer_static ../main.cpp)
target_link_libraries(consumer_static PRIVATE redlock::async redlock::prometheus redlock::testing)

add_executable(database_static ../database.cpp)
target_link_libraries(database_static PRIVATE redlock::redlock redlock::postgresql)
target_link_options(database_static PRIVATE -Wl,--as-needed -Wl,--gc-sections)
