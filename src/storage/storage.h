// What agents store on the nodes: a record for each lock, and the index of long locks. Administration reads
// both, and the databases store them. Its parts, in reading order:
//
//   core/   the formats and the requests, without I/O; begin at value.h
//   redis/  executes these requests on Redis, with Lua scripts
#pragma once
