// SPDX-License-Identifier: MPL-2.0
#include "cli/features/compose/arguments.h"

#include <catch2/catch.hpp>

#include "core/base/text/ascii.h"

TEST_CASE("Docker's flags become those of the other commands", "[cli][compose]") {
  const auto [typed, wanted] = GENERATE(table<std::string, std::string>({
      {"compose -f a -fb --profile=x -p shop up web -d db",
       "compose up --file=a --file=b --profile=x --project-name=shop --detach -- web db"},
      {"compose -f a logs -ftn5", "compose logs --file=a --follow --timestamps --tail=5 --"},
      {"compose -p shop run -p 80:80 --rm web ls -h --rm",
       "compose run --project-name=shop --publish=80:80 --rm -- web ls -h --rm"},
      {"compose exec -Tu root -i=false db -- psql",
       "compose exec --no-tty --user=root --interactive=false -- db psql"},
      {"compose -namespace a down -volumes -address=b",
       "compose down --namespace=a --volumes --address=b --"},
      {"compose up -dx --nope", "compose up -dx --nope --"},
      {"compose up web -f", "compose up --file"},
      {"compose -f a", "compose"},
      {"compose -f a --help", "compose --help"},
      {"compose -f a upp -d", "compose upp"},
      {"compose -p shop env -previews set A=-b -f a",
       "compose env set --project-name=shop -previews --file=a -- A=-b"},
      {"compose env import - -previews", "compose env import --previews -- -"},
      {"compose env -p shop -h", "compose env -h"},
      {"compose env sett -p shop", "compose env sett"},
      {"job logs -f a", "job logs -f a"},
  }));
  const auto words = core::ascii::fields(typed);
  std::string line;
  for (const auto& word : cli::compose::usual_arguments({words.begin(), words.end()}))
    line += (line.empty() ? "" : " ") + word;
  CHECK(line == wanted);
}
