# Builds a core that can be broken on purpose. It is a copy of src/core, src/client, src/record and src/keeper, made
# when CMake configures, in which some text is replaced. Text that does not occur exactly once is an error. Otherwise a mutant could
# silently become the correct core.

# redlock_mutated_core(FILE path OLD text NEW text [FILE path OLD text NEW text ...]) adds the library
# redlock_mutated_core. The new texts ask the variable of broken.h.
function(redlock_mutated_core)
  set(root "${CMAKE_CURRENT_BINARY_DIR}/copy")
  file(GLOB originals CONFIGURE_DEPENDS RELATIVE "${PROJECT_SOURCE_DIR}/src"
    "${PROJECT_SOURCE_DIR}/src/core/*" "${PROJECT_SOURCE_DIR}/src/client/*" "${PROJECT_SOURCE_DIR}/src/record/*"
    "${PROJECT_SOURCE_DIR}/src/keeper/*")
  list(TRANSFORM originals PREPEND "${PROJECT_SOURCE_DIR}/src/" OUTPUT_VARIABLE watched)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${watched})

  set(arguments ${ARGN})
  set(mutated "")
  while(arguments)
    list(POP_FRONT arguments file_word file old_word old new_word new)
    if(NOT file_word STREQUAL "FILE" OR NOT old_word STREQUAL "OLD" OR NOT new_word STREQUAL "NEW")
      message(FATAL_ERROR "redlock_mutated_core: expected FILE path OLD text NEW text, with <semicolon> for ;")
    endif()
    string(REPLACE "<semicolon>" ";" old "${old}")
    string(REPLACE "<semicolon>" ";" new "${new}")
    if(NOT DEFINED text_of_${file})
      file(READ "${PROJECT_SOURCE_DIR}/src/${file}" "text_of_${file}")
    endif()
    set(text "${text_of_${file}}")
    string(FIND "${text}" "${old}" first)
    string(FIND "${text}" "${old}" last REVERSE)
    if(first EQUAL -1 OR NOT first EQUAL last)
      message(FATAL_ERROR "\"${old}\" must occur exactly once in src/${file}; update tests/model/mutants/CMakeLists.txt")
    endif()
    string(REPLACE "${old}" "${new}" "text_of_${file}" "${text}")
    list(APPEND mutated "${file}")
  endwhile()

  set(sources "")
  foreach(file IN LISTS originals)
    if(file IN_LIST mutated)
      file(CONFIGURE OUTPUT "${root}/${file}" CONTENT "${text_of_${file}}" @ONLY)
    else()
      configure_file("${PROJECT_SOURCE_DIR}/src/${file}" "${root}/${file}" COPYONLY)
    endif()
    if(file MATCHES "\\.cpp$")
      list(APPEND sources "${root}/${file}")
    endif()
  endforeach()
  add_library(redlock_mutated_core STATIC ${sources})
  target_compile_options(redlock_mutated_core PUBLIC "SHELL:-include ${CMAKE_CURRENT_SOURCE_DIR}/broken.h")
  target_include_directories(redlock_mutated_core PUBLIC "${root}" "${PROJECT_SOURCE_DIR}/include")
  target_link_libraries(redlock_mutated_core PUBLIC tl::expected PRIVATE redlock_flags)
endfunction()
