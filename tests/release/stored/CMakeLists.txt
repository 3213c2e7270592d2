# Today's programs read the data that each released format has stored.
add_executable(stored_adopter adopter.cpp)
target_link_libraries(stored_adopter PRIVATE redlock redlock_on_demand redlock_flags)
redlock_python_test(stored_data GROUP main SECONDS 120 FILE test_stored.py NEEDS redlock_program stored_adopter
  ARGUMENTS $<TARGET_FILE:redlock_program> $<TARGET_FILE:stored_adopter>)
