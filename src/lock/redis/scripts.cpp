// cmake/EmbedLua.cmake generates the definitions of the scripts.
#include "lock/redis/scripts.h"

#include "lock/redis/scripts.inc"
