// Runs the committed corpus with every compiler and sanitizer, so that errors that fuzzing found once do not
// return. A target aborts if a check fails.
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <iterator>
#include <string>

#include "tests/model/fuzz/targets.h"

namespace redlock::fuzz {
namespace {

using Target = void (*)(const std::uint8_t*, std::size_t);

void replay(const std::string& name, Target target) {
  int inputs = 0;
  for (const auto& entry :
       std::filesystem::directory_iterator(std::string(REDLOCK_FUZZ_CORPUS) + "/" + name)) {
    std::ifstream file(entry.path(), std::ios::binary);
    const std::string bytes{std::istreambuf_iterator<char>(file), {}};
    SCOPED_TRACE(entry.path());
    const auto* data = reinterpret_cast<const std::uint8_t*>(bytes.data());
    target(data, bytes.size());
    // Also run every beginning of the input, up to 300 bytes, as if a reply or a text had been cut off.
    for (std::size_t size = 0; size < bytes.size() && size < 300; ++size) target(data, size);
    ++inputs;
  }
  EXPECT_GE(inputs, 5) << "the corpus of " << name << " is missing";
}

TEST(Corpus, NodeUrl) {
  replay("node_url", node_url);
}
TEST(Corpus, Duration) {
  replay("duration", duration);
}
TEST(Corpus, Guard) {
  replay("guard", guard);
}
TEST(Corpus, HandOverMessage) {
  replay("hand_over", hand_over);
}
TEST(Corpus, RecordText) {
  replay("record_text", record_text);
}

TEST(Corpus, SqlTexts) {
  replay("sql_texts", sql_texts);
}
TEST(Corpus, ClusterView) {
  replay("cluster_view", cluster_view);
}
TEST(Corpus, HealthHttp) {
  replay("health_http", health_http);
}
#ifdef REDLOCK_HAS_AGENT
TEST(Corpus, AgentRequests) {
  replay("agent_requests", agent_requests);
}
TEST(Corpus, AgentScript) {
  replay("agent_script", agent_script);
}
TEST(Corpus, AgentScriptTime) {
  replay("agent_script_time", agent_script_time);
}
#endif
#ifdef REDLOCK_HAS_PROGRAM
TEST(Corpus, PasswordOutput) {
  replay("password_output", password_output);
}
#endif
TEST(Corpus, TokenAndName) {
  replay("token_and_name", token_and_name);
}
TEST(Corpus, Detached) {
  replay("detached", detached);
}
TEST(Corpus, Decoder) {
  replay("decoder", decoder);
}

}  // namespace
}  // namespace redlock::fuzz
