# Tests of the builds for other systems and of the package managers. target/ has those that run there.

# Starts and controls real servers for the tests that run under Wine.
add_executable(server_host server_host.cpp)
target_link_libraries(server_host PRIVATE redlock_fixtures redlock_flags)
add_dependencies(tests_windows server_host)

# These are the same for each build.
if(REDLOCK_SANITIZE OR NOT TARGET redlock_program)
  return()
endif()
set(program NEEDS redlock_program ENVIRONMENT "REDLOCK_PROGRAM=$<TARGET_FILE:redlock_program>")
redlock_python_test(windows_syntax GROUP main LABELS computes SECONDS 30 FILE test_windows_syntax.py)
redlock_python_test(windows_package GROUP windows FILE test_windows_package.py ${program})
redlock_python_test(host_project GROUP packages FILE test_host_project.py)
redlock_python_test(asio_lambda GROUP packages LABELS computes FILE test_asio_lambda.py)
redlock_python_test(temporary_results GROUP packages LABELS computes FILE test_temporary_results.py)
redlock_python_test(macos_options GROUP packages LABELS computes FILE test_macos_options.py)
redlock_python_test(package_managers GROUP managers LABELS computes SECONDS 400 FILE test_managers.py ${program})
redlock_python_test(dotnet_contracts GROUP contracts FILE ../dotnet/test_dotnet.py ARGUMENTS Contracts ${program})
redlock_python_test(dotnet GROUP dotnet SECONDS 100 FILE ../dotnet/test_dotnet.py ARGUMENTS NewUser ${program})
redlock_python_test(dotnet_rollout GROUP dotnet SECONDS 150 FILE ../dotnet/test_rollout.py ${program})
