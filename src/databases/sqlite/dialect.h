// The statements of a lock node that is an SQLite file. sql/driver/driver.h says what each of them does.
//
// They use two functions that each connection defines (sqlite/database.cpp): now_us() is the clock, and
// file_id() identifies the open file.
#pragma once

#include "sql/driver/driver.h"

namespace redlock::sqlite {

const sql::Dialect& dialect();

}  // namespace redlock::sqlite
