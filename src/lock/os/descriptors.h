// Protects the descriptors 0, 1 and 2 of a process that was started with some of them closed.
#pragma once

namespace redlock::os {

// Opens descriptors 0, 1 and 2, if they are closed, in a way that makes reads and writes fail as before. Call
// it before opening others. Otherwise a socket could get one of these numbers and receive printed text, and
// libuv would abort when it closes such a descriptor. Programs that this process starts still find them
// closed.
void occupy_standard_descriptors();

}  // namespace redlock::os
