// The public class World. It passes its calls on to the simulated nodes in testing/testing.h.
#include <string>
#include <utility>

#include "redlock/testing.h"
#include "testing/testing.h"

namespace redlock::testing {

World::World() : model_(std::make_shared<detail::Model>()) {}

redlock::LockManager World::manager(ClientOptions options) const {
  return detail::Model::make_manager(model_, std::move(options));
}

void World::advance(std::chrono::milliseconds by) {
  model_->advance(by);
}

std::chrono::milliseconds World::now() const {
  return model_->now();
}

void World::ignore_other_threads() {
  model_->ignore_other_threads();
}

void World::cut_off(ErrorCode why) {
  model_->cut_off(why);
}

void World::hang() {
  model_->cut_off(ErrorCode::too_slow, true);
}

void World::quarantine(std::chrono::milliseconds duration) {
  model_->cut_off(duration.count() > 0 ? std::optional(ErrorCode::settling) : std::nullopt, false, duration);
}

void World::restore() {
  model_->cut_off(std::nullopt);
}

void World::forget(std::string_view name) {
  model_->forget(std::string(name));
}

std::optional<Token> World::owner(std::string_view name) const {
  return model_->owner(std::string(name));
}

std::size_t World::waiting(std::string_view name) const {
  return model_->waiting(std::string(name));
}

}  // namespace redlock::testing
