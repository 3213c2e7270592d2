# The same program with either library. find_package applies to the directory that calls it and those below, so each
# library has its own directory.
cmake_minimum_required(VERSION 3.25)
project(consumer LANGUAGES CXX)
add_subdirectory(shared)
add_subdirectory(static)
add_subdirectory(lock)
