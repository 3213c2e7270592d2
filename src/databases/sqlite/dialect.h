// The statements of a lock node that is an SQLite file. databases/sql/driver/driver.h says what each of them
// does.
//
// They use two functions that each connection defines (databases/sqlite/database.cpp): now_us() is the clock,
// and file_id() identifies the open file.
#pragma once

#include "databases/sql/driver/driver.h"

namespace redlock::sqlite {

const sql::Dialect& dialect();

}  // namespace redlock::sqlite
