find_package(redlock CONFIG REQUIRED COMPONENTS lock)
add_executable(consumer_lock main.cpp)
target_link_libraries(consumer_lock PRIVATE redlock::lock)
