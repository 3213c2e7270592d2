// Tells which safeguards are on. In a demo, people can take them away meanwhile. Then they are kept in
// the database, so that all instances follow.
#pragma once

#include "answer.h"
#include "database/connections.h"
#include "safeguards.h"

namespace shop {

class Switches {
 public:
  // `with` has the safeguards that the command line leaves.
  Switches(Connections& database, const Safeguards& with, bool demo);

  // Any thread may call these functions.
  Safeguards now();
  [[nodiscard]] Json json();
  // Switches the named safeguards, as in {"lock": false}. Throws a Refusal outside a demo.
  void change(const Json& wanted);

  // Whether everybody may switch safeguards, and refill the stock.
  [[nodiscard]] bool demo() const { return demo_; }
  // Throws a Refusal outside a demo.
  void need_demo() const;

 private:
  Connections& database_;
  const Safeguards with_;
  const bool demo_;
};

}  // namespace shop
