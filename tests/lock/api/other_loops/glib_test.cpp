// A client whose loop is driven by GLib.
#include "examples/glib_loop.h"

#include "tests/lock/api/other_loops/carried.h"

namespace redlock::test {
namespace {

class AsyncOnGlib : public FiveMasters {};

TEST_F(AsyncOnGlib, ALeaseIsGrantedExtendedAndReleased) {
  Carried carried(options());
  GSource* const source = attach_uv_loop(carried.loop(), nullptr);
  while (g_source_is_destroyed(source) == FALSE) g_main_context_iteration(nullptr, TRUE);
  g_source_unref(source);
  carried.expect_all_went_well();
}

}  // namespace
}  // namespace redlock::test
