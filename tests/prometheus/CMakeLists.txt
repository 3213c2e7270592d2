# Tests of the client's metrics.
if(NOT redlock_with_prometheus)
  return()
endif()

redlock_test(prometheus_test GROUP quick LABELS threads FOLDERS . WITHOUT /sample.cpp LINK redlock::prometheus)
# Another implementation of the format reads what this program prints.
add_executable(prometheus_sample sample.cpp)
target_link_libraries(prometheus_sample PRIVATE redlock::prometheus redlock_flags)
redlock_python_test(prometheus_text GROUP quick LABELS extra FILE test_text.py NEEDS prometheus_sample ARGUMENTS $<TARGET_FILE:prometheus_sample>)
