// Tests the spans of examples/otlp_spans.h, with events made by hand, and the program that writes them.
#include <gtest/gtest.h>

#include <chrono>
#include <fstream>
#include <nlohmann/json.hpp>
#include <string>
#include <system_error>
#include <vector>

#include "examples/otlp_spans.h"
#include "tests/outside/examples/ready_masters.h"
#include "tests/support/certificates.h"
#include "tests/support/program.h"

namespace redlock::test {
namespace {

using Json = nlohmann::json;
using std::chrono::system_clock;

const std::string kTrace = "4bf92f3577b34da6a3ce929d0e0e4736";
const std::string kRequest = "00f067aa0ba902b7";
const std::string kParent = "00-" + kTrace + "-" + kRequest + "-01";

std::vector<Json> lines_of(const std::string& path) {
  std::vector<Json> lines;
  std::ifstream file(path);
  for (std::string line; std::getline(file, line);) lines.push_back(Json::parse(line));
  return lines;
}

// The only span of a line.
Json& span_of(Json& line) {
  return line.at("resourceSpans").at(0).at("scopeSpans").at(0).at("spans").at(0);
}

LockEvent event(LockEventKind kind, const std::string& request_id = kParent) {
  LockEvent event;
  event.kind = kind;
  event.name = "stock:42";
  event.at = system_clock::time_point(std::chrono::microseconds{1700000000123456});
  event.token = "9f86d081";
  event.request_id = request_id;
  event.waited = 1500ms;
  event.held = 20ms;
  return event;
}

// Writes the events, and returns the lines of the file.
std::vector<Json> written(const std::vector<LockEvent>& events) {
  const TempDirectory place;
  SpanWriter writer(place / "spans.jsonl", "shop");
  for (const auto& one : events) writer.on_lock(one);
  return lines_of(place / "spans.jsonl");
}

// The format is https://opentelemetry.io/docs/specs/otlp/#json-protobuf-encoding: ids in hexadecimal digits,
// enumerations as numbers, and integers of 64 bits as text.
TEST(SpanWriterTest, AWaitBecomesAChildOfTheRequest) {
  auto lines = written({event(LockEventKind::requested), event(LockEventKind::acquired)});
  ASSERT_EQ(lines.size(), 1U);
  auto& id = span_of(lines[0]).at("spanId");
  EXPECT_TRUE(std::regex_match(id.get<std::string>(), std::regex("[0-9a-f]{16}"))) << id;
  id = "any";
  EXPECT_EQ(lines[0], Json::parse(R"({"resourceSpans": [{
    "resource": {"attributes": [{"key": "service.name", "value": {"stringValue": "shop"}}]},
    "scopeSpans": [{
      "scope": {"name": "redlock"},
      "spans": [{
        "traceId": "4bf92f3577b34da6a3ce929d0e0e4736", "spanId": "any", "parentSpanId": "00f067aa0ba902b7",
        "name": "wait for lock", "kind": 1,
        "startTimeUnixNano": "1699999998623456000", "endTimeUnixNano": "1700000000123456000",
        "attributes": [
          {"key": "redlock.name", "value": {"stringValue": "stock:42"}},
          {"key": "redlock.token", "value": {"stringValue": "9f86d081"}}],
        "status": {}
      }]
    }]
  }]})"))
      << lines[0];
}

TEST(SpanWriterTest, AHoldEndsWithTheReleaseTheDetachOrTheLoss) {
  auto lost = event(LockEventKind::lost);
  lost.error = ErrorCode::lost;
  lost.message = "why it was lost";
  auto lines = written(
      {event(LockEventKind::extended), event(LockEventKind::released), event(LockEventKind::detached), lost});
  ASSERT_EQ(lines.size(), 3U);
  for (auto& line : lines) {
    const Json& span = span_of(line);
    EXPECT_EQ(span["name"], "hold lock");
    EXPECT_EQ(span["startTimeUnixNano"], "1700000000103456000");
    EXPECT_EQ(span["endTimeUnixNano"], "1700000000123456000");
  }
  EXPECT_EQ(span_of(lines[1])["status"], Json::object());
  EXPECT_EQ(span_of(lines[2])["status"], Json::parse(R"({"code": 2, "message": "why it was lost"})"));
  EXPECT_NE(span_of(lines[0])["spanId"], span_of(lines[1])["spanId"]);
}

TEST(SpanWriterTest, ARefusedCallIsAnErrorWithItsReason) {
  auto refused = event(LockEventKind::refused);
  refused.token.clear();
  refused.error = ErrorCode::contended;
  refused.message = "another client has the lock";
  refused.name = "\xff";  // not UTF-8
  auto lines = written({refused});
  ASSERT_EQ(lines.size(), 1U);
  EXPECT_EQ(span_of(lines[0])["status"]["code"], 2);
  EXPECT_EQ(span_of(lines[0])["attributes"], Json::parse(R"([
    {"key": "redlock.name", "value": {"stringValue": "\ufffd"}},
    {"key": "error.type", "value": {"stringValue": "contended"}}])"));
}

TEST(SpanWriterTest, CallsWithoutARecordedTraceHaveNoSpans) {
  const std::string ids = kTrace + "-" + kRequest;
  const std::string zeros(32, '0');
  for (const std::string& parent :
       {std::string(), std::string("request 17"), "00-" + ids + "-00", "00-" + ids + "-01-more",
        "ff-" + ids + "-01", "00-" + zeros + "-" + kRequest + "-01",
        "00-" + kTrace + "-" + zeros.substr(16) + "-01", "00-" + ids + "-1", " 00-" + ids + "-01"})
    EXPECT_TRUE(written({event(LockEventKind::acquired, parent)}).empty()) << parent;
  for (const std::string& parent : {"00-" + ids + "-03", "01-" + ids + "-01-more"})
    EXPECT_EQ(written({event(LockEventKind::acquired, parent)}).size(), 1U) << parent;
}

TEST(SpanWriterTest, ThrowsIfTheFileCannotBeOpened) {
  EXPECT_THROW(SpanWriter("/nonexistent/spans.jsonl", "shop"), std::system_error);
}

class TraceTest : public ReadyMasters {};

TEST_F(TraceTest, TheProgramWritesTheWaitAndTheHoldOfItsLock) {
  const TempDirectory place;
  std::vector<std::string> arguments{REDLOCK_EXAMPLES "/trace", place / "spans.jsonl"};
  for (const auto& url : servers().urls()) arguments.push_back(url);
  Program program(arguments, {"TRACEPARENT=" + kParent});
  EXPECT_EQ(program.wait(), 0) << program.output();
  EXPECT_EQ(program.output(), "released\n");

  auto lines = lines_of(place / "spans.jsonl");
  ASSERT_EQ(lines.size(), 2U);
  const Json& wait = span_of(lines[0]);
  const Json& hold = span_of(lines[1]);
  EXPECT_EQ(wait["name"], "wait for lock");
  EXPECT_EQ(hold["name"], "hold lock");
  for (const Json* span : {&wait, &hold}) {
    EXPECT_EQ((*span)["traceId"], kTrace);
    EXPECT_EQ((*span)["parentSpanId"], kRequest);
  }
  const auto time = [](const Json& text) { return std::stoll(text.get<std::string>()); };
  // The program holds the lock for 50 ms.
  EXPECT_GE(time(hold["endTimeUnixNano"]) - time(hold["startTimeUnixNano"]), 50'000'000);
}

}  // namespace
}  // namespace redlock::test
