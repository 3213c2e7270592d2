// A client whose loop is driven by Asio.
#include "examples/asio_loop.h"

#include "redis/other_loops/carried.h"

namespace redlock::test {
namespace {

class AsyncOnAsio : public FiveMasters {};

TEST_F(AsyncOnAsio, ALeaseIsGrantedExtendedAndReleased) {
  Carried carried(options());
  {
    asio::io_context io;
    AsioLoop driver(io, carried.loop());
    driver.iterate();
    io.run();
  }
  carried.expect_all_went_well();
}

}  // namespace
}  // namespace redlock::test
