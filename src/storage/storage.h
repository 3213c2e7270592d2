// What agents store on the nodes: a record for each lock. Administration reads these records, and the index
// of long locks that agents up to version 0.8 have stored. Its parts, in reading order:
//
//   core/   the formats and the requests, without I/O; begin at value.h
//   redis/  executes these requests on Redis, with Lua scripts
#pragma once
