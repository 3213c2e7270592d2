// The short notation for tokens, times and versions in transcripts. transcripts/README.md describes it.
#pragma once

#include <string>
#include <vector>

#include "lock/core/base/time.h"

namespace redlock::redis::notation {

// The server's clock when a transcript begins. It is at no whole second or millisecond, so that rounding
// shows.
inline constexpr core::Micros kStart{1'800'000'000'250'600};

// Splits a line at spaces outside of double quotes.
std::vector<std::string> split_words(const std::string& line);
// From the notation to the bytes that a server gets, and back.
std::string expand(const std::string& text);
std::string abbreviate(const std::string& bytes);

}  // namespace redlock::redis::notation
