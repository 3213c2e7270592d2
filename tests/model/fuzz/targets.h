// The fuzz targets. Each takes any bytes, and aborts if a check fails. They are plain functions, so that
// libFuzzer can call them in builds with clang, and a test can replay the corpus in every build.
#pragma once

#include <cstddef>
#include <cstdint>

namespace redlock::fuzz {

void node_url(const std::uint8_t* data, std::size_t size);
void duration(const std::uint8_t* data, std::size_t size);
void token_and_name(const std::uint8_t* data, std::size_t size);
void detached(const std::uint8_t* data, std::size_t size);
void decoder(const std::uint8_t* data, std::size_t size);
void guard(const std::uint8_t* data, std::size_t size);
void hand_over(const std::uint8_t* data, std::size_t size);
void record_text(const std::uint8_t* data, std::size_t size);
void sql_texts(const std::uint8_t* data, std::size_t size);
void cluster_view(const std::uint8_t* data, std::size_t size);
void health_http(const std::uint8_t* data, std::size_t size);
void password_output(const std::uint8_t* data, std::size_t size);
void agent_requests(const std::uint8_t* data, std::size_t size);
void agent_script(const std::uint8_t* data, std::size_t size);
void agent_script_time(const std::uint8_t* data, std::size_t size);

}  // namespace redlock::fuzz
