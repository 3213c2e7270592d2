# Cross-compiles for Windows on x64, with Debian's g++-mingw-w64-x86-64-posix.
set(CMAKE_SYSTEM_NAME Windows)
set(CMAKE_SYSTEM_PROCESSOR AMD64)
set(CMAKE_C_COMPILER x86_64-w64-mingw32-gcc-posix)
set(CMAKE_CXX_COMPILER x86_64-w64-mingw32-g++-posix)
set(CMAKE_RC_COMPILER x86_64-w64-mingw32-windres)
# This libstdc++ loses wake-ups in its default semaphore, on which the destructor of a running std::stop_callback waits.
add_compile_definitions(_GLIBCXX_USE_POSIX_SEMAPHORE)
set(OPENSSL_USE_STATIC_LIBS ON)
set(redlock_system windows)
include("${CMAKE_CURRENT_LIST_DIR}/libraries.cmake")
