// The tables of the shop.
#pragma once

#include <string>

#include "database/database.h"

namespace shop {

// Creates the tables that are missing.
void create_tables(Database& database);

// Empties all tables, and fills the stock from a text like "teapot=100,cup=50". Throws std::invalid_argument
// if the text is wrong.
void open_shop(Database& database, const std::string& stock);

// Puts everything back that was sold, and deletes all orders. Customers may buy meanwhile.
void refill(Database& database);

}  // namespace shop
