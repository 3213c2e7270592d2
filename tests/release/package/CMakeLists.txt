# Tests the released files: their symbols, and installation, packages and use.
if(NOT TARGET redlock_shared)
  return()
endif()

list(TRANSFORM redlock_parts REPLACE ".+" "redlock_\\0_shipped" OUTPUT_VARIABLE shipped)
list(TRANSFORM shipped REPLACE ".+" "$<TARGET_FILE:\\0>" OUTPUT_VARIABLE components)
redlock_python_test(package_symbols GROUP main FILE test_symbols.py NEEDS redlock_shared redlock_static ${shipped}
  ARGUMENTS $<TARGET_FILE:redlock_shared> $<TARGET_FILE:redlock_static> "${PROJECT_SOURCE_DIR}/include" libredlock.so.${redlock_abi}
  ${components})
redlock_python_test(package_lock_only GROUP main LABELS computes SECONDS 60 FILE test_lock_only.py ARGUMENTS "${PROJECT_SOURCE_DIR}")
redlock_python_test(package_versions GROUP packages FILE test_versions.py ARGUMENTS "${PROJECT_SOURCE_DIR}/cmake")
redlock_python_test(package_warnings GROUP builds LABELS computes SECONDS 600 FILE test_warnings.py)
redlock_python_test(package_added GROUP packages FILE test_added.py ARGUMENTS "${PROJECT_SOURCE_DIR}")
redlock_python_test(package_headers GROUP packages LABELS computes FILE test_headers.py)

if(TARGET redlock_program)
  redlock_python_test(package_exit_handlers GROUP packages FILE test_exit_handlers.py ARGUMENTS $<TARGET_FILE:redlock_shared>
    NEEDS redlock_shared redlock_program ENVIRONMENT "REDLOCK_PROGRAM=$<TARGET_FILE:redlock_program>")
  redlock_python_test(package_service_stop GROUP packages SECONDS 45 FILE test_service_stop.py
    NEEDS redlock_program ENVIRONMENT "REDLOCK_PROGRAM=$<TARGET_FILE:redlock_program>")
  redlock_python_test(package_applications GROUP packages LABELS computes SECONDS 60 FILE test_applications.py
    NEEDS redlock_shared redlock_static redlock_program
    ENVIRONMENT "REDLOCK_BUILD=${PROJECT_BINARY_DIR}" "REDLOCK_PROGRAM=$<TARGET_FILE:redlock_program>")
  redlock_python_test(package_hiredis GROUP builds LABELS computes SECONDS 100 FILE test_hiredis.py
    NEEDS redlock_program ENVIRONMENT "REDLOCK_PROGRAM=$<TARGET_FILE:redlock_program>")
  set(parts Package.test_moved)
  # With another prefix, the directories are not those of a Debian package.
  if(CMAKE_INSTALL_PREFIX STREQUAL "/usr")
    list(APPEND parts Package.test_packages)
  endif()
  redlock_python_test(package_installed GROUP packages LABELS computes SECONDS 100 FILE test_package.py ARGUMENTS ${parts}
    NEEDS redlock_shared redlock_static redlock_lock_only ${shipped} redlock_program redlock_man_page redlock_completions
    ENVIRONMENT "REDLOCK_SOURCE=${PROJECT_SOURCE_DIR}" "REDLOCK_BUILD=${PROJECT_BINARY_DIR}")
  # It takes the object files of a unity build with all parts, as the preset dev configures it.
  if(PROJECT_BINARY_DIR STREQUAL "${PROJECT_SOURCE_DIR}/build/dev")
    redlock_python_test(package_pages GROUP builds LABELS computes SECONDS 100 FILE test_pages.py
      NEEDS redlock_shared ${shipped} redlock_program
      ENVIRONMENT "REDLOCK_SOURCE=${PROJECT_SOURCE_DIR}" "REDLOCK_BUILD=${PROJECT_BINARY_DIR}")
  endif()
endif()
