// SPDX-License-Identifier: MPL-2.0
#pragma once

#include <string>

#include "core/base/text/ascii.h"
#include "core/jobspec/reference/reference.h"

namespace test::jobspec {

// A job file that consists of the example and the blocks that every job needs.
inline std::string whole_job(const core::jobspec::reference::Example& example) {
  using core::jobspec::reference::Place;
  const std::string driver = "\ndriver = \"docker\"\nconfig { image = \"redis\" }\n";
  std::string text(example.text);
  if (example.place == Place::file) return text;
  if (example.place == Place::task) text = "\ntask \"t\" {" + driver + text + "}\n";
  if (text.find(" task \"") == text.npos && text.find("\ntask \"") == text.npos)
    text += "task \"t\" {" + driver + "}\n";
  if (example.place != Place::job) text = "\ngroup \"g\" {" + text + "}\n";
  return "job \"j\" {" + text + "}\n";
}

// The content inside the blocks of a path of the schema, such as "job.NAME.update.". Every job has a group,
// and every group a task, which inherit from them.
inline std::string nested(std::string_view path, const std::string& content, const std::string& in_job = "") {
  std::string open, close;
  const auto names = core::ascii::fields(path, ".");
  for (std::size_t i = 0; i < names.size(); ++i) {
    if (names[i] == "NAME") continue;
    const bool labelled = i + 1 < names.size() && names[i + 1] == "NAME";
    open += std::string(names[i]) + (labelled ? " \"cpu\" {\n" : " {\n");  // a label that all blocks accept
    if (names[i] == "job") open += in_job + "\ngroup \"other\" {\ntask \"other\" {}\n}\n";
    if (names[i] == "group") open += "task \"other\" {}\n";
    close += "\n}";
  }
  return open + content + close;
}

}  // namespace test::jobspec
