// Commands that messages advise. Each is a list of arguments until this file quotes it for a shell.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace redlock::cli {

using CommandWords = std::vector<std::string>;

// In a message, these bytes enclose a command, so that it is never folded. They are not printed.
inline constexpr char kCommandBegin = '\x02', kCommandEnd = '\x03';
// Stands for an argument that must not be shown.
inline constexpr std::string_view kOmitted = "...";

// The options of the command line that select the deployment or the login, without passwords. They are set
// before any other thread starts.
CommandWords& own_options();

// Returns the command as a part of a message.
std::string advised(const CommandWords& words);

// The same for a command of ours that must reach the same deployment as the running one.
enum class OptionsAt : std::uint8_t { start, end };
std::string advised_redlock(const CommandWords& arguments, OptionsAt at = OptionsAt::start,
                            const CommandWords& options = own_options());

// The same for the middle of a sentence: in single quotes, or in backticks if it has options.
std::string mentioned_redlock(const CommandWords& arguments);

// The arguments of a command for these locks.
CommandWords about_locks(std::string command, const std::vector<std::string>& names);

// Returns the message without the bytes that enclose commands.
std::string without_command_marks(std::string_view message);

}  // namespace redlock::cli
