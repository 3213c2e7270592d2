# The workload. It uses only the public headers, like any program that uses the library.
find_package(CLI11 REQUIRED)
find_package(fmt REQUIRED)
find_package(nlohmann_json REQUIRED)

file(GLOB sources CONFIGURE_DEPENDS "*.cpp")
add_library(chaos_workload OBJECT ${sources})
target_link_libraries(chaos_workload PUBLIC redlock::redlock redlock_external::hiredis CLI11::CLI11 fmt::fmt
  PRIVATE nlohmann_json::nlohmann_json redlock_flags)

add_executable(chaos_worker)
target_link_libraries(chaos_worker PRIVATE chaos_workload)
foreach(database IN LISTS redlock_drivers)
  target_link_libraries(chaos_worker PRIVATE redlock::${database})
endforeach()

# The same worker with a core that is broken on purpose (tests/model/mutants). A judge that accepts these proves nothing.
# The whole broken core is linked first, so that the linker takes nothing from the correct one.
function(chaos_broken_worker name mutant)
  file(CONFIGURE OUTPUT ${name}.cpp CONTENT "const bool kChosen = redlock::activate_mutant(\"${mutant}\");\n")
  add_executable(chaos_worker_${name} "${CMAKE_CURRENT_BINARY_DIR}/${name}.cpp")
  target_link_libraries(chaos_worker_${name} PRIVATE "$<LINK_LIBRARY:WHOLE_ARCHIVE,redlock_mutated_core>" chaos_workload)
endfunction()
if(TARGET redlock_mutated_core)
  chaos_broken_worker(q_minus_1 quorum-less-one)
  chaos_broken_worker(no_drift drift-dropped)
  chaos_broken_worker(collapsing request-belongs-to-the-oldest-call)
endif()
